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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// whyWorkloadUnready says why a workload is not in its desired state. It is nil if it is.
func (t *Tracer) whyWorkloadUnready(w api.Object, at sim.Time) *chain {
	workloads, pods := t.Family(w, at)
	broken := t.whyPodsBroken(w, pods, at)
	return firstOf(
		func() *chain {
			return t.explain(t.Decided(decision.Of(w), decision.Progress, 0, at, acts), nil)
		},
		func() *chain { return t.whyPodsRefused(w, workloads, at) },
		func() *chain {
			if broken == nil || !broken.Lasts {
				return nil
			}
			return t.withOrderedStart(broken, w, at)
		},
		func() *chain { return t.whyHeldBack(w, at) },
		func() *chain { return t.withOrderedStart(broken, w, at) },
		func() *chain { return t.whyJobUnfinished(w, workloads, pods, at) },
		func() *chain { return t.whyShortOfPods(w, workloads, pods, at) },
	)
}

// maxPods is how many pods of a workload are traced.
const maxPods = 12

// whyPodsBroken returns the chain of the pod that explains most. One with a lasting obstacle comes first, and then the oldest source.
func (t *Tracer) whyPodsBroken(w api.Object, pods []*corev1.Pod, at sim.Time) (best *chain) {
	keepsFailed := api.ResourceOf(w) == api.Jobs
	var broken []*corev1.Pod
	for _, pod := range pods {
		isOver := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed && !keepsFailed
		if t.Exists(pod, at) && pod.DeletionTimestamp == nil && !isOver && !t.Serves(pod, at) {
			broken = append(broken, pod)
		}
	}
	// A Job's pods that have failed are history as long as others work.
	if slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
		return !api.IsPodTerminal(p) && p.DeletionTimestamp == nil && t.Exists(p, at)
	}) {
		broken = slices.DeleteFunc(broken, api.IsPodTerminal)
	}
	slices.SortStableFunc(broken, func(a, b *corev1.Pod) int { return int(stageOf(a) - stageOf(b)) })
	for i, pod := range broken {
		if i >= maxPods/2 && i < len(broken)-maxPods/2 {
			continue
		}
		if found := t.whyNotServing(pod, at); found != nil && (best == nil || explainsMore(found, best)) {
			best = found
		}
	}
	return best
}

// withOrderedStart adds that a StatefulSet waits for the pod of a chain, if it does.
func (t *Tracer) withOrderedStart(c *chain, w api.Object, at sim.Time) *chain {
	name := decision.Of(w)
	d := t.Decided(name, decision.Progress, t.LastReady(name, at), at, anyEffect)
	set, isSet := w.(*appsv1.StatefulSet)
	if !isSet || d == nil || d.Effect != decision.Delays || set.Status.Replicas >= *set.Spec.Replicas {
		return c
	}
	return c.thenIfAny(link{At: d.At, About: name, Text: d.Text})
}

// whyPodsRefused follows the refusal of a pod that a workload still lacks. It is nil if there is none.
func (t *Tracer) whyPodsRefused(w api.Object, workloads []api.Object, at sim.Time) *chain {
	since := t.LastReady(decision.Of(w), at)
	for _, owner := range slices.Backward(workloads) {
		name := decision.Of(owner)
		d := t.Decided(name, decision.Write, since, at, anyEffect)
		if d == nil || !t.Exists(owner, at) || t.hasOvercome(owner, d, at) {
			continue
		}
		return t.explain(d, func() *chain {
			i := slices.IndexFunc(t.Decisions.About(name), func(o *decision.Recorded) bool {
				return o.Topic == decision.Write && o.At >= since
			})
			return t.whyPodWanted(owner, &past.Version{At: t.Decisions.About(name)[i].At})
		})
	}
	return nil
}

