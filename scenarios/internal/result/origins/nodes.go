package origins

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// isLost reports whether a node is down, not ready or gone.
func (t *Tracer) isLost(node string, at sim.Time) bool {
	name := decision.Node(node)
	if o := t.get(name, at); o == nil || !api.Nodes.IsReady(o) {
		return true
	}
	if n := t.Cluster.Node(node); at == t.Now && n != nil && !n.Up() {
		return true
	}
	if at == t.Now && t.Cluster.Node(node) == nil && t.harm(name, decision.Cloud, at) != nil {
		return true // The cloud has taken its machine.
	}
	h := t.harm(name, decision.Power, at)
	return h != nil && h.lastsAt(at)
}

// node says why a node is lost or under pressure. It is nil if it is neither.
func (t *Tracer) node(node string, at sim.Time) *trail {
	name := decision.Node(node)
	return t.ask(question{"node", name, at}, func() *trail {
		if !t.isLost(node, at) {
			const pressureTransition = 6 * time.Minute // A condition stays for five minutes after the last shortage.
			return t.explain(t.decided(name, decision.Progress, at.Add(-pressureTransition), at, isHarm), nil)
		}
		state := link{at: at, about: name, text: "was lost", minor: true}
		if v := t.lastWhere(name, at, becomesUnready); v != nil && !api.Nodes.IsReady(t.lastKnown(name, at)) {
			state.at, state.text = v.at, "became NotReady"
		}
		found := t.silence(name, state.at).clone()
		if !found.known() || state.at != at {
			found = found.then(state)
		}
		found.root = reports.RootCause{Kind: reports.CauseNode, Reason: "NodeNotReady", Object: refOf(name), Witness: refOf(name)}
		found.lasts = true
		return found
	})
}

func becomesUnready(v *version) bool {
	return v.object != nil && !api.Nodes.IsReady(v.object) && (v.old == nil || api.Nodes.IsReady(v.old))
}

// silence says why a node has stopped to report.
func (t *Tracer) silence(node decision.Object, at sim.Time) *trail {
	const gracePeriod = time.Minute // At least the node monitor's 50 s.
	lease := decision.Named(api.Leases, corev1.NamespaceNodeLease, node.Key)
	return first(
		func() *trail { return t.disturbed(node, decision.Power, at) },
		func() *trail { return t.stalledOn(node.Key, at.Add(-gracePeriod), at) },
		func() *trail { return t.disturbed(node, decision.Packets|decision.Cloud, at) },
		func() *trail { return t.change(t.lastWhere(node, at, (*version).deletes)) },
		func() *trail {
			return t.explain(t.decided(lease, decision.Write, at.Add(-gracePeriod), at, anyEffect), nil)
		},
		func() *trail { return t.stalled(apiServer, at.Add(-gracePeriod), at) },
	)
}

// nodeChange says why a component has changed a node. Those that do so run in loops, so the log does not tell.
func (t *Tracer) nodeChange(v *version) *trail {
	return first(
		func() *trail { return t.node(v.of.Key, v.at) },
		func() *trail { return t.disturbed(v.of, decision.Cloud, v.at) },
		func() *trail {
			if node, exists := v.object.(*corev1.Node); !exists || !node.Spec.Unschedulable {
				return nil
			}
			cordon := &decision.Recorded{At: v.at}
			return t.field(decision.Field(v.of, "spec.unschedulable"), cordon)
		},
	)
}

// onLostNode says how the loss of its node has hit a pod. It is nil if the node is not to blame.
func (t *Tracer) onLostNode(pod *corev1.Pod, at sim.Time) *trail {
	node, lostAt := pod.Spec.NodeName, at
	if _, ceased := t.service(pod, at); ceased != 0 && (t.isLost(node, ceased) || !t.exists(pod, at)) {
		lostAt = ceased
	}
	if node == "" || !t.isLost(node, lostAt) {
		return nil
	}
	lost := t.node(node, lostAt)
	if stalled := t.notEvicted(pod, lost, at); stalled != nil {
		return stalled
	}
	fate, isNoticed := "was on "+node, !lost.known() || at.Sub(lost.source.at) >= nodeNoticed
	if isNoticed {
		fate = t.fateOnLostNode(pod, at)
	}
	found := lost.then(link{at: lostAt, about: decision.Of(pod), text: fate})
	found.root.Witness, found.lasts = refs.Of(pod), t.isLost(node, at)
	found = found.suspectingFields(decision.Of(pod), "replicas", "tolerations", "affinity", "nodeSelector")
	return found.advising(t.adviceForLostNode(pod, lostAt, isNoticed))
}

