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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// nodeQuestions asks why a node is lost, and what that does to its pods.
type nodeQuestions struct {
	*inquiry
	changes *changeQuestions
	fields  *fieldQuestions
	inputs  *inputQuestions
	stalls  *stallQuestions
}

// isLost reports whether a node is down, not ready or gone.
func (q *nodeQuestions) isLost(node string, at sim.Time) bool {
	name := decision.Node(node)
	if o := q.Get(name, at); o == nil || !api.Nodes.IsReady(o) {
		return true
	}
	if n := q.Cluster.Node(node); at == q.Now && n != nil && !n.Up() {
		return true
	}
	if at == q.Now && q.Cluster.Node(node) == nil && q.harms.Strongest(name, decision.Cloud, at) != nil {
		return true // The cloud has taken its machine.
	}
	h := q.harms.Strongest(name, decision.Power, at)
	return h != nil && h.LastsAt(at)
}

// unhealthy says why a node is lost or under pressure. It is nil if it is neither.
func (q *nodeQuestions) unhealthy(node string, at sim.Time) *trails.Trail {
	name := decision.Node(node)
	return q.ask(question{"node", name, at}, func() *trails.Trail {
		if !q.isLost(node, at) {
			const pressureTransition = 6 * time.Minute // A condition stays for five minutes after the last shortage.
			return q.inputs.explain(q.Decided(name, decision.Progress, at.Add(-pressureTransition), at, isHarm), nil)
		}
		state := trails.Link{At: at, About: name, Text: "was lost", Minor: true}
		if v := q.LastWhere(name, at, becomesUnready); v != nil && !api.Nodes.IsReady(q.LastKnown(name, at)) {
			state.At, state.Text = v.At, "became NotReady"
		}
		found := q.silence(name, state.At).Clone()
		if !found.Known() || state.At != at {
			found = found.Then(state)
		}
		found.Root = reports.RootCause{Kind: reports.CauseNode, Reason: "NodeNotReady", Object: past.RefOf(name), Witness: past.RefOf(name)}
		found.Lasts = true
		return found
	})
}

func becomesUnready(v *past.Version) bool {
	return v.Object != nil && !api.Nodes.IsReady(v.Object) && (v.Old == nil || api.Nodes.IsReady(v.Old))
}

// silence says why a node has stopped to report.
func (q *nodeQuestions) silence(node decision.Object, at sim.Time) *trails.Trail {
	const gracePeriod = time.Minute // At least the node monitor's 50 s.
	lease := decision.Named(api.Leases, corev1.NamespaceNodeLease, node.Key)
	return trails.First(
		func() *trails.Trail { return q.disturbed(node, decision.Power, at) },
		func() *trails.Trail { return q.stalls.stalledOn(node.Key, at.Add(-gracePeriod), at) },
		func() *trails.Trail { return q.disturbed(node, decision.Packets|decision.Cloud, at) },
		func() *trails.Trail { return q.changes.why(q.LastWhere(node, at, (*past.Version).Deletes)) },
		func() *trails.Trail {
			from := max(at.Add(-gracePeriod), q.Began) // While the cluster boots, the namespace of the Leases does not exist yet.
			return q.inputs.explain(q.Decided(lease, decision.Write, from, at, anyEffect), nil)
		},
		func() *trails.Trail { return q.stalls.stalled(apiServer, at.Add(-gracePeriod), at) },
	)
}

// nodeChange says why a component has changed a node. Those that do so run in loops, so the log does not tell.
func (q *nodeQuestions) nodeChange(v *past.Version) *trails.Trail {
	return trails.First(
		func() *trails.Trail { return q.unhealthy(v.Of.Key, v.At) },
		func() *trails.Trail { return q.disturbed(v.Of, decision.Cloud, v.At) },
		func() *trails.Trail {
			if node, exists := v.Object.(*corev1.Node); !exists || !node.Spec.Unschedulable {
				return nil
			}
			cordon := &decision.Recorded{At: v.At}
			return q.fields.origin(decision.Field(v.Of, "spec.unschedulable"), cordon)
		},
	)
}

