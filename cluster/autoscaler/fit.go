package autoscaler

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Fit decides on which nodes a pod fits. It is valid until the snapshot changes.
type Fit struct {
	pod                            *Pod
	preferredNode                  *nodeaffinity.LazyErrorNodeSelector
	affinity, antiAffinity, spread []tally
	// forbidden are the domains from which the anti-affinity of other pods excludes this one, by label and value.
	forbidden map[string]map[string]bool
}

// tally counts the pods of a term in each topology domain.
type tally struct {
	*term
	counts       map[string]int
	least, total int
	// self is 1 if the term selects the pod itself.
	self int
}

// Fit prepares the placement of a pod. With preferences, its soft constraints are treated as hard ones.
func (s *Snapshot) Fit(p *Pod, preferences bool) *Fit {
	f := &Fit{pod: p, forbidden: map[string]map[string]bool{}}
	var soft terms
	if preferences {
		soft, f.preferredNode = p.preferred, p.preferredNode
	}
	f.affinity, f.antiAffinity, f.spread = s.tallies(p, p.affinity, soft.affinity), s.tallies(p, p.antiAffinity, soft.antiAffinity), s.tallies(p, p.spread, soft.spread)
	for _, n := range s.Nodes {
		for _, other := range n.repelling {
			for _, t := range other.antiAffinity {
				if value, ok := n.Labels[t.key]; ok && !n.Leaving && t.matches(p) {
					if f.forbidden[t.key] == nil {
						f.forbidden[t.key] = map[string]bool{}
					}
					f.forbidden[t.key][value] = true
				}
			}
		}
	}
	return f
}

func (s *Snapshot) tallies(p *Pod, hard, soft []*term) (all []tally) {
	for _, t := range slices.Concat(hard, soft) {
		c := tally{term: t, counts: map[string]int{}}
		for _, n := range slices.Concat(s.Nodes, s.Possible) {
			if value, ok := n.Labels[t.key]; ok && !n.Leaving && t.includes(p, n) {
				count := n.count(t)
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
		all = append(all, c)
	}
	return all
}

// includes applies the node inclusion policies of a spread constraint.
func (t *term) includes(p *Pod, n *Node) bool {
	const honor, ignore = corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore
	return t.spread == nil ||
		(api.Deref(t.spread.NodeAffinityPolicy, honor) == ignore || p.selects(n)) && (api.Deref(t.spread.NodeTaintsPolicy, ignore) == ignore || p.tolerates(n))
}

func (n *Node) count(t *term) int {
	count, known := n.matches[t.identity]
	if known {
		return count
	}
	for _, p := range n.Pods {
		if t.matches(p) {
			count++
		}
	}
	if n.matches == nil {
		n.matches = map[string]int{}
	}
	n.matches[t.identity] = count
	return count
}

// Obstacle returns why the pod does not fit on a node, in the scheduler's words, or "". The node need not be in the snapshot.
func (f *Fit) Obstacle(n *Node) string {
	p := f.pod
	for _, r := range p.requests {
		if r.amount > n.free[r.name] {
			return r.shortage
		}
	}
	switch {
	case p.impossible != "":
		return p.impossible
	case !p.tolerates(n):
		return "node(s) had untolerated taint(s)"
	case !p.selects(n) || f.preferredNode != nil && n.violates(f.preferredNode):
		return "node(s) didn't match Pod's node affinity/selector"
	case slices.ContainsFunc(p.ports, n.usesPort):
		return "node(s) didn't have free ports for the requested pod ports"
	case slices.ContainsFunc(p.volumes, n.violates):
		return "node(s) didn't match PersistentVolume's node affinity"
	}
	return f.topologyObstacle(n)
}

func (f *Fit) topologyObstacle(n *Node) string {
	for _, t := range f.spread {
		if value, ok := n.Labels[t.key]; !ok || t.counts[value]+t.self-t.least > int(t.spread.MaxSkew) {
			return "node(s) didn't match pod topology spread constraints"
		}
	}
	for _, t := range f.affinity {
		first := t.total == 0 && t.self == 1 // The first of a group of pods that attract each other may go anywhere.
		if value, ok := n.Labels[t.key]; !ok || t.counts[value] == 0 && !first {
			return "node(s) didn't match pod affinity rules"
		}
	}
	for _, t := range f.antiAffinity {
		if value, ok := n.Labels[t.key]; ok && t.counts[value] > 0 {
			return "node(s) didn't match pod anti-affinity rules"
		}
	}
	for key, values := range f.forbidden { //sim:unordered any match gives the same result
		if value, ok := n.Labels[key]; ok && values[value] {
			return "node(s) didn't satisfy existing pods anti-affinity rules"
		}
	}
	return ""
}

// Crowding returns how many pods the pod's topology spread constraints count in a node's domains.
func (f *Fit) Crowding(n *Node) (pods int) {
	for _, t := range f.spread {
		pods += t.counts[n.Labels[t.key]]
	}
	return pods
}

// SameDomains reports whether two nodes are in the same domain for each of the pod's topology constraints.
func (f *Fit) SameDomains(a, b *Node) bool {
	differs := func(t tally) bool { return a.Labels[t.key] != b.Labels[t.key] }
	return !slices.ContainsFunc(f.spread, differs) && !slices.ContainsFunc(f.affinity, differs) && !slices.ContainsFunc(f.antiAffinity, differs)
}

func (p *Pod) selects(n *Node) bool {
	ok, err := p.nodeAffinity.Match(n.Node)
	return ok && err == nil
}

func (p *Pod) tolerates(n *Node) bool {
	return !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule && !p.Tolerates(t) })
}

// Tolerates reports whether the pod tolerates a taint.
func (p *Pod) Tolerates(t corev1.Taint) bool {
	return corev1helpers.TolerationsTolerateTaint(klog.Logger{}, p.Spec.Tolerations, &t, false)
}

func (n *Node) violates(s *nodeaffinity.LazyErrorNodeSelector) bool {
	ok, err := s.Match(n.Node)
	return !ok || err != nil
}

func (n *Node) usesPort(want corev1.ContainerPort) bool {
	wildcard := func(ip string) bool { return ip == "" || ip == "0.0.0.0" }
	for _, p := range n.Pods {
		for _, used := range p.ports {
			if used.HostPort == want.HostPort && used.Protocol == want.Protocol && (used.HostIP == want.HostIP || wildcard(used.HostIP) || wildcard(want.HostIP)) {
				return true
			}
		}
	}
	return false
}

// Summarize counts equal reasons, as in "2 Insufficient cpu, 1 Too many pods".
func Summarize(reasons []string) string {
	counts := map[string]int{}
	for _, reason := range reasons {
		counts[reason]++
	}
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[reason], reason))
	}
	return strings.Join(parts, ", ")
}
