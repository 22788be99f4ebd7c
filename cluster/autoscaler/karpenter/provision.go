package karpenter

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

const noCapacity = "offering(s) had insufficient capacity"

// provision waits for a batch of pods that need nodes, and launches the nodes.
func (c *Controller) provision(t *sim.Task) {
	t.Wait(pollingPeriod, &c.trigger)
	for end := c.Clock().Add(c.settings.BatchMax); c.trigger.IsSet() && c.Clock().Before(end); {
		c.trigger.Clear()
		t.Wait(min(c.settings.BatchIdle, end.Sub(c.Clock())), &c.trigger)
	}
	s := c.Snapshot()
	if c.starved = false; len(s.Pending)+len(s.Displaced) == 0 {
		return
	}
	p := c.simulate(c.newPlan(s))
	for _, pod := range slices.Concat(s.Pending, s.Displaced) {
		if n := p.placed[pod]; n != nil {
			c.nominate(n.Name, pod)
		}
	}
	for _, pod := range p.failed {
		c.explain(p, pod)
	}
	for _, wanted := range p.claims {
		if i := c.launch(wanted); i != nil {
			c.nominate(i.Name, wanted.pods...)
		} else {
			c.starved = true
		}
	}
}

// nominate protects a node from consolidation until the scheduler has had time to use it.
func (c *Controller) nominate(node string, pods ...*autoscaler.Pod) {
	c.nominated[node] = c.Clock().Add(max(2*c.settings.BatchMax, pollingPeriod))
	for _, p := range pods {
		c.Eventf(p.Pod, corev1.EventTypeNormal, "Nominated", "Pod should schedule on: nodeclaim/%s", node)
	}
}

func (c *Controller) explain(p *plan, pod *autoscaler.Pod) {
	var reasons []string
	fit := p.snapshot.Fit(pod, false)
	for _, n := range p.snapshot.Possible {
		reasons = append(reasons, cmp.Or(fit.Obstacle(n), c.obstacle(n.Group)))
	}
	c.starved = c.starved || slices.Contains(reasons, noCapacity)
	c.Eventf(pod.Pod, corev1.EventTypeWarning, "FailedScheduling", "Failed to schedule pod, %s", autoscaler.Summarize(reasons))
}

// obstacle returns why an offering can't be launched now, or "".
func (c *Controller) obstacle(g *fleet.Group) string {
	switch {
	case g.Pool.Size() >= g.Pool.Max || c.exceeds(g, corev1.ResourceCPU, c.settings.CPULimit) || c.exceeds(g, corev1.ResourceMemory, c.settings.MemoryLimit):
		return "offering(s) would exceed limits"
	case c.Clock().Before(c.unavailable[g]):
		return noCapacity
	}
	return ""
}

func (c *Controller) exceeds(added *fleet.Group, name corev1.ResourceName, limit *resource.Quantity) bool {
	if limit == nil {
		return false
	}
	capacity := func(g *fleet.Group) int64 { return api.Ptr(g.Template.Status.Capacity[name]).Value() }
	total := capacity(added)
	for _, g := range c.Fleet.Groups {
		total += capacity(g) * int64(g.Size())
	}
	return total > limit.Value()
}

// launch starts the best option of a claim that has capacity. It returns nil if there is none.
func (c *Controller) launch(wanted *claim) *fleet.Instance {
	slices.SortStableFunc(wanted.options, preferable)
	for _, n := range wanted.options {
		if c.obstacle(n.Group) != "" {
			continue
		}
		i, err := c.Fleet.Launch(n.Group)
		if err == nil {
			return i
		}
		c.unavailable[n.Group] = c.Clock().Add(unavailableTTL)
		c.Eventf(wanted.pods[0].Pod, corev1.EventTypeWarning, "InsufficientCapacityError", "Launching a node of %s: %v", n.Group.Name(), err)
	}
	return nil
}
