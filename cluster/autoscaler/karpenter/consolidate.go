package karpenter

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// doNotDisrupt is the annotation by which a pod or a node opts out of consolidation.
const doNotDisrupt = "karpenter.sh/do-not-disrupt"

// Upstream's constants (pkg/controllers/disruption).
const (
	maxBatch               = 100
	unconsolidatableWindow = 15 * time.Minute
)

// command removes nodes, after launching a replacement if it has one.
type command struct {
	reason      string
	nodes       []*autoscaler.Node
	replacement *claim
}

// search is what the search for a command depends on.
type search struct{ version, candidates, emptyBudget, budget int }

// consolidate looks for a command, and starts it if it is still valid a little later. It reports whether it did.
func (c *Controller) consolidate(t *sim.Task) bool {
	s := c.Snapshot()
	candidates := c.candidates(s)
	now := search{c.Version(), len(candidates), c.allowance(s, empty), c.allowance(s, underutilized)}
	if now == c.consolidated && c.Clock().Before(c.recheck) {
		return false
	}
	found := c.find(s, slices.DeleteFunc(candidates, c.blocked), now)
	if found == nil {
		c.consolidated, c.recheck = now, c.Clock().Add(recheckPeriod)
		return false
	}
	c.validating = true
	t.Sleep(validationDelay)
	c.validating = false
	found = c.validate(found)
	return found != nil && c.execute(found)
}

// untilConsolidatable returns what is left of consolidateAfter for a node.
func (c *Controller) untilConsolidatable(node string) time.Duration {
	return c.settings.ConsolidateAfter - c.Clock().Sub(cmp.Or(c.podEvent[node], c.Initialized(node)))
}

func (c *Controller) candidates(s *autoscaler.Snapshot) []*autoscaler.Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(n *autoscaler.Node) bool {
		return n.Group == nil || n.Upcoming || n.Leaving || c.untilConsolidatable(n.Name) > 0 || c.Clock().Before(c.nominated[n.Name]) || c.Spare(n.Group.Pool) <= 0
	})
}

// blocked reports whether an annotation or a PodDisruptionBudget protects a node, and says so in an Event.
func (c *Controller) blocked(n *autoscaler.Node) bool {
	why := c.protection(n)
	if why != "" {
		c.Eventf(n.Node, corev1.EventTypeNormal, "DisruptionBlocked", "%s", why)
	}
	return why != ""
}

// optsOut reports whether a pod's annotation protects it now. A duration counts from the pod's start.
func (c *Controller) optsOut(p *autoscaler.Pod) bool {
	value := p.Annotations[doNotDisrupt]
	if value == "" || value == "true" {
		return value == "true"
	}
	d, err := time.ParseDuration(value)
	return err == nil && d > 0 && (p.Status.StartTime == nil || c.Clock().Before(p.Status.StartTime.Add(d)))
}

func (c *Controller) protection(n *autoscaler.Node) string {
	if n.Annotations[doNotDisrupt] == "true" {
		return fmt.Sprintf("Disruption is blocked through the %q annotation", doNotDisrupt)
	}
	for _, p := range n.Pods {
		if p.DeletionTimestamp != nil {
			continue
		}
		if c.optsOut(p) {
			return fmt.Sprintf("Pod has %q annotation (Pod=%s)", doNotDisrupt, api.KeyOf(p.Pod))
		}
		budgets := c.BudgetsOf(p)
		for _, b := range budgets {
			exempt := api.Deref(b.Spec.UnhealthyPodEvictionPolicy, "") == policyv1.AlwaysAllow && !api.IsPodReady(p.Pod)
			if (len(budgets) > 1 || b.Status.DisruptionsAllowed == 0 && !exempt) && !p.Tolerates(disrupted) {
				return fmt.Sprintf("Pdb prevents pod evictions (PodDisruptionBudget=[%s])", api.KeyOf(b))
			}
		}
	}
	return ""
}

// find tries empty nodes, then several nodes together, then single nodes. Those that save most for each evicted pod come first.
func (c *Controller) find(s *autoscaler.Snapshot, candidates []*autoscaler.Node, now search) *command {
	var idle, used []*autoscaler.Node
	savings := map[*autoscaler.Node]int64{}
	for _, n := range candidates {
		if pods := len(n.Movable()); pods == 0 {
			idle = append(idle, n)
		} else {
			used, savings[n] = append(used, n), n.Group.Pool.Price/int64(1+pods)
		}
	}
	if idle = c.take(idle, now.emptyBudget); len(idle) > 0 {
		return &command{reason: empty, nodes: idle}
	}
	if c.settings.OnlyWhenEmpty || now.budget == 0 {
		return nil
	}
	slices.SortStableFunc(used, func(a, b *autoscaler.Node) int { return cmp.Compare(savings[b], savings[a]) })
	base := c.newPlan(s)
	if found := c.longestPrefix(base, c.take(used, min(now.budget, maxBatch))); found != nil {
		return found
	}
	for _, n := range used {
		found, why := c.evaluate(base, n)
		if found != nil {
			return found
		}
		c.RareEvent(unconsolidatableWindow, n.Node, corev1.EventTypeNormal, "Unconsolidatable", why)
	}
	return nil
}

