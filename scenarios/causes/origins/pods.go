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
	"github.com/fauxkube/fauxkube/sim"
)

// whyNotServing says why a pod does not serve.
func (t *Tracer) whyNotServing(pod *corev1.Pod, at sim.Time) *chain {
	return t.ask(question{"pod", decision.Of(pod), at}, func() *chain {
		return firstOf(
			func() *chain { return t.whyLostWithNode(pod, at) },
			func() *chain { return t.whyPodDeleted(pod, at) },
			func() *chain { return t.whyPodWriteRefused(pod, at) },
			func() *chain { return t.whyContainersDown(pod, at) },
			func() *chain { return t.whyRestartedByEdit(pod, at) },
			func() *chain { return t.whySlowStart(pod, at) },
		)
	})
}

// whyPodDeleted says why a pod was deleted. It is nil if it was not.
func (t *Tracer) whyPodDeleted(pod *corev1.Pod, at sim.Time) *chain {
	name := decision.Of(pod)
	v := t.Deletion(name, at)
	if v == nil {
		return nil
	}
	if old, isPod := v.Old.(*corev1.Pod); isPod && api.IsPodTerminal(old) && !past.HasCompleted(old) {
		return t.whyNotServing(old, v.At-1)
	}
	found := t.whyWritten(v)
	if found == nil || !slices.ContainsFunc(found.Links, func(l link) bool { return l.About == name || l.At == v.At }) {
		found = found.then(link{At: v.At, About: name, Text: "was deleted", Minor: true})
	}
	return found.withLasts(false)
}

// whyPodWriteRefused follows the refusal of a pod's binding or status. It is nil unless that is still refused.
func (t *Tracer) whyPodWriteRefused(pod *corev1.Pod, at sim.Time) *chain {
	name := decision.Of(pod)
	from := at.Add(-time.Minute) // Both are tried again sooner.
	if all := t.History(name, at); len(all) > 0 && pod.Spec.NodeName != "" {
		from = max(from, all[len(all)-1].At)
	}
	isOfComponent := func(d *decision.Recorded) bool { return d.Subresource != "" && d.Subresource != "eviction" }
	return t.explain(t.Decided(name, decision.Write, from, at, isOfComponent), func() *chain { return t.whyNewPodCreated(pod, at) })
}

// whyContainersDown follows the decision that has ended a pod's containers or holds them back. It is nil if there is none.
func (t *Tracer) whyContainersDown(pod *corev1.Pod, at sim.Time) *chain {
	name := decision.Of(pod)
	began, _ := t.LastService(pod, at)
	from := max(began, t.CreatedAt(name, at))
	ended := t.Decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool {
		return acts(d) && d.Reason == pod.Status.Reason
	})
	d := cmp.Or(ended, t.Decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool { return stillHolds(d, pod) }))
	if d == nil {
		return nil
	}
	found := t.explainPod(d, pod, at)
	if isBackingOff(pod) {
		found = found.thenIfAny(link{At: at, About: name, Text: "waits for its next start (CrashLoopBackOff)", Minor: true})
	}
	return found
}

// whyRestartedByEdit follows the change of its own spec for which a pod has ceased to serve. It is nil if there was none.
func (t *Tracer) whyRestartedByEdit(pod *corev1.Pod, at sim.Time) *chain {
	began, ceased := t.LastService(pod, at)
	v := t.LastWhere(decision.Of(pod), ceased, t.IsEdit)
	if v == nil || v.At < began {
		return nil
	}
	return t.whyWritten(v).thenIfAny(link{At: ceased, About: v.Of, Text: "was restarted"})
}

