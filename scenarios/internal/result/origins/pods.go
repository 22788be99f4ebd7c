package origins

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/sim"
)

// serves reports whether a pod could serve at a time.
func (t *Tracer) serves(pod *corev1.Pod, at sim.Time) bool {
	if !t.HasLog() {
		p := health.Of(t.Cluster).Replica(pod)
		return p != nil && p.Serves
	}
	return len(t.turns(pod, at))%2 == 1
}

// hasCompleted reports whether a pod has done its work. One that is stopped also succeeds if its containers exit with 0.
func hasCompleted(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
}

// turns returns the times up to another at which a pod began and ceased to serve, in turn.
func (t *Tracer) turns(pod *corev1.Pod, at sim.Time) []sim.Time {
	all := t.serving[pod.UID]
	n, _ := slices.BinarySearch(all, at+1)
	return all[:n]
}

// service returns when a pod last began to serve, and when it then ceased. Both are 0 if that has not happened.
func (t *Tracer) service(pod *corev1.Pod, at sim.Time) (began, ceased sim.Time) {
	switch all := t.turns(pod, at); {
	case len(all) == 0:
		return 0, 0
	case len(all)%2 == 1:
		return all[len(all)-1], 0
	default:
		return all[len(all)-2], all[len(all)-1]
	}
}

// pod says why a pod does not serve.
func (t *Tracer) pod(pod *corev1.Pod, at sim.Time) *trail {
	return t.ask(question{"pod", decision.Of(pod), at}, func() *trail {
		return first(
			func() *trail { return t.onLostNode(pod, at) },
			func() *trail { return t.deleted(pod, at) },
			func() *trail { return t.unwritten(pod, at) },
			func() *trail { return t.obstacle(pod, at) },
			func() *trail { return t.edited(pod, at) },
			func() *trail { return t.slowStart(pod, at) },
		)
	})
}

// deleted says why a pod was deleted. It is nil if it was not.
func (t *Tracer) deleted(pod *corev1.Pod, at sim.Time) *trail {
	name := decision.Of(pod)
	v := t.lastWhere(name, at, (*version).deletes)
	if v == nil {
		return nil
	}
	if old, isPod := v.old.(*corev1.Pod); isPod && api.IsPodTerminal(old) && !hasCompleted(old) {
		return t.pod(old, v.at-1)
	}
	found := t.change(v)
	if found == nil || !slices.ContainsFunc(found.links, func(l link) bool { return l.about == name || l.at == v.at }) {
		found = found.then(link{at: v.at, about: name, text: "was deleted", minor: true})
	}
	return found.lasting(false)
}

// unwritten follows the refusal of a pod's binding or status. It is nil unless that is still refused.
func (t *Tracer) unwritten(pod *corev1.Pod, at sim.Time) *trail {
	name := decision.Of(pod)
	from := at.Add(-time.Minute) // Both are tried again sooner.
	if all := t.history(name, at); len(all) > 0 && pod.Spec.NodeName != "" {
		from = max(from, all[len(all)-1].at)
	}
	isOfComponent := func(d *decision.Recorded) bool { return d.Subresource != "" && d.Subresource != "eviction" }
	return t.explain(t.decided(name, decision.Write, from, at, isOfComponent), func() *trail { return t.occasion(pod, at) })
}

// obstacle follows the decision that has ended a pod's containers or holds them back. It is nil if there is none.
func (t *Tracer) obstacle(pod *corev1.Pod, at sim.Time) *trail {
	name := decision.Of(pod)
	began, _ := t.service(pod, at)
	from := max(began, t.createdAt(name, at))
	ended := t.decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool {
		return acts(d) && d.Reason == pod.Status.Reason
	})
	d := cmp.Or(ended, t.decided(name, decision.Progress, from, at, func(d *decision.Recorded) bool { return stillHolds(d, pod) }))
	if d == nil {
		return nil
	}
	found := t.explainPod(d, pod, at)
	if isBackingOff(pod) {
		found = found.continued(link{at: at, about: name, text: "waits for its next start (CrashLoopBackOff)", minor: true})
	}
	return found
}

// lateClaim follows a claim that the scheduler has missed, and that has come since but is still not bound. It is nil if there is none.
// The scheduler records no further decision while it waits for the claim's volume.
func lateClaim(t *Tracer, d *decision.Recorded) *trail {
	for _, in := range d.Inputs {
		if d.Class != decision.Scheduling || in.Object.Resource != api.PersistentVolumeClaims || t.get(in.Object, d.At) != nil {
			continue
		}
		if claim, exists := t.get(in.Object, t.Now).(*corev1.PersistentVolumeClaim); exists && claim.Status.Phase == corev1.ClaimPending {
			return t.unready(in.Object, t.Now).continued(link{at: t.Now, about: d.About, text: "waits for that claim"})
		}
	}
	return nil
}

