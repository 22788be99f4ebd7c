package placement

import (
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Preferences measures how much of what the pods on nodes prefer is met. It returns nil if they prefer nothing.
//
// A pod has a share for each of the plugins NodeAffinity, InterPodAffinity and PodTopologySpread that it has terms for. The result is the
// mean of all shares, because upstream normalises each plugin's scores, and gives these three the same weight (default_plugins.go).
func Preferences(objects nodefit.Objects) []catalogue.Measure {
	c := &census{
		objects: objects, nodes: map[string]*corev1.Node{}, pods: map[string][]*corev1.Pod{},
		matches: map[string]*matches{}, spreads: map[string]*spread{},
	}
	for _, o := range objects.List(api.Nodes, "", nil) {
		c.nodes[o.GetName()] = o.(*corev1.Node)
	}
	var placed []*corev1.Pod
	for _, o := range objects.List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); c.nodes[pod.Spec.NodeName] != nil && api.IsPodActive(pod) {
			placed, c.pods[pod.Namespace] = append(placed, pod), append(c.pods[pod.Namespace], pod)
		}
	}
	var all share
	for _, pod := range slices.DeleteFunc(placed, usage.IsBackground) {
		for _, s := range []share{c.nodeAffinity(pod), c.podAffinity(pod), c.spreading(pod)} {
			if s.weight > 0 {
				all.add(1, s.met/s.weight)
			}
		}
	}
	if all.weight == 0 {
		return nil
	}
	return []catalogue.Measure{{Metric: catalogue.PreferencesMet, Value: 100 * all.met / all.weight}}
}

// share is a weighted mean of how far terms are met.
type share struct{ met, weight float64 }

func (s *share) add(weight int32, met float64) {
	s.met, s.weight = s.met+float64(float64(weight)*met), s.weight+float64(weight)
}

func (s *share) addIf(weight int32, isMet bool) {
	if s.weight += float64(weight); isMet {
		s.met += float64(weight)
	}
}

// census counts the pods that terms select. The replicas of a workload have equal terms, so the counts are kept.
type census struct {
	objects nodefit.Objects
	nodes   map[string]*corev1.Node
	// pods has the active pods on nodes, by namespace.
	pods    map[string][]*corev1.Pod
	matches map[string]*matches
	spreads map[string]*spread
}

// nodeAffinity ignores empty terms, as upstream's NewPreferredSchedulingTerms does.
func (c *census) nodeAffinity(pod *corev1.Pod) (s share) {
	affinity := api.Deref(api.Deref(pod.Spec.Affinity, corev1.Affinity{}).NodeAffinity, corev1.NodeAffinity{})
	for _, t := range affinity.PreferredDuringSchedulingIgnoredDuringExecution {
		if len(t.Preference.MatchExpressions)+len(t.Preference.MatchFields) > 0 {
			s.addIf(t.Weight, nodefit.AnyOf(t.Preference).Matches(c.nodes[pod.Spec.NodeName]))
		}
	}
	return s
}

// podAffinity ignores terms that select no other pod, because they give no node a score (interpodaffinity/scoring.go).
func (c *census) podAffinity(pod *corev1.Pod) (s share) {
	judge := func(terms []corev1.WeightedPodAffinityTerm, attracts bool) {
		for i := range terms {
			t := &terms[i].PodAffinityTerm
			switch near, anywhere := c.others(pod, t); {
			case anywhere == 0:
			case attracts || near == 0:
				s.addIf(terms[i].Weight, near > 0 == attracts)
			default: // The pods of a domain share the places that it would have if it were the emptiest.
				s.add(terms[i].Weight, min(1, float64(c.leastSelected(pod, t)+1)/float64(near+1)))
			}
		}
	}
	a := api.Deref(pod.Spec.Affinity, corev1.Affinity{})
	judge(api.Deref(a.PodAffinity, corev1.PodAffinity{}).PreferredDuringSchedulingIgnoredDuringExecution, true)
	judge(api.Deref(a.PodAntiAffinity, corev1.PodAntiAffinity{}).PreferredDuringSchedulingIgnoredDuringExecution, false)
	return s
}

// matches are the pods that an affinity term selects.
type matches struct {
	pods     map[*corev1.Pod]bool
	byDomain map[string]int
	// least has the results of leastSelected, by the rules for the pod's node.
	least map[string]int
}

// leastSelected returns the smallest number of a term's pods in a domain with a node that suits the pod. Call others first.
func (c *census) leastSelected(pod *corev1.Pod, t *corev1.PodAffinityTerm) int {
	m := c.matches[pod.Namespace+" "+t.String()]
	rules := (&corev1.PodSpec{NodeSelector: pod.Spec.NodeSelector, Affinity: pod.Spec.Affinity, Tolerations: pod.Spec.Tolerations}).String()
	if _, known := m.least[rules]; !known {
		least, selects := len(m.pods), nodefit.Selects(pod)
		for _, node := range c.nodes { //sim:unordered finds the minimum
			if domain, has := node.Labels[t.TopologyKey]; has && selects(node) && nodefit.Tolerates(pod, node) {
				least = min(least, m.byDomain[domain])
			}
		}
		m.least[rules] = least
	}
	return m.least[rules]
}

