package invariants

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkPlacement checks that the scheduler respects cordons, taints, node selectors and required node affinity.
//
// Exceptions: the scheduler is not involved if a pod is created with a nodeName, and may not know recent changes of a
// node. Later taints do not affect running pods unless their effect is NoExecute.
func checkPlacement(c *Checker, broken report) {
	if c.config.Unfiltered {
		c.disable()
		return
	}
	paused := c.pausedBy(c.unsteady(&c.schedulers, steadyAfter))
	changed := map[string]sim.Time{}
	on(c, api.Nodes, func(old, new *corev1.Node) {
		switch {
		case new == nil:
			delete(changed, old.Name)
		case old != nil && (old.Spec.Unschedulable != new.Spec.Unschedulable || !maps.Equal(old.Labels, new.Labels) ||
			!equality.Semantic.DeepEqual(old.Spec.Taints, new.Spec.Taints)):
			changed[new.Name] = c.now
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old == nil || new == nil || old.Spec.NodeName == new.Spec.NodeName || !c.by(schedulerUser) || paused() {
			return
		}
		found, ok := c.config.Store.Get(api.Nodes, new.Spec.NodeName)
		if at, recently := changed[new.Spec.NodeName]; !ok || recently && c.now.Sub(at) <= slowBinding+staleness {
			return
		}
		if why := refusal(found.(*corev1.Node), new); why != "" {
			broken(new, "it was bound to %s, which %s", new.Spec.NodeName, why)
		}
	})
}

// slowBinding is how long the scheduler may take from its decision to the binding. With rare events it is this late.
const slowBinding = 20 * time.Second

// refusal returns the reason why a pod cannot run on a node, or "".
func refusal(node *corev1.Node, pod *corev1.Pod) string {
	if node.Spec.Unschedulable && !toleratesAtAll(pod, &corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}) {
		return "is cordoned"
	}
	for i := range node.Spec.Taints {
		if t := &node.Spec.Taints[i]; t.Effect != corev1.TaintEffectPreferNoSchedule && !toleratesAtAll(pod, t) {
			return "has the taint " + t.ToString()
		}
	}
	if len(pod.Spec.NodeSelector) > 0 || pod.Spec.Affinity != nil {
		if fits, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node); err == nil && !fits {
			return "its node selector or affinity excludes"
		}
	}
	return ""
}

// toleratesAtAll reports whether a pod tolerates a taint, for any duration.
func toleratesAtAll(pod *corev1.Pod, taint *corev1.Taint) bool {
	for i := range pod.Spec.Tolerations {
		if matches(&pod.Spec.Tolerations[i], taint) {
			return true
		}
	}
	return false
}

// patience returns how long after its last renewal a node must be marked as not ready: two minutes by default. The monitor
// sees the renewal up to one period late, and the end of the grace period too.
func (c *Checker) patience() time.Duration {
	s := &c.config.ControllerManager.NodeLifecycle
	return s.MonitorGracePeriod + 2*s.MonitorPeriod + time.Minute
}

// checkNoticed checks that the node controller marks a node as not ready if it has stopped renewing its Lease.
//
// Exceptions: the leader must not be partitioned itself. Its rate limit slows it down if many nodes and pods are
// affected, so the time is counted from its last write. Nodes simulated by KWOK are excluded.
func checkNoticed(c *Checker, broken report) {
	const every = time.Minute
	patience := c.patience()
	paused := c.pausedBy(c.switchedOff("node-lifecycle-controller", nodeController), c.unsteady(&c.managers, patience))
	var wrote sim.Time
	var look func(node *corev1.Node)
	look = func(node *corev1.Node) {
		found, ok := c.config.Store.Get(api.Nodes, node.Name)
		if !ok || found.GetUID() != node.UID {
			return
		}
		lease, ok := c.config.Store.Get(api.Leases, api.Key(corev1.NamespaceNodeLease, node.Name))
		next := c.now.Add(every)
		if ok { // The node cannot be overdue before that.
			next = max(next, c.writes.skippedAfter(lease).Add(patience))
		}
		c.later(next, func() { look(node) })
		since := c.now.Add(-patience)
		if ok && api.IsNodeReady(found.(*corev1.Node)) && wrote < since && !paused() &&
			!c.writes.writtenAfter(lease, since) && !c.writes.writtenAfter(found, since) {
			broken(found, "it is marked as ready although it has not renewed its Lease for %v", patience)
		}
	}
	on(c, api.Nodes, func(old, new *corev1.Node) {
		if c.by(nodeController) {
			wrote = c.now
		}
		if old == nil && new.Annotations["kwok.x-k8s.io/node"] == "" {
			c.later(c.now.Add(patience), func() { look(new) })
		}
	})
	on(c, api.Pods, func(_, _ *corev1.Pod) {
		if c.by(nodeController) {
			wrote = c.now
		}
	})
}
