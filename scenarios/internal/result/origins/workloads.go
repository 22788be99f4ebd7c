package origins

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// workload says why a workload is not in its desired state. It is nil if it is.
func (t *Tracer) workload(w api.Object, at sim.Time) *trail {
	workloads, pods := t.family(w, at)
	broken := t.brokenPod(w, pods, at)
	return first(
		func() *trail { return t.explain(t.decided(decision.Of(w), decision.Progress, 0, at, acts), nil) },
		func() *trail { return t.refusedPods(w, workloads, at) },
		func() *trail {
			if broken == nil || !broken.lasts {
				return nil
			}
			return t.inOrder(broken, w, at)
		},
		func() *trail { return t.held(w, at) },
		func() *trail { return t.inOrder(broken, w, at) },
		func() *trail { return t.unfinished(w, workloads, pods, at) },
		func() *trail { return t.shortOfPods(w, workloads, pods, at) },
	)
}

// mostPods is how many pods of a workload are traced.
const mostPods = 12

// brokenPod returns the trail of the pod that explains most. One with a lasting obstacle comes first, and then the oldest source.
func (t *Tracer) brokenPod(w api.Object, pods []*corev1.Pod, at sim.Time) (best *trail) {
	keepsFailed := api.ResourceOf(w) == api.Jobs
	var broken []*corev1.Pod
	for _, pod := range pods {
		isOver := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed && !keepsFailed
		if t.exists(pod, at) && pod.DeletionTimestamp == nil && !isOver && !t.serves(pod, at) {
			broken = append(broken, pod)
		}
	}
	// A Job's pods that have failed are history as long as others work.
	if slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
		return !api.IsPodTerminal(p) && p.DeletionTimestamp == nil && t.exists(p, at)
	}) {
		broken = slices.DeleteFunc(broken, api.IsPodTerminal)
	}
	slices.SortStableFunc(broken, func(a, b *corev1.Pod) int { return int(stageOf(a) - stageOf(b)) })
	for i, pod := range broken {
		if i >= mostPods/2 && i < len(broken)-mostPods/2 {
			continue
		}
		if found := t.pod(pod, at); found != nil && (best == nil || explainsMore(found, best)) {
			best = found
		}
	}
	return best
}

// explainsMore compares the trails of two pods. The result does not depend on their names, and so on the seed.
func explainsMore(a, b *trail) bool {
	if a.lasts != b.lasts {
		return a.lasts
	}
	if a.known() != b.known() {
		return a.known()
	}
	return cmp.Or(cmp.Compare(a.source.at, b.source.at), cmp.Compare(a.root.Reason, b.root.Reason)) < 0
}

// inOrder adds that a StatefulSet waits for the pod of a trail, if it does.
func (t *Tracer) inOrder(tr *trail, w api.Object, at sim.Time) *trail {
	name := decision.Of(w)
	d := t.decided(name, decision.Progress, t.lastReady(name, at), at, anyEffect)
	set, isSet := w.(*appsv1.StatefulSet)
	if !isSet || d == nil || d.Effect != decision.Delays || set.Status.Replicas >= *set.Spec.Replicas {
		return tr
	}
	return tr.continued(link{at: d.At, about: name, text: d.Text})
}

// lastReady returns when an object was last in its desired state, or 0.
func (t *Tracer) lastReady(o decision.Object, at sim.Time) sim.Time {
	all := t.history(o, at)
	for i, v := range slices.Backward(all) {
		if v.object == nil || o.Resource.ReadyWhen == "" || !o.Resource.IsReady(v.object) {
			continue
		}
		if i+1 < len(all) {
			return all[i+1].at - 1
		}
		return at
	}
	return 0
}

// refusedPods follows the refusal of a pod that a workload still lacks. It is nil if there is none.
func (t *Tracer) refusedPods(w api.Object, workloads []api.Object, at sim.Time) *trail {
	since := t.lastReady(decision.Of(w), at)
	for _, owner := range slices.Backward(workloads) {
		name := decision.Of(owner)
		d := t.decided(name, decision.Write, since, at, anyEffect)
		if d == nil || !t.exists(owner, at) || t.hasOvercome(owner, d, at) {
			continue
		}
		return t.explain(d, func() *trail {
			i := slices.IndexFunc(t.Decisions.About(name), func(o *decision.Recorded) bool {
				return o.Topic == decision.Write && o.At >= since
			})
			return t.wanted(owner, &version{at: t.Decisions.About(name)[i].At})
		})
	}
	return nil
}

