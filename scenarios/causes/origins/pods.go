package origins

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/scheduler/holds"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// podQuestions asks why a pod does not serve, or does not go.
type podQuestions struct {
	*inquiry
	changes *changeQuestions
	inputs  *inputQuestions
	nodes   *nodeQuestions
	stalls  *stallQuestions
	starts  *startQuestions
}

// notServing says why a pod does not serve.
func (q *podQuestions) notServing(pod *corev1.Pod, at sim.Time) *trails.Trail {
	return q.ask(question{"pod", decision.Of(pod), at}, func() *trails.Trail {
		return trails.First(
			func() *trails.Trail { return q.nodes.onLostNode(pod, at) },
			func() *trails.Trail { return q.deleted(pod, at) },
			func() *trails.Trail { return q.unwritten(pod, at) },
			func() *trails.Trail { return q.obstacle(pod, at) },
			func() *trails.Trail { return q.edited(pod, at) },
			func() *trails.Trail { return q.starts.slowStart(pod, at) },
		)
	})
}

// deleted says why a pod was deleted. It is nil if it was not.
func (q *podQuestions) deleted(pod *corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	v := q.LastWhere(name, at, (*past.Version).Deletes)
	if v == nil {
		return nil
	}
	if old, isPod := v.Old.(*corev1.Pod); isPod && api.IsPodTerminal(old) && !past.HasCompleted(old) {
		return q.notServing(old, v.At-1)
	}
	found := q.changes.why(v)
	if found == nil || !slices.ContainsFunc(found.Links, func(l trails.Link) bool { return l.About == name || l.At == v.At }) {
		found = found.Then(trails.Link{At: v.At, About: name, Text: "was deleted", Minor: true})
	}
	return found.Lasting(false)
}

// unwritten follows the refusal of a pod's binding or status. It is nil unless that is still refused.
func (q *podQuestions) unwritten(pod *corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	from := at.Add(-time.Minute) // Both are tried again sooner.
	if all := q.History(name, at); len(all) > 0 && pod.Spec.NodeName != "" {
		from = max(from, all[len(all)-1].At)
	}
	isOfComponent := func(d *decision.Recorded) bool { return d.Subresource != "" && d.Subresource != "eviction" }
	return q.inputs.explain(q.Decided(name, decision.Write, from, at, isOfComponent), func() *trails.Trail { return q.occasion(pod, at) })
}

// obstacle follows the decision that has ended a pod's containers or holds them back. It is nil if there is none.
func (q *podQuestions) obstacle(pod *corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	began, _ := q.LastService(pod, at)
	from := max(began, q.CreatedAt(name, at))
	ended := q.Decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool {
		return acts(d) && d.Reason == pod.Status.Reason
	})
	d := cmp.Or(ended, q.Decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool { return stillHolds(d, pod) }))
	if d == nil {
		return nil
	}
	found := q.explainPod(d, pod, at)
	if isBackingOff(pod) {
		found = found.Continued(trails.Link{At: at, About: name, Text: "waits for its next start (CrashLoopBackOff)", Minor: true})
	}
	return found
}

// edited follows the change of its own spec for which a pod has ceased to serve. It is nil if there was none.
func (q *podQuestions) edited(pod *corev1.Pod, at sim.Time) *trails.Trail {
	began, ceased := q.LastService(pod, at)
	v := q.LastWhere(decision.Of(pod), ceased, q.IsEdit)
	if v == nil || v.At < began {
		return nil
	}
	return q.changes.why(v).Continued(trails.Link{At: ceased, About: v.Of, Text: "was restarted"})
}

// explainPod is explain for a decision about a pod.
func (q *podQuestions) explainPod(d *decision.Recorded, pod *corev1.Pod, at sim.Time) *trails.Trail {
	var hold holds.Hold
	if d.Class == decision.Scheduling && at == q.Now && q.HasLog() {
		hold = cluster.HoldOf(q.Cluster, pod)
	}
	if hold.Outdates {
		d = new(*d)
		d.Text = hold.Text
	}
	found := q.inputs.explain(d, func() *trails.Trail { return q.occasion(pod, at) }).Advising(hold.Advice)
	if d.Class != decision.Scheduling || hold.Outdates {
		return found
	}
	if hold.Text != "" {
		found = found.Continued(trails.Link{At: at, About: d.About, Text: hold.Text})
	}
	node := q.Decided(d.About, decision.NewNode, q.CreatedAt(d.About, at), at, anyEffect)
	if node == nil {
		return found
	}
	if node.Class == decision.Limit {
		limited := q.inputs.explain(node, func() *trails.Trail { return q.occasion(pod, at) }).Clone()
		limited.Root = found.Clone().Root
		return limited
	}
	if cloud := q.inputs.explain(node, nil); cloud.Known() {
		cloud = cloud.Clone()
		cloud.Root, cloud.Lasts = found.Clone().Root, true
		return cloud
	}
	return found.Continued(trails.Link{At: node.At, About: d.About, Text: node.Text})
}

