package origins

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// isNodeLost reports whether a node is down, not ready or gone.
func (t *Tracer) isNodeLost(node string, at sim.Time) bool {
	name := decision.Node(node)
	if o := t.Get(name, at); o == nil || !api.Nodes.IsReady(o) {
		return true
	}
	if n := t.Cluster.Node(node); at == t.Now && n != nil && !n.Up() {
		return true
	}
	if at == t.Now && t.Cluster.Node(node) == nil && t.StrongestDisturbance(name, decision.Cloud, at) != nil {
		return true // The cloud has taken its machine.
	}
	h := t.StrongestDisturbance(name, decision.Power, at)
	return h != nil && h.LastsAt(at)
}

// whyNodeUnhealthy says why a node is lost or under pressure. It is nil if it is neither.
func (t *Tracer) whyNodeUnhealthy(node string, at sim.Time) *chain {
	name := decision.Node(node)
	return t.ask(question{"node", name, at}, func() *chain {
		if !t.isNodeLost(node, at) {
			const pressureTransition = 6 * time.Minute // A condition stays for five minutes after the last shortage.
			return t.explain(t.Decided(name, decision.Progress, at.Add(-pressureTransition), at, isObstacle), nil)
		}
		state := link{At: at, About: name, Text: "was lost", Minor: true}
		if v := t.LastWhere(name, at, becomesUnready); v != nil && !api.Nodes.IsReady(t.LastKnown(name, at)) {
			state.At, state.Text = v.At, "became NotReady"
		}
		found := t.whyNodeSilent(name, state.At).clone()
		if !found.hasSource() || state.At != at {
			found = found.then(state)
		}
		found.Root = reports.RootCause{Kind: reports.CauseNode, Reason: "NodeNotReady", Object: past.RefOf(name), Witness: past.RefOf(name)}
		found.Lasts = true
		return found
	})
}

func becomesUnready(v *past.Version) bool {
	return v.Object != nil && !api.Nodes.IsReady(v.Object) && (v.Old == nil || api.Nodes.IsReady(v.Old))
}

// whyNodeSilent says why a node has stopped to report.
func (t *Tracer) whyNodeSilent(node decision.Object, at sim.Time) *chain {
	const gracePeriod = time.Minute // At least the node monitor's 50 s.
	lease := decision.Named(api.Leases, corev1.NamespaceNodeLease, node.Key)
	return firstOf(
		func() *chain { return t.whyDisturbed(node, decision.Power, at) },
		func() *chain { return t.whyNodeStalled(node.Key, at.Add(-gracePeriod), at) },
		func() *chain { return t.whyDisturbed(node, decision.Packets|decision.Cloud, at) },
		func() *chain { return t.whyWritten(t.Deletion(node, at)) },
		func() *chain {
			from := max(at.Add(-gracePeriod), t.Began) // While the cluster boots, the namespace of the Leases does not exist yet.
			return t.explain(t.Decided(lease, decision.Write, from, at, anyEffect), nil)
		},
		func() *chain { return t.whyStalled(apiServer, at.Add(-gracePeriod), at) },
	)
}

// whyNodeChanged says why a component has changed a node. Those that do so run in loops, so the log does not tell.
func (t *Tracer) whyNodeChanged(v *past.Version) *chain {
	return firstOf(
		func() *chain { return t.whyNodeUnhealthy(v.Of.Key, v.At) },
		func() *chain { return t.whyDisturbed(v.Of, decision.Cloud, v.At) },
		func() *chain {
			if node, exists := v.Object.(*corev1.Node); !exists || !node.Spec.Unschedulable {
				return nil
			}
			return t.whoSetAt(v.Of, "spec.unschedulable", v.At)
		},
	)
}

// whyLostWithNode says how the loss of its node has hit a pod. It is nil if the node is not to blame.
func (t *Tracer) whyLostWithNode(pod *corev1.Pod, at sim.Time) *chain {
	node, lostAt := pod.Spec.NodeName, at
	if _, ceased := t.LastService(pod, at); ceased != 0 && (t.isNodeLost(node, ceased) || !t.Exists(pod, at)) {
		lostAt = ceased
	}
	if node == "" || !t.isNodeLost(node, lostAt) {
		return nil
	}
	lost := t.whyNodeUnhealthy(node, lostAt)
	if stalled := t.whyNotEvicted(pod, lost, at); stalled != nil {
		return stalled
	}
	fate, advice := t.fateOnLostNode(pod, at)
	found := lost.then(link{At: lostAt, About: decision.Of(pod), Text: fate})
	found.Root.Witness, found.Lasts = refs.Of(pod), t.isNodeLost(node, at)
	found = found.withSuspectFields(decision.Of(pod), "replicas", "tolerations", "affinity", "nodeSelector")
	taint, _ := t.evictingTaint(node, at)
	return found.withAdvice(cmp.Or(advice, t.adviceForLostNode(pod, lostAt, taint != "" || pod.DeletionTimestamp != nil)))
}

