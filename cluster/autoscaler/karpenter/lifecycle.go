package karpenter

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// launched gives the Node of a new instance its NodePool's annotations, and stands in for the agents that remove startup taints.
func (c *Controller) launched(i *fleet.Instance) {
	p := c.offerings[i.Group].nodePool
	if p.object == nil {
		return
	}
	c.used[p.name] = true
	c.poolsChanged.Set()
	if len(p.annotations)+len(p.startupTaints) == 0 {
		return
	}
	c.Process.Go("register "+i.Name, func(t *sim.Task) {
		await := func(done func(*corev1.Node) bool) {
			for n := c.Node(i.Name); c.Fleet.Instance(i.Name) != nil && (n == nil || !done(n)); n = c.Node(i.Name) {
				t.For(startupCheck).Sleep(time.Second)
			}
		}
		if await(func(*corev1.Node) bool { return true }); len(p.annotations) > 0 {
			c.UpdateNode(t, i.Name, func(n *corev1.Node) {
				all := maps.Clone(p.annotations)
				maps.Copy(all, n.Annotations)
				n.Annotations = all
			})
		}
		if len(p.startupTaints) == 0 {
			return
		}
		await(func(n *corev1.Node) bool {
			return api.IsNodeReady(n) && !api.IsUninitialized(n) && !autoscaler.HasTaint(n, corev1.TaintNodeNotReady)
		})
		t.For(startupCheck).Sleep(time.Second) // The DaemonSet controller creates its pods meanwhile.
		await(func(*corev1.Node) bool {
			return !slices.ContainsFunc(c.PodsOn(i.Name), func(pod *autoscaler.Pod) bool { return pod.Daemon && !api.IsPodReady(pod.Pod) })
		})
		c.UpdateNode(t, i.Name, func(n *corev1.Node) {
			n.Spec.Taints = slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(taint corev1.Taint) bool { return hasTaint(p.startupTaints, taint) })
		})
	})
}

// expire terminates instances that are too old or never became ready, and those whose NodePool or Node was deleted.
func (c *Controller) expire(t *sim.Task) {
	next := pollingPeriod
	for _, i := range c.Fleet.Instances() {
		age, starting, n := c.Fleet.Age(i), c.Initialized(i.Name).IsZero(), c.Node(i.Name)
		left := c.offerings[i.Group].nodePool.expireAfter - age
		switch c.hasExpired = c.hasExpired || left <= 0; {
		case c.terminating[i.Name]:
		case left <= 0 || c.poolOf(i.Group) == nil || starting && age > registrationTimeout && n == nil:
			c.terminate(i.Name, forceful)
		case starting && age > registrationTimeout && !api.IsNodeReady(n):
			c.note(api.Nodes, i.Name, Assumption, "ready", "it was terminated because it was not ready %v after its launch; Karpenter keeps a node that has registered", registrationTimeout)
			c.terminate(i.Name, forceful)
		case !starting && n == nil:
			c.note(api.Nodes, i.Name, NotSimulated, "deletion", "it was deleted without a drain; Karpenter's finalizer, which drains a node first, is not simulated")
			c.terminate(i.Name, forceful)
		default:
			next = min(next, left)
		}
	}
	c.Sleep(t, next)
}

// firstExpiry reports when the first node expires, unless that takes longer than any run waits. The default is 30 days.
func (c *Controller) firstExpiry(visit func(outlook.Due)) {
	const longestWait = 6 * time.Hour
	first := outlook.Due{In: longestWait}
	for _, i := range c.Fleet.Instances() {
		if left := c.offerings[i.Group].nodePool.expireAfter - c.Fleet.Age(i); left < first.In {
			first = outlook.Due{In: left, What: "node " + i.Name + " expires"}
		}
	}
	if first.What != "" && !c.hasExpired && !c.IsDown() {
		visit(first)
	}
}

func (c *Controller) interrupted(i *fleet.Instance) {
	c.unavailable[c.offerings[i.Group].market] = c.Clock().Add(unavailableTTL)
	if n := c.Node(i.Name); n != nil {
		c.Eventf(n, corev1.EventTypeWarning, "SpotInterrupted", "Spot interruption warning was triggered")
	}
	c.terminate(i.Name, forceful)
}
