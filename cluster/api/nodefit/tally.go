package nodefit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// tally counts the pods of a term in each topology domain.
type tally struct {
	*term
	counts       map[string]int
	least, total int
	// self is 1 if the term selects the pod itself.
	self int
}

func tallies(p *Pod, nodes []Node, hard, soft []*term) (all []tally) {
	for _, t := range slices.Concat(hard, soft) {
		all = append(all, newTally(p, nodes, t))
	}
	return all
}

func newTally(p *Pod, nodes []Node, t *term) tally {
	c := tally{term: t, counts: map[string]int{}}
	for _, n := range nodes {
		if value, has := n.Labels[t.key]; has && (t.spread == nil || spreadsOver(p, t.spread, n.Node)) {
			count := n.Load.count(t)
			c.counts[value] += count
			c.total += count
		}
	}
	if t.spread != nil && len(c.counts) >= int(api.Deref(t.spread.MinDomains, 1)) {
		c.least = c.total
		for _, count := range c.counts { //sim:unordered finds the minimum
			c.least = min(c.least, count)
		}
	}
	if t.matches(p) {
		c.self = 1
	}
	return c
}

// spreadsOver reports whether a constraint counts a node: it needs the keys of all hard constraints, and must pass the inclusion policies.
func spreadsOver(p *Pod, c *corev1.TopologySpreadConstraint, n *corev1.Node) bool {
	const honor, ignore = corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore
	for _, t := range p.required.spread {
		if _, has := n.Labels[t.key]; !has {
			return false
		}
	}
	return (api.Deref(c.NodeAffinityPolicy, honor) == ignore || p.selects(n)) &&
		(api.Deref(c.NodeTaintsPolicy, ignore) == ignore || Tolerates(p.Pod, n))
}

// shareTotal gives each tally the sum of all. A pod is the first of its group only if none of its required terms has found another.
func shareTotal(all []tally) {
	total := 0
	for i := range all {
		total += all[i].total
	}
	for i := range all {
		all[i].total = total
	}
}

func (n Node) breaksSpread(t tally) bool {
	value, has := n.Labels[t.key]
	return !has || t.counts[value]+t.self-t.least > int(t.spread.MaxSkew)
}

func (n Node) breaksAffinity(t tally) bool {
	first := t.total == 0 && t.self == 1 // The first of a group of pods that attract each other may go anywhere.
	value, has := n.Labels[t.key]
	return !has || t.counts[value] == 0 && !first
}

func (n Node) breaksAntiAffinity(t tally) bool {
	value, has := n.Labels[t.key]
	return has && t.counts[value] > 0
}

// domains is a set of topology domains, by label and value.
type domains map[string]map[string]bool

// addRepelling adds the domains from which the anti-affinity of a node's pods excludes p.
func (d domains) addRepelling(n Node, p *Pod) {
	for _, other := range n.Load.repelling {
		for _, t := range other.required.antiAffinity {
			if value, has := n.Labels[t.key]; has && t.matches(p) {
				d.add(t.key, value)
			}
		}
	}
}

func (d domains) add(key, value string) {
	if d[key] == nil {
		d[key] = map[string]bool{}
	}
	d[key][value] = true
}

func (d domains) contain(n Node) bool {
	for key, values := range d { //sim:unordered any match gives the same result
		if value, has := n.Labels[key]; has && values[value] {
			return true
		}
	}
	return false
}
