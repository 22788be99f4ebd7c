package karpenter

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/autoscaler"
)

// claim is a node to be launched.
type claim struct {
	// options are the nodes that could hold the claim's pods, the best first.
	options []*autoscaler.Node
	pods    []*autoscaler.Pod
	// index is the position of the first option in the snapshot.
	index int
}

// plan is the result of simulated scheduling.
type plan struct {
	snapshot *autoscaler.Snapshot
	existing int
	// blank has an empty node for each offering that can be launched.
	blank  []*autoscaler.Node
	claims []*claim
	// placed are the pods that fit on existing or upcoming nodes, and failed those that fit nowhere.
	placed map[*autoscaler.Pod]*autoscaler.Node
	failed []*autoscaler.Pod
}

// newPlan returns a plan without pods, on which any number of simulations can be based.
func (c *Controller) newPlan(s *autoscaler.Snapshot) *plan {
	p := &plan{snapshot: s}
	for _, g := range c.Fleet.Groups {
		n := s.Template(g, "template")
		s.Possible = append(s.Possible, n)
		if c.obstacle(g) == "" {
			p.blank = append(p.blank, n)
		}
	}
	slices.SortStableFunc(p.blank, preferable)
	return p
}

// preferable orders offerings: spot before on-demand, then by price, then the zone with fewer nodes.
func preferable(a, b *autoscaler.Node) int {
	x, y := a.Group, b.Group
	switch {
	case x.Pool.Spot == y.Pool.Spot:
		return cmp.Or(cmp.Compare(x.Pool.Price, y.Pool.Price), cmp.Compare(x.Size(), y.Size()))
	case x.Pool.Spot:
		return -1
	}
	return 1
}

// simulate schedules the pods that need a node if some nodes are removed, the largest first.
func (c *Controller) simulate(base *plan, removed ...*autoscaler.Node) *plan {
	s := base.snapshot.Clone()
	pods := slices.Concat(s.Pending, s.Displaced)
	for _, n := range removed {
		pods = append(pods, s.Remove(n.Name).Movable()...)
	}
	slices.SortStableFunc(pods, func(a, b *autoscaler.Pod) int {
		return cmp.Or(cmp.Compare(b.Request(corev1.ResourceCPU), a.Request(corev1.ResourceCPU)), cmp.Compare(b.Request(corev1.ResourceMemory), a.Request(corev1.ResourceMemory)))
	})
	p := &plan{snapshot: s, existing: len(s.Nodes), blank: base.blank, placed: map[*autoscaler.Pod]*autoscaler.Node{}, failed: pods}
	for before := 0; len(p.failed) != before; { // A pod with affinity may fit once another one is placed.
		before = len(p.failed)
		p.failed = slices.DeleteFunc(p.failed, func(pod *autoscaler.Pod) bool {
			return !c.settings.IgnorePreferences && pod.HasPreferences() && p.add(pod, true) || p.add(pod, false)
		})
	}
	return p
}

// add places a pod on an existing node, else on the claim with the fewest pods, else on a new claim.
func (p *plan) add(pod *autoscaler.Pod, preferences bool) bool {
	s := p.snapshot
	fit := s.Fit(pod, preferences)
	if n := s.Place(fit, 0, p.existing); n != nil {
		p.placed[pod] = n
		return true
	}
	slices.SortStableFunc(p.claims, func(a, b *claim) int { return cmp.Compare(len(a.pods), len(b.pods)) })
	for _, c := range p.claims {
		if c.add(pod, fit) {
			s.Nodes[c.index] = c.options[0]
			return true
		}
	}
	c := &claim{index: len(s.Nodes)}
	for _, n := range p.blank {
		if fit.Obstacle(n) == "" {
			c.options = append(c.options, s.Template(n.Group, fmt.Sprint("claim/", c.index)))
		}
	}
	if !c.add(pod, fit) {
		return false
	}
	p.claims, s.Nodes = append(p.claims, c), append(s.Nodes, c.options[0])
	return true
}

// add keeps the options that can also hold a pod, unless there is none. A topology constraint fixes the claim's domain.
func (c *claim) add(pod *autoscaler.Pod, fit *autoscaler.Fit) bool {
	var left []*autoscaler.Node
	for _, n := range c.options {
		if fit.Obstacle(n) == "" && (left == nil || fit.SameDomains(left[0], n)) {
			left = append(left, n.With(pod))
		}
	}
	if left != nil {
		c.options, c.pods = left, append(c.pods, pod)
	}
	return left != nil
}