// take returns the first nodes that a budget and the minimums of their pools allow.
func (c *Controller) take(nodes []*autoscaler.Node, most int) (taken []*autoscaler.Node) {
	counts := map[*fleet.Pool]int{}
	for _, n := range nodes {
		if p := n.Group.Pool; len(taken) < most && counts[p] < c.Spare(p) {
			counts[p]++
			taken = append(taken, n)
		}
	}
	return taken
}

// longestPrefix finds by binary search how many of the first nodes, at least two, can be consolidated together.
func (c *Controller) longestPrefix(base *plan, nodes []*autoscaler.Node) (best *command) {
	for low, high := 2, len(nodes); low <= high; {
		middle := (low + high) / 2
		if found, _ := c.evaluate(base, nodes[:middle]...); found != nil {
			best, low = found, middle+1
		} else {
			high = middle - 1
		}
	}
	return best
}

// evaluate returns the command that removes nodes, or the reason why there is none.
func (c *Controller) evaluate(base *plan, nodes ...*autoscaler.Node) (*command, string) {
	p := c.simulate(base, nodes...)
	stranded := slices.ContainsFunc(p.failed, func(pod *autoscaler.Pod) bool { return pod.Spec.NodeName != "" })
	for _, n := range nodes {
		stranded = stranded || slices.ContainsFunc(n.Pods, func(pod *autoscaler.Pod) bool { return p.placed[pod] != nil && p.placed[pod].Upcoming })
	}
	switch {
	case stranded:
		return nil, "Not all pods would schedule"
	case len(p.claims) == 0:
		return &command{reason: underutilized, nodes: nodes}, ""
	case len(p.claims) > 1:
		return nil, fmt.Sprintf("Can't remove without creating %d candidates", len(p.claims))
	}
	replacement := p.claims[0]
	if replacement.options[0].Group.Pool.Spot && !slices.ContainsFunc(nodes, onDemand) {
		return nil, "SpotToSpotConsolidation is disabled, can't replace a spot node with a spot node"
	}
	if replacement.options = cheaper(replacement.options, nodes); len(replacement.options) == 0 {
		return nil, "Can't replace with a cheaper node"
	}
	return &command{underutilized, nodes, replacement}, ""
}

func onDemand(n *autoscaler.Node) bool { return !n.Group.Pool.Spot }

// cheaper returns the options that cost less than the nodes. If one of the nodes is of a type that could hold all pods, an option must be
// cheaper than that one, because deleting the others would do as well.
func cheaper(options, nodes []*autoscaler.Node) []*autoscaler.Node {
	var price int64
	for _, n := range nodes {
		price += n.Group.Pool.Price
	}
	for _, n := range nodes {
		if slices.ContainsFunc(options, func(o *autoscaler.Node) bool { return o.Group.Pool == n.Group.Pool }) {
			price = min(price, n.Group.Pool.Price)
		}
	}
	return slices.DeleteFunc(options, func(o *autoscaler.Node) bool { return o.Group.Pool.Price >= price })
}

// validate returns the command as it is for the present state of the cluster, or nil if it no longer applies.
func (c *Controller) validate(old *command) *command {
	s := c.Snapshot()
	nodes := c.take(slices.DeleteFunc(c.candidates(s), func(n *autoscaler.Node) bool {
		chosen := slices.ContainsFunc(old.nodes, func(o *autoscaler.Node) bool { return o.Name == n.Name })
		return !chosen || c.blocked(n) || old.reason == empty && len(n.Movable()) > 0
	}), c.allowance(s, old.reason))
	switch {
	case old.reason == empty && len(nodes) > 0:
		return &command{reason: empty, nodes: nodes}
	case len(nodes) < len(old.nodes):
		return nil
	}
	// The order of the nodes affects how their pods are packed.
	position := func(n *autoscaler.Node) int {
		return slices.IndexFunc(old.nodes, func(o *autoscaler.Node) bool { return o.Name == n.Name })
	}
	slices.SortFunc(nodes, func(a, b *autoscaler.Node) int { return position(a) - position(b) })
	if found, _ := c.evaluate(c.newPlan(s), nodes...); found != nil && (found.replacement == nil) == (old.replacement == nil) {
		return found
	}
	return nil
}
