package invariants

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkSilence checks that the node controller does not mark a node as not ready if it has renewed its Lease recently.
// The controller waits for 50 s (--node-monitor-grace-period). The check assumes that it has seen any renewal that is
// at least 20 s older than that, or half as old if the period is short.
//
// Exceptions: a controller that was paused or partitioned may consider all nodes lost until it notices. The same
// applies if its API server uses an etcd member that lags behind. A renewal also counts only if its time is later than that
// of all before (tryUpdateNodeHealth in pkg/controller/nodelifecycle), which is not so after the node's clock was set back.
// And the first renewal after a long silence may arrive while the controller is already acting.
func checkSilence(c *Checker, broken report) {
	grace := c.config.ControllerManager.NodeLifecycle.MonitorGracePeriod
	surelySeen := max(grace-2*staleness, grace/2)
	latest, setBack := map[string]time.Time{}, map[string]sim.Time{}
	renewed, resumed := map[string]sim.Time{}, map[string]sim.Time{}
	paused := c.pausedBy(c.unsteady(&c.managers, steadyAfter))
	on(c, api.Leases, func(old, new *coordinationv1.Lease) {
		if new == nil || new.Namespace != corev1.NamespaceNodeLease || new.Spec.RenewTime == nil {
			return
		}
		if old != nil && c.writes.skippedAfter(old) > renewed[new.Name] {
			renewed[new.Name] = c.writes.skippedAfter(old)
			if at := old.Spec.RenewTime.Time; at.After(latest[new.Name]) {
				latest[new.Name] = at
			}
		}
		if last, was := renewed[new.Name]; was && c.now.Sub(last) > surelySeen {
			resumed[new.Name] = c.now
		}
		renewed[new.Name] = c.now
		switch at := new.Spec.RenewTime.Time; {
		case at.After(latest[new.Name]):
			latest[new.Name] = at
		case at.Before(latest[new.Name]):
			setBack[new.Name] = c.now
		}
	})
	on(c, api.Nodes, func(old, new *corev1.Node) {
		if old == nil || new == nil || !c.by(nodeController) || readyStatus(new) != corev1.ConditionUnknown || readyStatus(old) == corev1.ConditionUnknown {
			return
		}
		if paused() {
			return
		}
		if at, was := setBack[new.Name]; was && c.now.Sub(at) <= grace {
			return
		}
		if at, was := resumed[new.Name]; was && c.now.Sub(at) <= staleness {
			return
		}
		served := c.config.Served(api.Leases, api.Key(corev1.NamespaceNodeLease, new.Name))
		stale := func(lease api.Object) bool { return !c.writes.writtenAfter(lease, c.now.Add(-surelySeen)) }
		if len(served) > 0 && !slices.ContainsFunc(served, stale) {
			broken(new, "the node controller marked it as not ready although it had renewed its Lease less than %v before", surelySeen)
		}
	})
}

// checkOutage checks that the node controller gives no node up while none is ready: then it is the control plane that has a problem.
//
// It notices this at the end of a pass over all nodes, and may have given up the first of them by then.
func checkOutage(c *Checker, broken report) {
	ready := map[string]bool{}
	var since sim.Time // since when none is ready
	on(c, api.Nodes, func(old, new *corev1.Node) {
		switch {
		case new == nil:
			delete(ready, old.Name)
		case readyStatus(new) != corev1.ConditionTrue:
			delete(ready, new.Name)
		default:
			ready[new.Name] = true
		}
		if len(ready) > 0 {
			since = 0
		} else if since == 0 {
			since = c.now
		}
		if old == nil || new == nil || since == 0 || c.now.Sub(since) <= staleness || !c.by(nodeController) {
			return
		}
		if taint := lostTaint(new); taint != "" && lostTaint(old) == "" {
			broken(new, "it was given the taint %s when no node had been ready for %v", taint, c.now.Sub(since).Round(time.Second))
		}
	})
}

// lostTaint is the taint by which pods are evicted from a node that is not ready, or "".
func lostTaint(node *corev1.Node) string {
	for i := range node.Spec.Taints {
		t := &node.Spec.Taints[i]
		if t.Effect == corev1.TaintEffectNoExecute && (t.Key == corev1.TaintNodeUnreachable || t.Key == corev1.TaintNodeNotReady) {
			return t.Key
		}
	}
	return ""
}

func readyStatus(node *corev1.Node) corev1.ConditionStatus {
	if c := api.NodeCondition(node, corev1.NodeReady); c != nil {
		return c.Status
	}
	return ""
}

// checkAbandoned checks that the pod garbage collector deletes pods only if their node does not exist. Exceptions: it
// may always delete pods that have terminated or are already being deleted, and a node with the same name may have been
// created too late.
func checkAbandoned(c *Checker, broken report) {
	born := map[string]sim.Time{}
	on(c, api.Nodes, func(old, new *corev1.Node) {
		switch {
		case new == nil:
			delete(born, old.Name)
		case old == nil:
			born[new.Name] = c.now
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old == nil || old.DeletionTimestamp != nil || api.IsPodTerminal(old) || !c.by(podGarbageCollector) {
			return
		}
		if at, exists := born[old.Spec.NodeName]; exists && c.now.Sub(at) > steadyAfter {
			broken(old, "the pod garbage collector deleted it although its node %s exists", old.Spec.NodeName)
		}
	})
}