// hasOvercome reports whether a workload no longer needs a write that was refused.
func (t *Tracer) hasOvercome(owner api.Object, d *decision.Recorded, at sim.Time) bool {
	_, pods := t.family(owner, at)
	active := 0
	for _, pod := range pods {
		if t.createdAt(decision.Of(pod), at) > d.At.Add(time.Second) { // Pods of one batch are answered in any order.
			return true
		}
		if t.exists(pod, at) && api.IsPodActive(pod) {
			active++
		}
	}
	if replicas, has := api.ReplicasOf(owner); has && d.Reason == "FailedCreate" {
		return active >= int(replicas.Desired)
	}
	r := api.ResourceOf(owner)
	return r.ReadyWhen != "" && r.IsReady(owner)
}

// held follows the decision by which a workload's own controller holds it back. It is nil if there is none.
func (t *Tracer) held(w api.Object, at sim.Time) *trail {
	name := decision.Of(w)
	var from sim.Time
	if spec := t.lastSpec(w, at); spec != nil {
		from = spec.at
	}
	d := t.decided(name, decision.Progress, from, at, anyEffect)
	if d == nil || d.Effect == decision.Allows || d.Effect == decision.Delays && name.Resource != api.CronJobs || !t.HasLog() {
		return nil
	}
	if d.Effect == decision.Delays {
		missed := t.stalled(controllerManager, d.At.Add(-time.Minute), d.At)
		return cmp.Or(missed.continued(link{at: d.At, about: name, text: d.Text}), t.explain(d, nil).lasting(true))
	}
	if paused, is := w.(*appsv1.Deployment); is && paused.Status.UpdatedReplicas == *paused.Spec.Replicas {
		return nil
	}
	return t.explain(d, nil)
}

// unfinished says why a Job has not completed, or the last one of a CronJob. It is nil for other workloads.
func (t *Tracer) unfinished(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *trail {
	name := decision.Of(w)
	if name.Resource == api.CronJobs {
		for _, job := range slices.Backward(workloads[1:]) {
			if !api.Jobs.IsReady(job) {
				return t.workload(job, at)
			}
		}
		return t.stalled(controllerManager, at.Add(-time.Minute), at)
	}
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return t.serves(pod, at) })
	if name.Resource != api.Jobs || api.Jobs.IsReady(w) || i < 0 {
		return nil
	}
	pod := decision.Of(pods[i])
	if d := t.decided(pod, decision.Progress, t.createdAt(pod, at), at, isHarm); d != nil && d.Class != decision.Scheduling {
		return t.explain(d, nil)
	}
	text, field := t.workOf(pods[i])
	inputs := []decision.Input{decision.ContainerField(pod, "", field)}
	if job := w.(*batchv1.Job); api.Deref(job.Spec.Completions, 1) > api.Deref(job.Spec.Parallelism, 1) {
		inputs = slices.Insert(inputs, 0, decision.Field(name, "spec.parallelism"))
	}
	return t.explain(own(pod, at, decision.Delays, "Running", text, inputs...), func() *trail {
		if all := t.history(pod, at); len(all) > 0 {
			return t.change(all[0].creation())
		}
		return nil
	})
}

// workOf says that a pod still works, and returns the field of its containers that decides for how long.
func (t *Tracer) workOf(pod *corev1.Pod) (text, field string) {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		switch image := t.Cluster.Container(pod, c); {
		case image.ByCommand && image.RunFor < 0:
			return "had not finished, since its container " + c.Name + " runs until it is stopped", "command"
		case image.ByCommand:
			return fmt.Sprintf("had not finished, since its container %s sleeps for %v", c.Name, image.RunFor.Truncate(time.Second)),
				"command"
		}
	}
	return "had not finished its work", "image"
}

// shortOfPods says why a workload none of whose pods is in trouble is not ready. It is nil if it is ready.
func (t *Tracer) shortOfPods(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *trail {
	name, serving := decision.Of(w), t.countServing(pods, at)
	replicas, _ := api.ReplicasOf(w)
	if name.Resource.ReadyWhen == "" || name.Resource.IsReady(w) && serving >= int(replicas.Desired) {
		return nil
	}
	wish := t.change(t.lastSpec(w, at))
	since := t.lastReady(name, at)
	if lost, when := t.lastLoss(pods, at); lost != nil && (!wish.known() || when > wish.source.at) && serving < int(replicas.Desired) {
		wish, since = t.pod(lost, at), when
	}
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil && t.exists(p, at) })
	d, isDeployment := w.(*appsv1.Deployment)
	switch stalled := t.stalled(controllerManager, max(since, t.createdAt(name, at)), at); {
	case i >= 0 && (!isDeployment || d.Spec.Strategy.RollingUpdate == nil):
		return t.lingering(pods[i], at)
	case stalled != nil && t.HasLog():
		return stalled.then(link{at: at, about: name, text: "was not brought to its desired state"})
	case serving >= int(replicas.Desired) && len(leavesOf(t.treeOf(w), "", decision.Field(name, "spec.minReadySeconds"))) > 0:
		waits := own(name, at, decision.Refuses, "MinReadySeconds", "waits for its minReadySeconds",
			decision.Field(name, "spec.minReadySeconds"))
		return t.explain(waits, func() *trail { return wish })
	}
	for _, o := range slices.Backward(workloads) {
		if found := t.warned(o, at); found != nil {
			return found
		}
	}
	return wish.unlessOnlyCreation()
}