// others returns how many other pods a term selects in the pod's topology domain, and in all.
func (c *census) others(pod *corev1.Pod, t *corev1.PodAffinityTerm) (near, anywhere int) {
	key := pod.Namespace + " " + t.String()
	if c.matches[key] == nil {
		c.matches[key] = c.selected(pod.Namespace, t)
	}
	m, itself := c.matches[key], 0
	if m.pods[pod] {
		itself = 1
	}
	if domain, has := c.nodes[pod.Spec.NodeName].Labels[t.TopologyKey]; has {
		near = m.byDomain[domain] - itself
	}
	return near, len(m.pods) - itself
}

func (c *census) selected(own string, t *corev1.PodAffinityTerm) *matches {
	namespaces := slices.Clone(t.Namespaces)
	if t.NamespaceSelector != nil {
		for _, o := range c.objects.List(api.Namespaces, "", api.Selector(t.NamespaceSelector)) {
			namespaces = append(namespaces, o.GetName())
		}
	} else if len(namespaces) == 0 {
		namespaces = []string{own}
	}
	m := &matches{pods: map[*corev1.Pod]bool{}, byDomain: map[string]int{}, least: map[string]int{}}
	selector := api.Selector(t.LabelSelector)
	for _, namespace := range namespaces {
		for _, pod := range c.pods[namespace] {
			if m.pods[pod] || !selector.Matches(labels.Set(pod.Labels)) {
				continue
			}
			m.pods[pod] = true
			if domain, has := c.nodes[pod.Spec.NodeName].Labels[t.TopologyKey]; has {
				m.byDomain[domain]++
			}
		}
	}
	return m
}

// spread has the pods that a topology spread constraint counts in each domain.
type spread struct {
	byDomain map[string]int
	// least is the minimum among the domains with a node that suits the pod.
	least int
}

// spreading judges the constraints with ScheduleAnyway. The pods of a domain that has too many share the places that maxSkew allows.
// A node that lacks the key of any constraint meets none, as it gets the lowest score (podtopologyspread/scoring.go).
func (c *census) spreading(pod *corev1.Pod) (s share) {
	soft := slices.DeleteFunc(slices.Clone(pod.Spec.TopologySpreadConstraints), func(t corev1.TopologySpreadConstraint) bool {
		return t.WhenUnsatisfiable != corev1.ScheduleAnyway
	})
	node := c.nodes[pod.Spec.NodeName]
	for i := range soft {
		t, met := &soft[i], 0.0
		selector := spreadSelector(pod, t)
		if t.LabelSelector == nil || selector.Empty() { // It counts no pods (countPodsMatchSelector).
			continue
		}
		if hasKeys(node, soft) {
			rules := corev1.PodSpec{
				NodeSelector: pod.Spec.NodeSelector, Affinity: pod.Spec.Affinity, Tolerations: pod.Spec.Tolerations,
				TopologySpreadConstraints: soft,
			}
			key := fmt.Sprintln(pod.Namespace, i, selector, &rules)
			if c.spreads[key] == nil {
				c.spreads[key] = c.spreadOf(pod, selector, t, soft)
			}
			counts := c.spreads[key]
			met = min(1, (float64(counts.least)+float64(t.MaxSkew))/float64(max(1, counts.byDomain[node.Labels[t.TopologyKey]])))
		}
		s.add(1, met)
	}
	return s
}

// spreadSelector adds the pod's values of matchLabelKeys, which only newer API servers have merged into the selector.
func spreadSelector(pod *corev1.Pod, t *corev1.TopologySpreadConstraint) labels.Selector {
	own := labels.Set(maps.Clone(pod.Labels))
	maps.DeleteFunc(own, func(key, _ string) bool { return !slices.Contains(t.MatchLabelKeys, key) })
	further, _ := labels.SelectorFromSet(own).Requirements()
	return api.Selector(t.LabelSelector).Add(further...)
}

func hasKeys(node *corev1.Node, all []corev1.TopologySpreadConstraint) bool {
	return !slices.ContainsFunc(all, func(t corev1.TopologySpreadConstraint) bool { return !labels.Set(node.Labels).Has(t.TopologyKey) })
}

func (c *census) spreadOf(
	pod *corev1.Pod, selector labels.Selector, t *corev1.TopologySpreadConstraint, all []corev1.TopologySpreadConstraint,
) *spread {
	const honor, ignore = corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore
	s, selects := &spread{byDomain: map[string]int{}, least: math.MaxInt}, nodefit.Selects(pod)
	for _, other := range c.pods[pod.Namespace] {
		node := c.nodes[other.Spec.NodeName]
		if selector.Matches(labels.Set(other.Labels)) && hasKeys(node, all) &&
			(api.Deref(t.NodeAffinityPolicy, honor) == ignore || selects(node)) &&
			(api.Deref(t.NodeTaintsPolicy, ignore) == ignore || nodefit.Tolerates(pod, node)) {
			s.byDomain[node.Labels[t.TopologyKey]]++
		}
	}
	for _, node := range c.nodes { //sim:unordered finds the minimum
		if hasKeys(node, all) && selects(node) && nodefit.Tolerates(pod, node) {
			s.least = min(s.least, s.byDomain[node.Labels[t.TopologyKey]])
		}
	}
	return s
}