// hasOvercome reports whether a workload no longer needs a write that was refused.
func (t *Tracer) hasOvercome(owner api.Object, d *decision.Recorded, at sim.Time) bool {
	_, pods := t.Family(owner, at)
	active := 0
	for _, pod := range pods {
		if t.CreatedAt(decision.Of(pod), at) > d.At.Add(time.Second) { // Pods of one batch are answered in any order.
			return true
		}
		if t.Exists(pod, at) && api.IsPodActive(pod) {
			active++
		}
	}
	if replicas, has := api.ReplicasOf(owner); has && d.Reason == "FailedCreate" {
		return active >= int(replicas.Desired)
	}
	r := api.ResourceOf(owner)
	return r.ReadyWhen != "" && r.IsReady(owner)
}

// whyHeldBack follows the decision by which a workload's own controller holds it back. It is nil if there is none.
func (t *Tracer) whyHeldBack(w api.Object, at sim.Time) *chain {
	name := decision.Of(w)
	var from sim.Time
	if spec := t.lastSpec(w, at); spec != nil {
		from = spec.At
	}
	d := t.Decided(name, decision.Progress, from, at, anyEffect)
	if d == nil || d.Effect == decision.Allows || d.Effect == decision.Delays && name.Resource != api.CronJobs || !t.HasLog() {
		return nil
	}
	if d.Effect == decision.Delays {
		missed := t.whyStalled(controllerManager, d.At.Add(-time.Minute), d.At)
		return cmp.Or(missed.thenIfAny(link{At: d.At, About: name, Text: d.Text}), t.explain(d, nil).withLasts(true))
	}
	if paused, is := w.(*appsv1.Deployment); is && paused.Status.UpdatedReplicas == *paused.Spec.Replicas {
		return nil
	}
	return t.explain(d, nil)
}

// whyJobUnfinished says why a Job has not completed, or the last one of a CronJob. It is nil for other workloads.
func (t *Tracer) whyJobUnfinished(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *chain {
	name := decision.Of(w)
	if name.Resource == api.CronJobs {
		for _, job := range slices.Backward(workloads[1:]) {
			if !api.Jobs.IsReady(job) {
				return t.whyWorkloadUnready(job, at)
			}
		}
		return t.whyStalled(controllerManager, at.Add(-time.Minute), at)
	}
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return t.Serves(pod, at) })
	if name.Resource != api.Jobs || api.Jobs.IsReady(w) || i < 0 {
		return nil
	}
	pod := decision.Of(pods[i])
	if d := t.Decided(pod, decision.Progress, t.CreatedAt(pod, at), at, isObstacle); d != nil && d.Class != decision.Scheduling {
		return t.explain(d, nil)
	}
	text, field := t.workOf(pods[i])
	inputs := []decision.Input{decision.ContainerField(pod, "", field)}
	if job := w.(*batchv1.Job); api.Deref(job.Spec.Completions, 1) > api.Deref(job.Spec.Parallelism, 1) {
		inputs = slices.Insert(inputs, 0, decision.Field(name, "spec.parallelism"))
	}
	works := inferred(pod, at, decision.Delays, "Running", text, inputs...)
	return t.explain(works, func() *chain { return t.whyCreated(pod, at) })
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

// whyShortOfPods says why a workload none of whose pods is in trouble is not ready. It is nil if it is ready.
func (t *Tracer) whyShortOfPods(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *chain {
	name, serving := decision.Of(w), t.CountServing(pods, at)
	replicas, _ := api.ReplicasOf(w)
	if name.Resource.ReadyWhen == "" || name.Resource.IsReady(w) && serving >= int(replicas.Desired) {
		return nil
	}
	wish := t.whyWritten(t.lastSpec(w, at))
	since := t.LastReady(name, at)
	if lost, when := t.LastLoss(pods, at); lost != nil && (!wish.hasSource() || when > wish.Source.At) && serving < int(replicas.Desired) {
		wish, since = t.whyNotServing(lost, at), when
	}
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil && t.Exists(p, at) })
	d, isDeployment := w.(*appsv1.Deployment)
	switch stalled := t.whyStalled(controllerManager, max(since, t.CreatedAt(name, at)), at); {
	case i >= 0 && (!isDeployment || d.Spec.Strategy.RollingUpdate == nil):
		return t.whyStillTerminating(pods[i], at)
	case stalled != nil && t.HasLog():
		return stalled.then(link{At: at, About: name, Text: "was not brought to its desired state"})
	case serving >= int(replicas.Desired) && len(values.LeavesOf(t.trees.Of(w), "", decision.Field(name, "spec.minReadySeconds"))) > 0:
		waits := inferred(name, at, decision.Refuses, "MinReadySeconds", "waits for its minReadySeconds",
			decision.Field(name, "spec.minReadySeconds"))
		return t.explain(waits, func() *chain { return wish })
	}
	for _, o := range slices.Backward(workloads) {
		if found := t.fromFinding(o, at); found != nil {
			return found
		}
	}
	return wish.unlessOnlyCreation()
}