// explainPod is explain for a decision about a pod.
func (t *Tracer) explainPod(d *decision.Recorded, pod *corev1.Pod, at sim.Time) *chain {
	var hold holds.Hold
	if d.Class == decision.Scheduling && at == t.Now && t.HasLog() {
		hold = cluster.HoldOf(t.Cluster, pod)
	}
	if hold.Outdates {
		d = new(*d)
		d.Text = hold.Text
	}
	found := t.explain(d, func() *chain { return t.whyNewPodCreated(pod, at) }).withAdvice(hold.Advice)
	if d.Class != decision.Scheduling || hold.Outdates {
		return found
	}
	if hold.Text != "" {
		found = found.thenIfAny(link{At: at, About: d.About, Text: hold.Text})
	}
	node := t.Decided(d.About, decision.NewNode, t.CreatedAt(d.About, at), at, anyEffect)
	if node == nil {
		return found
	}
	if node.Class == decision.Limit {
		limited := t.explain(node, func() *chain { return t.whyNewPodCreated(pod, at) }).clone()
		limited.Root = found.clone().Root
		return limited
	}
	if cloud := t.explain(node, nil); cloud.hasSource() {
		cloud = cloud.clone()
		cloud.Root, cloud.Lasts = found.clone().Root, true
		return cloud
	}
	return found.thenIfAny(link{At: node.At, About: d.About, Text: node.Text})
}

// stillHolds reports whether a decision about a pod can still be the reason for its state.
func stillHolds(d *decision.Recorded, pod *corev1.Pod) bool {
	switch {
	case !isObstacle(d):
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

// whyNewPodCreated says why a pod that has never served was created. It is nil for other pods.
func (t *Tracer) whyNewPodCreated(pod *corev1.Pod, at sim.Time) *chain {
	if _, ceased := t.LastService(pod, at); ceased != 0 {
		return nil
	}
	return t.whyCreated(decision.Of(pod), at)
}

// whyPodChanged says why a component has changed a pod that exists.
func (t *Tracer) whyPodChanged(v *past.Version) *chain {
	old, _ := v.Old.(*corev1.Pod)
	pod, _ := v.Latest().(*corev1.Pod)
	switch {
	case pod.DeletionTimestamp != nil || v.Object == nil:
		return t.whyNotServing(pod, v.At)
	case restarts(pod) > restarts(old):
		return t.whyContainerEnded(pod, v.At)
	case past.HasCompleted(pod), api.IsPodReady(pod), pod.Spec.NodeName != old.Spec.NodeName:
		return t.whyCreated(v.Of, v.At)
	}
	return t.whyNotServing(pod, v.At)
}

func restarts(pod *corev1.Pod) (n int32) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		n += c.RestartCount
	}
	return n
}

// whyContainerEnded says why a container of a pod has last ended, even if it runs again.
func (t *Tracer) whyContainerEnded(pod *corev1.Pod, at sim.Time) *chain {
	name := decision.Of(pod)
	if d := t.Decided(name, decision.Progress, t.CreatedAt(name, at), at, acts); d != nil {
		return t.explain(d, nil)
	}
	return t.whyWritten(t.LastWhere(name, at, t.IsEdit))
}

// whyStillTerminating says why a pod that is being deleted has not gone.
func (t *Tracer) whyStillTerminating(pod *corev1.Pod, at sim.Time) *chain {
	if lost := t.whyLostWithNode(pod, at); lost != nil {
		return lost
	}
	name := decision.Of(pod)
	deletion := t.Deletion(name, at)
	if deletion != nil && at.Sub(deletion.At) < stallThreshold {
		return t.whyPodDeleted(pod, at)
	}
	if deletion != nil {
		if stalled := t.whyNodeStalled(pod.Spec.NodeName, deletion.At, at); stalled != nil {
			return stalled.then(link{At: at, About: name, Text: "was not stopped"})
		}
	}
	d := inferred(name, at, decision.Refuses, "Terminating", "takes long to stop",
		decision.Field(name, "spec.terminationGracePeriodSeconds"), decision.ContainerField(name, "", "lifecycle.preStop"))
	if len(pod.Finalizers) > 0 && !hasContainer(pod, isRunning) {
		d = inferred(name, at, decision.Refuses, "Terminating", "waits for its finalizers", decision.Field(name, "metadata.finalizers"))
	}
	return t.explain(d, func() *chain { return t.whyPodDeleted(pod, at) })
}

func isRunning(c corev1.ContainerStatus) bool { return c.State.Running != nil }