// edited follows the change of its own spec for which a pod has ceased to serve. It is nil if there was none.
func (t *Tracer) edited(pod *corev1.Pod, at sim.Time) *trail {
	began, ceased := t.service(pod, at)
	v := t.lastWhere(decision.Of(pod), ceased, t.isEdit)
	if v == nil || v.at < began {
		return nil
	}
	return t.change(v).continued(link{at: ceased, about: v.of, text: "was restarted"})
}

// isEdit reports whether a step has changed the spec of an object.
func (t *Tracer) isEdit(v *version) bool { return v.old != nil && changesSpec(v) && t.stepOf(v) != nil }

// explainPod is explain for a decision about a pod.
func (t *Tracer) explainPod(d *decision.Recorded, pod *corev1.Pod, at sim.Time) *trail {
	found := t.explain(d, func() *trail { return t.occasion(pod, at) })
	if d.Class != decision.Scheduling {
		return found
	}
	node := t.decided(d.About, decision.NewNode, t.createdAt(d.About, at), at, anyEffect)
	if node == nil {
		return found
	}
	if node.Class == decision.Limit {
		limited := t.explain(node, func() *trail { return t.occasion(pod, at) }).clone()
		limited.root = found.clone().root
		return limited
	}
	if cloud := t.explain(node, nil); cloud.known() {
		cloud = cloud.clone()
		cloud.root, cloud.lasts = found.clone().root, true
		return cloud
	}
	return found.continued(link{at: node.At, about: d.About, text: node.Text})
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
func (t *Tracer) occasion(pod *corev1.Pod, at sim.Time) *trail {
	all := t.history(decision.Of(pod), at)
	if _, ceased := t.service(pod, at); ceased != 0 || len(all) == 0 || all[0].old != nil {
		return nil
	}
	return t.change(all[0])
}

// podChange says why a component has changed a pod that exists.
func (t *Tracer) podChange(v *version) *trail {
	old, _ := v.old.(*corev1.Pod)
	pod, _ := v.latest().(*corev1.Pod)
	switch {
	case pod.DeletionTimestamp != nil || v.object == nil:
		return t.pod(pod, v.at)
	case restarts(pod) > restarts(old):
		return t.lastEnd(pod, v.at)
	case hasCompleted(pod), api.IsPodReady(pod), pod.Spec.NodeName != old.Spec.NodeName:
		return t.change(t.history(v.of, v.at)[0].creation())
	}
	return t.pod(pod, v.at)
}

// creation returns the version if it has created its object, and otherwise nil.
func (v *version) creation() *version {
	if v.old != nil {
		return nil
	}
	return v
}

func restarts(pod *corev1.Pod) (n int32) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		n += c.RestartCount
	}
	return n
}

// lastEnd says why a container of a pod has last ended, even if it runs again.
func (t *Tracer) lastEnd(pod *corev1.Pod, at sim.Time) *trail {
	name := decision.Of(pod)
	if d := t.decided(name, decision.Progress, t.createdAt(name, at), at, acts); d != nil {
		return t.explain(d, nil)
	}
	return t.change(t.lastWhere(name, at, t.isEdit))
}

// lingering says why a pod that is being deleted has not gone.
func (t *Tracer) lingering(pod *corev1.Pod, at sim.Time) *trail {
	if lost := t.onLostNode(pod, at); lost != nil {
		return lost
	}
	name := decision.Of(pod)
	deletion := t.lastWhere(name, at, (*version).deletes)
	if deletion != nil && at.Sub(deletion.at) < patience {
		return t.deleted(pod, at)
	}
	if deletion != nil {
		if stalled := t.stalledOn(pod.Spec.NodeName, deletion.at, at); stalled != nil {
			return stalled.then(link{at: at, about: name, text: "was not stopped"})
		}
	}
	d := own(name, at, decision.Refuses, "Terminating", "takes long to stop",
		decision.Field(name, "spec.terminationGracePeriodSeconds"), decision.ContainerField(name, "", "lifecycle.preStop"))
	if len(pod.Finalizers) > 0 && !hasContainer(pod, isRunning) {
		d = own(name, at, decision.Refuses, "Terminating", "waits for its finalizers", decision.Field(name, "metadata.finalizers"))
	}
	return t.explain(d, func() *trail { return t.deleted(pod, at) })
}

func isRunning(c corev1.ContainerStatus) bool { return c.State.Running != nil }

// own makes a decision for what an object's own state shows, and no component has to decide.
func own(o decision.Object, at sim.Time, effect decision.Effect, reason, text string, inputs ...decision.Input) *decision.Recorded {
	d := decision.Decision{About: o, Effect: effect, Reason: reason, Text: text, Inputs: inputs}
	if effect != decision.Delays {
		d.Class = decision.State
	}
	return &decision.Recorded{Decision: d, At: at}
}