func (t *Tracer) countServing(pods []*corev1.Pod, at sim.Time) (n int) {
	for _, pod := range pods {
		if t.serves(pod, at) {
			n++
		}
	}
	return n
}

// lastLoss returns the pod that has last ceased to serve and has not begun again, or nil. A pod that the API only now shows as unready
// counts from now.
func (t *Tracer) lastLoss(pods []*corev1.Pod, at sim.Time) (last *corev1.Pod, when sim.Time) {
	for _, pod := range pods {
		_, ceased := t.service(pod, at)
		if ceased == 0 || hasCompleted(pod) {
			continue
		}
		if v := t.lastWhere(decision.Of(pod), at, losesReadiness); v != nil && pod.DeletionTimestamp == nil {
			ceased = max(ceased, v.at)
		}
		if ceased > when {
			last, when = pod, ceased
		}
	}
	return last, when
}

func losesReadiness(v *version) bool {
	old, existed := v.old.(*corev1.Pod)
	pod, exists := v.object.(*corev1.Pod)
	return existed && exists && api.IsPodReady(old) && !api.IsPodReady(pod)
}

// wanted says why a controller has wanted a new pod: because of its spec, or to replace one. v is the pod's creation.
func (t *Tracer) wanted(owner api.Object, v *version) *trail {
	last := t.lastSpec(owner, v.at)
	for _, name := range t.children(owner) {
		if name.Resource != api.Pods {
			continue
		}
		if end := t.lastWhere(name, v.at-1, endsPod); end != nil && (last == nil || end.at > last.at) {
			last = end
		}
	}
	switch {
	case last == nil:
		return nil
	case api.ResourceOf(owner) == api.DaemonSets && v.at.Sub(last.at) > time.Minute && v.author != nil:
		return t.change(t.previous(v)) // A node has come or changed.
	case last.of.Resource != api.Pods:
		return t.change(last)
	}
	pod := last.latest().(*corev1.Pod)
	if began, _ := t.service(pod, last.at); hasCompleted(pod) || began == 0 && !api.IsPodTerminal(pod) {
		// Nothing was lost with that pod, so the new one stands for it.
		return t.change(t.history(last.of, last.at)[0].creation())
	}
	return t.pod(pod, last.at)
}

// endsPod reports whether a version makes a pod's controller stop counting it.
func endsPod(v *version) bool {
	old, existed := v.old.(*corev1.Pod)
	if !existed || !api.IsPodActive(old) {
		return false
	}
	pod, exists := v.object.(*corev1.Pod)
	return !exists || !api.IsPodActive(pod)
}

// dropped says why a workload has just got fewer replicas that serve.
func (t *Tracer) dropped(w api.Object, at sim.Time) *trail {
	_, pods := t.family(w, at)
	last, when := t.lastLoss(pods, at)
	if last == nil || at.Sub(when) > aftermath {
		return nil
	}
	found := t.pod(last, at)
	// A pod that was missing already has made this loss one too many.
	others := slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return p == last })
	earlier := t.brokenPod(w, others, at)
	if earlier.known() && earlier.lasts && found.known() && earlier.source.step != found.source.step {
		found = found.clone()
		for i := range found.links[1:] {
			found.links[i+1].minor = true
		}
		for _, l := range found.links {
			earlier = earlier.then(l)
		}
		return earlier.suspecting(found.suspects...).onlySeen()
	}
	return found
}

// podsOf says what has become of the pods of a workload, or of those that a budget selects.
func (t *Tracer) podsOf(name decision.Object, at sim.Time) *trail {
	switch o := t.lastKnown(name, at).(type) {
	case nil:
		return nil
	case *policyv1.PodDisruptionBudget:
		return t.behind(o.Namespace, api.Selector(o.Spec.Selector), at)
	default:
		workloads, pods := t.family(o, at)
		return first(
			func() *trail { return t.refusedPods(o, workloads, at) },
			func() *trail { return t.brokenPod(o, pods, at) },
			func() *trail {
				last, _ := t.lastLoss(pods, at)
				if last == nil {
					return nil
				}
				return t.pod(last, at)
			},
			func() *trail { return t.unfinished(o, workloads, pods, at) },
		)
	}
}