// notEvicted says why a pod stays on a lost node longer than it tolerates. It is nil if it does not, or if no reason is known.
func (t *Tracer) notEvicted(pod *corev1.Pod, lost *trail, at sim.Time) *trail {
	if !lost.known() || toleration(pod) == 0 || pod.DeletionTimestamp != nil || !t.exists(pod, at) || !t.isLost(pod.Spec.NodeName, at) {
		return nil
	}
	due := lost.source.at.Add(time.Minute + time.Duration(toleration(pod))*time.Second)
	return t.stalled(controllerManager, due, at).continued(link{at: at, about: decision.Of(pod), text: "was not replaced"})
}

// nodeNoticed is the earliest time after which the loss of a node shows. Until then, the tolerations of its pods make no difference.
const nodeNoticed = 40 * time.Second

// fateOnLostNode says what becomes of a pod whose node was lost.
func (t *Tracer) fateOnLostNode(pod *corev1.Pod, at sim.Time) string {
	on := "was on " + pod.Spec.NodeName
	switch seconds := toleration(pod); {
	case !t.isLost(pod.Spec.NodeName, at) || !t.exists(pod, at) || api.IsPodTerminal(pod):
		return on
	case pod.DeletionTimestamp != nil && awaitsRemoval(t.top(pod, at)):
		return "stays Terminating on " + pod.Spec.NodeName + ", and is not replaced until it is gone"
	case pod.DeletionTimestamp != nil:
		return "was evicted from " + pod.Spec.NodeName
	case seconds > 0:
		return on + ", and stays until the node has been NotReady for " + duration(time.Duration(seconds)*time.Second) +
			" (tolerationSeconds)"
	}
	return on + ", and is not evicted, since it tolerates that"
}

// awaitsRemoval reports whether a workload replaces a pod only when that is gone.
func awaitsRemoval(o api.Object) bool {
	if job, isJob := o.(*batchv1.Job); isJob {
		return api.Deref(job.Spec.PodReplacementPolicy, batchv1.TerminatingOrFailed) == batchv1.Failed
	}
	return api.ResourceOf(o) == api.StatefulSets
}

// toleration returns the seconds after which a pod is evicted from a node that cannot be reached, or 0 if it never is.
func toleration(pod *corev1.Pod) int64 {
	for _, t := range pod.Spec.Tolerations {
		if t.Key == corev1.TaintNodeUnreachable {
			return api.Deref(t.TolerationSeconds, 0)
		}
	}
	return 0
}

// adviceForLostNode says what would have helped, given where the other replicas were.
func (t *Tracer) adviceForLostNode(pod *corev1.Pod, at sim.Time, isNoticed bool) string {
	top := t.top(pod, at)
	_, pods := t.family(top, at)
	pods = slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return !t.exists(p, at) || p.Spec.NodeName == "" || api.IsPodTerminal(p) })
	together := 0
	for _, p := range pods {
		if p.Spec.NodeName == pod.Spec.NodeName {
			together++
		}
	}
	switch {
	case pod.DeletionTimestamp != nil && awaitsRemoval(top):
		return "delete the Node, or give it the taint node.kubernetes.io/out-of-service, so that its pods are replaced"
	case top == api.Object(pod):
		return "let a workload own the pod, so that it is replaced"
	case together > 1 && 2*together > len(pods):
		return fmt.Sprintf("spread the replicas: %d of %d were on %s", together, len(pods), pod.Spec.NodeName)
	case !isNoticed:
		return "add a replica, and let clients retry: a lost node's pods get requests until its loss is noticed"
	case len(pods) == 1 && api.ResourceOf(top) != api.Jobs:
		return "run more than one replica, or lower tolerationSeconds"
	}
	return "lower tolerationSeconds or add a replica, or allow the time that it takes to replace a pod"
}