// whyNotEvicted says why a pod stays on a lost node longer than it tolerates. It is nil if it does not, or if no reason is known.
func (t *Tracer) whyNotEvicted(pod *corev1.Pod, lost *chain, at sim.Time) *chain {
	stay, ends := toleration(pod, corev1.TaintNodeUnreachable)
	if !lost.hasSource() || !ends || pod.DeletionTimestamp != nil || !t.Exists(pod, at) || !t.isNodeLost(pod.Spec.NodeName, at) {
		return nil
	}
	due := lost.Source.At.Add(time.Minute + stay)
	return t.whyStalled(controllerManager, due, at).thenIfAny(link{At: at, About: decision.Of(pod), Text: "was not replaced"})
}

// evictingTaint returns the key and the age of the NoExecute taint that a node has because it is not ready. The key is "" without one.
func (t *Tracer) evictingTaint(node string, at sim.Time) (key string, age time.Duration) {
	n, _ := t.Get(decision.Node(node), at).(*corev1.Node)
	now := metav1.NewTime(t.Cluster.Simulation().Start().Add(at.Duration()))
	for _, taint := range api.Deref(n, corev1.Node{}).Spec.Taints {
		isOfReadiness := taint.Key == corev1.TaintNodeUnreachable || taint.Key == corev1.TaintNodeNotReady
		if taint.Effect == corev1.TaintEffectNoExecute && isOfReadiness {
			return taint.Key, now.Sub(api.Deref(taint.TimeAdded, now).Time)
		}
	}
	return "", 0
}

// fateOnLostNode says what becomes of a pod whose node was lost, with the advice of a controller that holds its eviction back.
func (t *Tracer) fateOnLostNode(pod *corev1.Pod, at sim.Time) (fate, advice string) {
	node, on := decision.Node(pod.Spec.NodeName), "was on "+pod.Spec.NodeName
	taint, age := t.evictingTaint(node.Key, at)
	switch stay, ends := toleration(pod, cmp.Or(taint, corev1.TaintNodeUnreachable)); {
	case !t.isNodeLost(node.Key, at) || !t.Exists(pod, at) || api.IsPodTerminal(pod):
	case pod.DeletionTimestamp != nil && awaitsRemoval(t.Top(pod, at)):
		return "stays Terminating on " + node.Key + ", and is not replaced until it is gone", ""
	case taint != "" && pod.DeletionTimestamp != nil:
		return "was evicted from " + node.Key, ""
	case taint != "" && ends && age > stay+time.Second: // The stamp has whole seconds. Something else keeps the pod.
	case taint != "" && ends:
		return on + ", and stays until the node has been tainted for " + sentences.Duration(stay) + " (tolerationSeconds)", ""
	case taint != "":
		return on + ", and is not evicted, since it tolerates that", ""
	case ends && t.Get(node, at) != nil && !api.Nodes.IsReady(t.Get(node, at)):
		since := api.Deref(t.LastWhere(node, at, becomesUnready), past.Version{}).At
		if d := t.Decided(node, decision.Progress, since, at, anyEffect); d != nil && d.Effect == decision.Delays {
			return on + ", which " + d.Text, d.Advice
		}
	}
	return on, ""
}

// awaitsRemoval reports whether a workload replaces a pod only when that is gone.
func awaitsRemoval(o api.Object) bool {
	if job, isJob := o.(*batchv1.Job); isJob {
		return api.Deref(job.Spec.PodReplacementPolicy, batchv1.TerminatingOrFailed) == batchv1.Failed
	}
	return api.ResourceOf(o) == api.StatefulSets
}

// toleration returns the time after which a pod is evicted from a node with a taint, and whether it ever is.
func toleration(pod *corev1.Pod, taint string) (stay time.Duration, ends bool) {
	for _, t := range pod.Spec.Tolerations {
		if cmp.Or(t.Key, taint) == taint && cmp.Or(t.Effect, corev1.TaintEffectNoExecute) == corev1.TaintEffectNoExecute {
			return time.Duration(api.Deref(t.TolerationSeconds, 0)) * time.Second, t.TolerationSeconds != nil
		}
	}
	return 0, false
}

// adviceForLostNode says what would have helped, given where the other replicas were.
func (t *Tracer) adviceForLostNode(pod *corev1.Pod, at sim.Time, isNoticed bool) string {
	top := t.Top(pod, at)
	_, pods := t.Family(top, at)
	pods = slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return !t.Exists(p, at) || p.Spec.NodeName == "" || api.IsPodTerminal(p) })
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
	return "lower tolerationSeconds or add a replica"
}
