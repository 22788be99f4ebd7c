package karpenter

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// Upstream's constants (pkg/controllers/node/termination, pkg/utils/pod).
const (
	drainPoll        = time.Second
	maxEvictionDelay = 10 * time.Second
	stuckTerminating = time.Minute
)

var disrupted = corev1.Taint{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule}

// execute starts a command: it taints the nodes, and terminates them when the replacement is ready. It returns false without capacity.
func (c *Controller) execute(todo *command) bool {
	var replacement *fleet.Instance
	if todo.replacement != nil {
		if replacement = c.launch(todo.replacement); replacement == nil {
			return false
		}
	}
	for _, n := range todo.nodes {
		c.SetLeaving(n.Name, true)
		c.Process.Go("disrupt "+n.Name, func(t *sim.Task) {
			c.UpdateNode(t, n.Name, func(o *corev1.Node) { autoscaler.SetTaint(o, disrupted, true) })
			if replacement == nil || c.awaitReplacement(t, n, replacement.Name) {
				c.Eventf(n.Node, corev1.EventTypeNormal, "DisruptionTerminating", "Disrupting Node: %s", todo.reason)
				c.terminate(n.Name, todo.reason)
				return
			}
			c.UpdateNode(t, n.Name, func(o *corev1.Node) { autoscaler.SetTaint(o, disrupted, c.terminating[n.Name]) })
			c.SetLeaving(n.Name, c.terminating[n.Name])
		})
	}
	return true
}

func (c *Controller) awaitReplacement(t *sim.Task, old *autoscaler.Node, name string) bool {
	c.Eventf(old.Node, corev1.EventTypeNormal, "DisruptionLaunching", "Launching NodeClaim %s: %s", name, underutilized)
	for deadline := c.Clock().Add(replacementTimeout); c.Fleet.Instance(name) != nil && c.Clock().Before(deadline); t.Sleep(drainPoll) {
		if !c.Initialized(name).IsZero() {
			return true
		}
	}
	return false
}

// forceful is the reason for evictions that wait neither for a budget nor for a replacement.
const forceful = "Forceful Termination"

// expire terminates instances that are too old or never became usable, and those whose Node was deleted.
func (c *Controller) expire() {
	for _, i := range c.Fleet.Instances() {
		age, starting := c.Fleet.Age(i), c.Initialized(i.Name).IsZero()
		if age >= c.settings.ExpireAfter || starting && age > registrationTimeout || !starting && c.Node(i.Name) == nil {
			c.terminate(i.Name, forceful)
		}
	}
}

func (c *Controller) interrupted(i *fleet.Instance) {
	c.unavailable[i.Group] = c.Clock().Add(unavailableTTL)
	if n := c.Node(i.Name); n != nil {
		c.Eventf(n, corev1.EventTypeWarning, "SpotInterrupted", "Spot interruption warning was triggered")
	}
	c.terminate(i.Name, forceful)
}

// terminate starts to drain a node, and then removes its instance and its Node.
func (c *Controller) terminate(node, reason string) {
	if c.terminating[node] {
		return
	}
	c.terminating[node] = true
	c.SetLeaving(node, true)
	c.trigger.Set()
	c.Process.Go("terminate "+node, func(t *sim.Task) {
		c.UpdateNode(t, node, func(o *corev1.Node) {
			autoscaler.SetTaint(o, disrupted, true)
			o.Labels = api.With(o.Labels, corev1.LabelNodeExcludeBalancers, Name)
		})
		c.drain(t, node, reason)
		c.Fleet.Terminate(node)
		autoscaler.Retry(t, func() error { return client.Delete(t, c.Client, api.Nodes, "", node, nil) })
		c.SetLeaving(node, false)
		delete(c.terminating, node)
		delete(c.podEvent, node)
		delete(c.nominated, node)
	})
}

// drain returns when the node's pods are gone and its volumes detached, when its grace period is over, or when its instance is gone.
func (c *Controller) drain(t *sim.Task, node, reason string) {
	began, retry := c.Clock(), map[types.UID]time.Time{}
	for ; c.Fleet.Instance(node) != nil; t.Sleep(drainPoll) {
		all, n, passed := c.PodsOn(node), c.Node(node), c.Clock().Sub(began)
		pods, left := slices.DeleteFunc(slices.Clone(all), c.undrainable), c.settings.TerminationGracePeriod-passed
		if n == nil || left <= 0 || len(pods) == 0 && passed >= minDrainTime && (len(n.Status.VolumesAttached) == 0 || slices.ContainsFunc(all, hasClaim)) {
			return
		}
		slices.SortStableFunc(pods, func(a, b *autoscaler.Pod) int { return tier(a) - tier(b) })
		for _, p := range pods {
			switch seconds := int64(left / time.Second); {
			case p.DeletionTimestamp != nil:
			case seconds <= p.GraceSeconds():
				if c.Delete(t, p, max(seconds, 1)) {
					c.Eventf(p.Pod, corev1.EventTypeNormal, "Disrupted", "Deleting the pod to accommodate the terminationTime of the node")
				}
			case tier(p) > tier(pods[0]) || c.Clock().Before(retry[p.UID]):
			case !c.optsOut(p) && c.Evict(t, p, nil):
				c.Eventf(p.Pod, corev1.EventTypeNormal, "Evicted", "Evicted pod: %s", reason)
			default:
				retry[p.UID] = c.Clock().Add(min(passed, maxEvictionDelay))
				c.Eventf(n, corev1.EventTypeWarning, "FailedDraining", "Failed to drain node, %d pods are waiting to be evicted", len(pods))
			}
		}
	}
}

// minDrainTime lets a drain see the pods that were bound just before the taint.
const minDrainTime = 5 * time.Second

// undrainable reports whether a drain ignores a pod: it would come back, or it should have ended long ago.
func (c *Controller) undrainable(p *autoscaler.Pod) bool {
	return p.Tolerates(disrupted) || p.DeletionTimestamp != nil && c.Clock().Sub(p.DeletionTimestamp.Time) > stuckTerminating
}

func hasClaim(p *autoscaler.Pod) bool {
	for i := range p.Spec.Volumes {
		if name, _ := api.ClaimOf(p.Pod, &p.Spec.Volumes[i]); name != "" {
			return true
		}
	}
	return false
}

// tier orders evictions: critical pods after the others, and in each class those of DaemonSets last.
func tier(p *autoscaler.Pod) (n int) {
	if class := p.Spec.PriorityClassName; class == "system-cluster-critical" || class == "system-node-critical" {
		n = 2
	}
	if p.Daemon {
		n++
	}
	return n
}
