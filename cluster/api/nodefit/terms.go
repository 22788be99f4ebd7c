package nodefit

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// terms are the constraints that depend on other pods.
type terms struct{ affinity, antiAffinity, spread []*term }

func (t terms) isEmpty() bool { return len(t.affinity)+len(t.antiAffinity)+len(t.spread) == 0 }

// term selects pods, which are counted for each value of the node label key.
type term struct {
	key string
	// filters must all match a pod.
	filters []podFilter
	spread  *corev1.TopologySpreadConstraint
	// identity is equal for terms that select the same pods.
	identity string
}

type podFilter struct {
	namespaces []string
	selector   labels.Selector
}

func newTerm(key string, namespaces []string, selector *metav1.LabelSelector, spread *corev1.TopologySpreadConstraint) *term {
	if selector == nil {
		return &term{key: key, filters: []podFilter{{selector: labels.Nothing()}}, spread: spread, identity: "nothing"}
	}
	parsed := api.Selector(selector) // The API server has merged matchLabelKeys into it.
	identity := fmt.Sprint(namespaces, parsed.String(), spread != nil)
	return &term{key: key, filters: []podFilter{{namespaces, parsed}}, spread: spread, identity: identity}
}

func (t *term) matches(p *Pod) bool {
	for _, f := range t.filters {
		if !slices.Contains(f.namespaces, p.Namespace) || !f.selector.Matches(labels.Set(p.Labels)) {
			return false
		}
	}
	// A spread constraint with an empty selector counts no pod (countPodsMatchSelector).
	return t.spread == nil || p.DeletionTimestamp == nil && !t.filters[0].selector.Empty()
}

func affinityOf(pod *corev1.Pod) corev1.Affinity {
	return api.Deref(pod.Spec.Affinity, corev1.Affinity{})
}

func requiredTerms(objects Objects, pod *corev1.Pod) (all terms) {
	a := affinityOf(pod)
	for _, t := range api.Deref(a.PodAffinity, corev1.PodAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution {
		all.affinity = append(all.affinity, affinityTerm(objects, pod, &t))
	}
	joinFilters(all.affinity)
	for _, t := range api.Deref(a.PodAntiAffinity, corev1.PodAntiAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution {
		all.antiAffinity = append(all.antiAffinity, affinityTerm(objects, pod, &t))
	}
	all.spread = spreadTerms(pod, false)
	return all
}

func preferredTerms(objects Objects, pod *corev1.Pod) (all terms) {
	a := affinityOf(pod)
	for _, t := range api.Deref(a.PodAffinity, corev1.PodAffinity{}).PreferredDuringSchedulingIgnoredDuringExecution {
		all.affinity = append(all.affinity, affinityTerm(objects, pod, &t.PodAffinityTerm))
	}
	for _, t := range api.Deref(a.PodAntiAffinity, corev1.PodAntiAffinity{}).PreferredDuringSchedulingIgnoredDuringExecution {
		all.antiAffinity = append(all.antiAffinity, affinityTerm(objects, pod, &t.PodAffinityTerm))
	}
	all.spread = spreadTerms(pod, true)
	return all
}

// joinFilters makes each term count only the pods that match all of them (podMatchesAllAffinityTerms).
func joinFilters(all []*term) {
	var joined term
	for _, t := range all {
		joined.filters = append(joined.filters, t.filters...)
		joined.identity += t.identity
	}
	for _, t := range all {
		t.filters = joined.filters
		t.identity = joined.identity
	}
}

func spreadTerms(pod *corev1.Pod, soft bool) (all []*term) {
	for i := range pod.Spec.TopologySpreadConstraints {
		if c := &pod.Spec.TopologySpreadConstraints[i]; soft == (c.WhenUnsatisfiable == corev1.ScheduleAnyway) {
			all = append(all, newTerm(c.TopologyKey, []string{pod.Namespace}, c.LabelSelector, c))
		}
	}
	return all
}

func affinityTerm(objects Objects, pod *corev1.Pod, t *corev1.PodAffinityTerm) *term {
	namespaces := slices.Clone(t.Namespaces)
	switch {
	case t.NamespaceSelector == nil && len(namespaces) == 0:
		namespaces = []string{pod.Namespace}
	case t.NamespaceSelector != nil && objects != nil:
		for _, o := range objects.List(api.Namespaces, "", api.Selector(t.NamespaceSelector)) {
			namespaces = append(namespaces, o.GetName())
		}
	}
	return newTerm(t.TopologyKey, namespaces, t.LabelSelector, nil)
}
