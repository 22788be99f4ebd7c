package interpodaffinity

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// EventsToRegister registers changes of pods and nodes, since they can satisfy affinity terms or end a conflict.
func (p *InterPodAffinity) EventsToRegister() []framework.ClusterEventWithHint {
	return []framework.ClusterEventWithHint{
		{
			Event: framework.ClusterEvent{Resource: framework.Pod, Action: framework.Add | framework.UpdatePodLabel | framework.Delete},
			Hint:  p.afterPodChange,
		},
		{
			Event: framework.ClusterEvent{Resource: framework.Node, Action: framework.Add | framework.UpdateNodeLabel},
			Hint:  p.afterNodeChange,
		},
	}
}

func queueIf(worth bool) (framework.Hint, error) {
	if worth {
		return framework.Queue, nil
	}
	return framework.QueueSkip, nil
}

func hasNode(pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" || pod.Status.NominatedNodeName != ""
}

func (p *InterPodAffinity) afterPodChange(pod *corev1.Pod, before, after any) (framework.Hint, error) {
	was, is, err := helper.As[corev1.Pod](before, after)
	if err != nil {
		return framework.Queue, err
	}
	if was != nil && is != nil && pod.UID == is.UID {
		return framework.Queue, nil // The pod's own labels have changed, so other pods' terms may no longer match it.
	}
	if is != nil && !hasNode(is) || was != nil && !hasNode(was) {
		return framework.QueueSkip, nil
	}
	terms, err := framework.ParseTerms(pod)
	if err != nil {
		return framework.Queue, err
	}
	switch {
	case was == nil:
		return queueIf(p.attracts(terms, is))
	case is == nil:
		return p.leftHelps(pod, was, terms)
	}
	return queueIf(!p.attracts(terms, was) && p.attracts(terms, is) || p.repels(terms, was) && !p.repels(terms, is))
}

// matching returns the number of terms that select a pod. Before v1.38, hints take namespaces to have no labels
// (kubernetes/kubernetes pull request 143261).
func (p *InterPodAffinity) matching(terms []framework.AffinityTerm, pod *corev1.Pod) (n int) {
	var namespace map[string]string
	if p.minor >= 38 && len(terms) > 0 {
		namespace = p.listers.NamespaceLabels(pod.Namespace)
	}
	for i := range terms {
		if terms[i].Matches(pod, namespace) {
			n++
		}
	}
	return n
}

// attracts reports whether all terms of affinity select a pod.
func (p *InterPodAffinity) attracts(terms framework.RequiredTerms, pod *corev1.Pod) bool {
	return p.matching(terms.Affinity, pod) >= max(len(terms.Affinity), 1)
}

// repels reports whether a term of anti-affinity selects a pod. Before v1.37, hints require that all do.
func (p *InterPodAffinity) repels(terms framework.RequiredTerms, pod *corev1.Pod) bool {
	n := p.matching(terms.AntiAffinity, pod)
	return n > 0 && (p.minor >= 37 || n == len(terms.AntiAffinity))
}

// leftHelps reports whether the anti-affinity of the deleted pod or of the pending pod concerned the other.
func (p *InterPodAffinity) leftHelps(pod, left *corev1.Pod, terms framework.RequiredTerms) (framework.Hint, error) {
	if p.repels(terms, left) {
		return framework.Queue, nil
	}
	of, err := framework.ParseTerms(left)
	if err != nil {
		return framework.Queue, err
	}
	return queueIf(p.repels(of, pod))
}

func (p *InterPodAffinity) afterNodeChange(pod *corev1.Pod, before, after any) (framework.Hint, error) {
	was, is, err := helper.As[corev1.Node](before, after)
	if err != nil {
		return framework.Queue, err
	}
	terms, err := framework.ParseTerms(pod)
	if err != nil {
		return framework.Queue, err
	}
	for i := range terms.Affinity {
		key := terms.Affinity[i].TopologyKey
		value, has := is.Labels[key]
		if has && (was == nil || !hasValue(was, key, value)) {
			return framework.Queue, nil
		}
	}
	for i := range terms.AntiAffinity {
		if was == nil {
			return framework.Queue, nil
		}
		key := terms.AntiAffinity[i].TopologyKey
		if value, had := was.Labels[key]; had && !hasValue(is, key, value) {
			return framework.Queue, nil
		}
	}
	return framework.QueueSkip, nil
}

func hasValue(node *corev1.Node, key, value string) bool {
	is, has := node.Labels[key]
	return has && is == value
}

// Signable implements framework.SignPlugin.
func (*InterPodAffinity) Signable(pod *corev1.Pod) bool {
	a := pod.Spec.Affinity
	return a == nil || a.PodAffinity == nil && a.PodAntiAffinity == nil
}

// Fragments implements framework.SignPlugin. The pod's labels are relevant because existing pods' terms may match them,
// unless the profile ignores such terms.
func (p *InterPodAffinity) Fragments() []framework.SignFragment {
	if p.ignoreOthers {
		return nil
	}
	return []framework.SignFragment{{Name: "labels", Append: func(key []byte, pod *corev1.Pod) []byte {
		return helper.AppendMapOrNil(key, pod.Labels)
	}}}
}