// whyPodWanted says why a controller has wanted a new pod: because of its spec, or to replace one. v is the pod's creation.
func (t *Tracer) whyPodWanted(owner api.Object, v *past.Version) *chain {
	last := t.lastSpec(owner, v.At)
	for _, name := range t.Children(owner) {
		if name.Resource != api.Pods {
			continue
		}
		if end := t.LastWhere(name, v.At-1, endsPod); end != nil && (last == nil || end.At > last.At) {
			last = end
		}
	}
	switch {
	case last == nil:
		return nil
	case api.ResourceOf(owner) == api.DaemonSets && v.At.Sub(last.At) > time.Minute && v.Author != nil:
		return t.whyWritten(t.Previous(v)) // A node has come or changed.
	case last.Of.Resource != api.Pods:
		return t.whyWritten(last)
	}
	pod := last.Latest().(*corev1.Pod)
	if began, _ := t.LastService(pod, last.At); past.HasCompleted(pod) || began == 0 && !api.IsPodTerminal(pod) {
		// Nothing was lost with that pod, so the new one stands for it.
		return t.whyCreated(last.Of, last.At)
	}
	return t.whyNotServing(pod, last.At)
}

// endsPod reports whether a version makes a pod's controller stop counting it.
func endsPod(v *past.Version) bool {
	old, existed := v.Old.(*corev1.Pod)
	if !existed || !api.IsPodActive(old) {
		return false
	}
	pod, exists := v.Object.(*corev1.Pod)
	return !exists || !api.IsPodActive(pod)
}

// whyReplicaLost says why a workload has just got fewer replicas that serve.
func (t *Tracer) whyReplicaLost(w api.Object, at sim.Time) *chain {
	_, pods := t.Family(w, at)
	last, when := t.LastLoss(pods, at)
	if last == nil || at.Sub(when) > past.Aftermath {
		return nil
	}
	found := t.whyNotServing(last, at)
	// A pod that was missing already has made this loss one too many.
	others := slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return p == last })
	earlier := t.whyPodsBroken(w, others, at)
	if earlier.hasSource() && earlier.Lasts && found.hasSource() && earlier.Source.Step != found.Source.Step {
		found = found.clone()
		for i := range found.Links[1:] {
			found.Links[i+1].Minor = true
		}
		for _, l := range found.Links {
			earlier = earlier.then(l)
		}
		return earlier.withSuspects(found.Suspects...).withoutRefusal()
	}
	return found
}

// whyPodsMissing says what has become of the pods of a workload, or of those that a budget selects.
func (t *Tracer) whyPodsMissing(name decision.Object, at sim.Time) *chain {
	switch o := t.LastKnown(name, at).(type) {
	case nil:
		return nil
	case *policyv1.PodDisruptionBudget:
		return t.whyFewerServe(o.Namespace, api.Selector(o.Spec.Selector), at)
	default:
		workloads, pods := t.Family(o, at)
		return firstOf(
			func() *chain { return t.whyPodsRefused(o, workloads, at) },
			func() *chain { return t.whyPodsBroken(o, pods, at) },
			func() *chain {
				last, _ := t.LastLoss(pods, at)
				if last == nil {
					return nil
				}
				return t.whyNotServing(last, at)
			},
			func() *chain { return t.whyJobUnfinished(o, workloads, pods, at) },
		)
	}
}