// stillHolds reports whether a decision about a pod can still be the reason for its state.
func stillHolds(d *decision.Recorded, pod *corev1.Pod) bool {
	switch {
	case !isHarm(d):
		return false
	case d.Class == decision.Scheduling:
		return pod.Spec.NodeName == ""
	case d.Class == decision.Image, d.Class == decision.Missing, d.Field != "":
		return len(pod.Status.ContainerStatuses) == 0 || hasContainer(pod, func(c corev1.ContainerStatus) bool {
			return c.State.Waiting != nil
		})
	}
	return true
}

func hasContainer(pod *corev1.Pod, is func(corev1.ContainerStatus) bool) bool {
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, is) || slices.ContainsFunc(pod.Status.ContainerStatuses, is)
}

func isBackingOff(pod *corev1.Pod) bool {
	return hasContainer(pod, func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && c.State.Waiting.Reason == "CrashLoopBackOff"
	})
}

// occasion says why a pod that has never served was created. It is nil for other pods.
func (q *podQuestions) occasion(pod *corev1.Pod, at sim.Time) *trails.Trail {
	all := q.History(decision.Of(pod), at)
	if _, ceased := q.LastService(pod, at); ceased != 0 || len(all) == 0 || all[0].Old != nil {
		return nil
	}
	return q.changes.why(all[0])
}

// podChange says why a component has changed a pod that exists.
func (q *podQuestions) podChange(v *past.Version) *trails.Trail {
	old, _ := v.Old.(*corev1.Pod)
	pod, _ := v.Latest().(*corev1.Pod)
	switch {
	case pod.DeletionTimestamp != nil || v.Object == nil:
		return q.notServing(pod, v.At)
	case restarts(pod) > restarts(old):
		return q.lastEnd(pod, v.At)
	case past.HasCompleted(pod), api.IsPodReady(pod), pod.Spec.NodeName != old.Spec.NodeName:
		return q.changes.why(q.History(v.Of, v.At)[0].Creation())
	}
	return q.notServing(pod, v.At)
}

func restarts(pod *corev1.Pod) (n int32) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		n += c.RestartCount
	}
	return n
}

// lastEnd says why a container of a pod has last ended, even if it runs again.
func (q *podQuestions) lastEnd(pod *corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	if d := q.Decided(name, decision.Progress, q.CreatedAt(name, at), at, acts); d != nil {
		return q.inputs.explain(d, nil)
	}
	return q.changes.why(q.LastWhere(name, at, q.IsEdit))
}

// lingering says why a pod that is being deleted has not gone.
func (q *podQuestions) lingering(pod *corev1.Pod, at sim.Time) *trails.Trail {
	if lost := q.nodes.onLostNode(pod, at); lost != nil {
		return lost
	}
	name := decision.Of(pod)
	deletion := q.LastWhere(name, at, (*past.Version).Deletes)
	if deletion != nil && at.Sub(deletion.At) < patience {
		return q.deleted(pod, at)
	}
	if deletion != nil {
		if stalled := q.stalls.stalledOn(pod.Spec.NodeName, deletion.At, at); stalled != nil {
			return stalled.Then(trails.Link{At: at, About: name, Text: "was not stopped"})
		}
	}
	d := own(name, at, decision.Refuses, "Terminating", "takes long to stop",
		decision.Field(name, "spec.terminationGracePeriodSeconds"), decision.ContainerField(name, "", "lifecycle.preStop"))
	if len(pod.Finalizers) > 0 && !hasContainer(pod, isRunning) {
		d = own(name, at, decision.Refuses, "Terminating", "waits for its finalizers", decision.Field(name, "metadata.finalizers"))
	}
	return q.inputs.explain(d, func() *trails.Trail { return q.deleted(pod, at) })
}

func isRunning(c corev1.ContainerStatus) bool { return c.State.Running != nil }