// onLostNode says how the loss of its node has hit a pod. It is nil if the node is not to blame.
func (q *nodeQuestions) onLostNode(pod *corev1.Pod, at sim.Time) *trails.Trail {
	node, lostAt := pod.Spec.NodeName, at
	if _, ceased := q.LastService(pod, at); ceased != 0 && (q.isLost(node, ceased) || !q.Exists(pod, at)) {
		lostAt = ceased
	}
	if node == "" || !q.isLost(node, lostAt) {
		return nil
	}
	lost := q.unhealthy(node, lostAt)
	if stalled := q.notEvicted(pod, lost, at); stalled != nil {
		return stalled
	}
	fate, advice := q.fateOnLostNode(pod, at)
	found := lost.Then(trails.Link{At: lostAt, About: decision.Of(pod), Text: fate})
	found.Root.Witness, found.Lasts = refs.Of(pod), q.isLost(node, at)
	found = found.SuspectingFields(decision.Of(pod), "replicas", "tolerations", "affinity", "nodeSelector")
	taint, _ := q.evictingTaint(node, at)
	return found.Advising(cmp.Or(advice, q.adviceForLostNode(pod, lostAt, taint != "" || pod.DeletionTimestamp != nil)))
}

// notEvicted says why a pod stays on a lost node longer than it tolerates. It is nil if it does not, or if no reason is known.
func (q *nodeQuestions) notEvicted(pod *corev1.Pod, lost *trails.Trail, at sim.Time) *trails.Trail {
	stay, ends := toleration(pod, corev1.TaintNodeUnreachable)
	if !lost.Known() || !ends || pod.DeletionTimestamp != nil || !q.Exists(pod, at) || !q.isLost(pod.Spec.NodeName, at) {
		return nil
	}
	due := lost.Source.At.Add(time.Minute + stay)
	return q.stalls.stalled(controllerManager, due, at).Continued(trails.Link{At: at, About: decision.Of(pod), Text: "was not replaced"})
}

// evictingTaint returns the key and the age of the NoExecute taint that a node has because it is not ready. The key is "" without one.
func (q *nodeQuestions) evictingTaint(node string, at sim.Time) (key string, age time.Duration) {
	n, _ := q.Get(decision.Node(node), at).(*corev1.Node)
	now := metav1.NewTime(q.Cluster.Simulation().Start().Add(at.Duration()))
	for _, t := range api.Deref(n, corev1.Node{}).Spec.Taints {
		if t.Effect == corev1.TaintEffectNoExecute && (t.Key == corev1.TaintNodeUnreachable || t.Key == corev1.TaintNodeNotReady) {
			return t.Key, now.Sub(api.Deref(t.TimeAdded, now).Time)
		}
	}
	return "", 0
}

// fateOnLostNode says what becomes of a pod whose node was lost, with the advice of a controller that holds its eviction back.
func (q *nodeQuestions) fateOnLostNode(pod *corev1.Pod, at sim.Time) (fate, advice string) {
	node, on := decision.Node(pod.Spec.NodeName), "was on "+pod.Spec.NodeName
	taint, age := q.evictingTaint(node.Key, at)
	switch stay, ends := toleration(pod, cmp.Or(taint, corev1.TaintNodeUnreachable)); {
	case !q.isLost(node.Key, at) || !q.Exists(pod, at) || api.IsPodTerminal(pod):
	case pod.DeletionTimestamp != nil && awaitsRemoval(q.Top(pod, at)):
		return "stays Terminating on " + node.Key + ", and is not replaced until it is gone", ""
	case taint != "" && pod.DeletionTimestamp != nil:
		return "was evicted from " + node.Key, ""
	case taint != "" && ends && age > stay+time.Second: // The stamp has whole seconds. Something else keeps the pod.
	case taint != "" && ends:
		return on + ", and stays until the node has been tainted for " + sentences.Duration(stay) + " (tolerationSeconds)", ""
	case taint != "":
		return on + ", and is not evicted, since it tolerates that", ""
	case ends && q.Get(node, at) != nil && !api.Nodes.IsReady(q.Get(node, at)):
		since := api.Deref(q.LastWhere(node, at, becomesUnready), past.Version{}).At
		if d := q.Decided(node, decision.Progress, since, at, anyEffect); d != nil && d.Effect == decision.Delays {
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
func (q *nodeQuestions) adviceForLostNode(pod *corev1.Pod, at sim.Time, isNoticed bool) string {
	top := q.Top(pod, at)
	_, pods := q.Family(top, at)
	pods = slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return !q.Exists(p, at) || p.Spec.NodeName == "" || api.IsPodTerminal(p) })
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
