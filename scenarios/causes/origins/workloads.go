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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// workloadQuestions asks why a workload lacks replicas, or has not finished.
type workloadQuestions struct {
	*inquiry
	changes  *changeQuestions
	inputs   *inputQuestions
	objects  *objectQuestions
	pods     *podQuestions
	services *serviceQuestions
	stalls   *stallQuestions
}

// unready says why a workload is not in its desired state. It is nil if it is.
func (q *workloadQuestions) unready(w api.Object, at sim.Time) *trails.Trail {
	workloads, pods := q.Family(w, at)
	broken := q.brokenPod(w, pods, at)
	return trails.First(
		func() *trails.Trail {
			return q.inputs.explain(q.Decided(decision.Of(w), decision.Progress, 0, at, acts), nil)
		},
		func() *trails.Trail { return q.refusedPods(w, workloads, at) },
		func() *trails.Trail {
			if broken == nil || !broken.Lasts {
				return nil
			}
			return q.inOrder(broken, w, at)
		},
		func() *trails.Trail { return q.held(w, at) },
		func() *trails.Trail { return q.inOrder(broken, w, at) },
		func() *trails.Trail { return q.unfinished(w, workloads, pods, at) },
		func() *trails.Trail { return q.shortOfPods(w, workloads, pods, at) },
	)
}

// mostPods is how many pods of a workload are traced.
const mostPods = 12

// brokenPod returns the trail of the pod that explains most. One with a lasting obstacle comes first, and then the oldest source.
func (q *workloadQuestions) brokenPod(w api.Object, pods []*corev1.Pod, at sim.Time) (best *trails.Trail) {
	keepsFailed := api.ResourceOf(w) == api.Jobs
	var broken []*corev1.Pod
	for _, pod := range pods {
		isOver := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed && !keepsFailed
		if q.Exists(pod, at) && pod.DeletionTimestamp == nil && !isOver && !q.Serves(pod, at) {
			broken = append(broken, pod)
		}
	}
	// A Job's pods that have failed are history as long as others work.
	if slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
		return !api.IsPodTerminal(p) && p.DeletionTimestamp == nil && q.Exists(p, at)
	}) {
		broken = slices.DeleteFunc(broken, api.IsPodTerminal)
	}
	slices.SortStableFunc(broken, func(a, b *corev1.Pod) int { return int(stageOf(a) - stageOf(b)) })
	for i, pod := range broken {
		if i >= mostPods/2 && i < len(broken)-mostPods/2 {
			continue
		}
		if found := q.pods.notServing(pod, at); found != nil && (best == nil || trails.ExplainsMore(found, best)) {
			best = found
		}
	}
	return best
}

// inOrder adds that a StatefulSet waits for the pod of a trail, if it does.
func (q *workloadQuestions) inOrder(tr *trails.Trail, w api.Object, at sim.Time) *trails.Trail {
	name := decision.Of(w)
	d := q.Decided(name, decision.Progress, q.LastReady(name, at), at, anyEffect)
	set, isSet := w.(*appsv1.StatefulSet)
	if !isSet || d == nil || d.Effect != decision.Delays || set.Status.Replicas >= *set.Spec.Replicas {
		return tr
	}
	return tr.Continued(trails.Link{At: d.At, About: name, Text: d.Text})
}

// refusedPods follows the refusal of a pod that a workload still lacks. It is nil if there is none.
func (q *workloadQuestions) refusedPods(w api.Object, workloads []api.Object, at sim.Time) *trails.Trail {
	since := q.LastReady(decision.Of(w), at)
	for _, owner := range slices.Backward(workloads) {
		name := decision.Of(owner)
		d := q.Decided(name, decision.Write, since, at, anyEffect)
		if d == nil || !q.Exists(owner, at) || q.hasOvercome(owner, d, at) {
			continue
		}
		return q.inputs.explain(d, func() *trails.Trail {
			i := slices.IndexFunc(q.Decisions.About(name), func(o *decision.Recorded) bool {
				return o.Topic == decision.Write && o.At >= since
			})
			return q.wanted(owner, &past.Version{At: q.Decisions.About(name)[i].At})
		})
	}
	return nil
}

// hasOvercome reports whether a workload no longer needs a write that was refused.
func (q *workloadQuestions) hasOvercome(owner api.Object, d *decision.Recorded, at sim.Time) bool {
	_, pods := q.Family(owner, at)
	active := 0
	for _, pod := range pods {
		if q.CreatedAt(decision.Of(pod), at) > d.At.Add(time.Second) { // Pods of one batch are answered in any order.
			return true
		}
		if q.Exists(pod, at) && api.IsPodActive(pod) {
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
func (q *workloadQuestions) held(w api.Object, at sim.Time) *trails.Trail {
	name := decision.Of(w)
	var from sim.Time
	if spec := q.changes.lastSpec(w, at); spec != nil {
		from = spec.At
	}
	d := q.Decided(name, decision.Progress, from, at, anyEffect)
	if d == nil || d.Effect == decision.Allows || d.Effect == decision.Delays && name.Resource != api.CronJobs || !q.HasLog() {
		return nil
	}
	if d.Effect == decision.Delays {
		missed := q.stalls.stalled(controllerManager, d.At.Add(-time.Minute), d.At)
		return cmp.Or(missed.Continued(trails.Link{At: d.At, About: name, Text: d.Text}), q.inputs.explain(d, nil).Lasting(true))
	}
	if paused, is := w.(*appsv1.Deployment); is && paused.Status.UpdatedReplicas == *paused.Spec.Replicas {
		return nil
	}
	return q.inputs.explain(d, nil)
}

// unfinished says why a Job has not completed, or the last one of a CronJob. It is nil for other workloads.
func (q *workloadQuestions) unfinished(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(w)
	if name.Resource == api.CronJobs {
		for _, job := range slices.Backward(workloads[1:]) {
			if !api.Jobs.IsReady(job) {
				return q.unready(job, at)
			}
		}
		return q.stalls.stalled(controllerManager, at.Add(-time.Minute), at)
	}
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return q.Serves(pod, at) })
	if name.Resource != api.Jobs || api.Jobs.IsReady(w) || i < 0 {
		return nil
	}
	pod := decision.Of(pods[i])
	if d := q.Decided(pod, decision.Progress, q.CreatedAt(pod, at), at, isHarm); d != nil && d.Class != decision.Scheduling {
		return q.inputs.explain(d, nil)
	}
	text, field := q.workOf(pods[i])
	inputs := []decision.Input{decision.ContainerField(pod, "", field)}
	if job := w.(*batchv1.Job); api.Deref(job.Spec.Completions, 1) > api.Deref(job.Spec.Parallelism, 1) {
		inputs = slices.Insert(inputs, 0, decision.Field(name, "spec.parallelism"))
	}
	return q.inputs.explain(own(pod, at, decision.Delays, "Running", text, inputs...), func() *trails.Trail {
		if all := q.History(pod, at); len(all) > 0 {
			return q.changes.why(all[0].Creation())
		}
		return nil
	})
}

// workOf says that a pod still works, and returns the field of its containers that decides for how long.
func (q *workloadQuestions) workOf(pod *corev1.Pod) (text, field string) {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		switch image := q.Cluster.Container(pod, c); {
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
func (q *workloadQuestions) shortOfPods(w api.Object, workloads []api.Object, pods []*corev1.Pod, at sim.Time) *trails.Trail {
	name, serving := decision.Of(w), q.CountServing(pods, at)
	replicas, _ := api.ReplicasOf(w)
	if name.Resource.ReadyWhen == "" || name.Resource.IsReady(w) && serving >= int(replicas.Desired) {
		return nil
	}
	wish := q.changes.why(q.changes.lastSpec(w, at))
	since := q.LastReady(name, at)
	if lost, when := q.LastLoss(pods, at); lost != nil && (!wish.Known() || when > wish.Source.At) && serving < int(replicas.Desired) {
		wish, since = q.pods.notServing(lost, at), when
	}
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil && q.Exists(p, at) })
	d, isDeployment := w.(*appsv1.Deployment)
	switch stalled := q.stalls.stalled(controllerManager, max(since, q.CreatedAt(name, at)), at); {
	case i >= 0 && (!isDeployment || d.Spec.Strategy.RollingUpdate == nil):
		return q.pods.lingering(pods[i], at)
	case stalled != nil && q.HasLog():
		return stalled.Then(trails.Link{At: at, About: name, Text: "was not brought to its desired state"})
	case serving >= int(replicas.Desired) && len(values.LeavesOf(q.trees.Of(w), "", decision.Field(name, "spec.minReadySeconds"))) > 0:
		waits := own(name, at, decision.Refuses, "MinReadySeconds", "waits for its minReadySeconds",
			decision.Field(name, "spec.minReadySeconds"))
		return q.inputs.explain(waits, func() *trails.Trail { return wish })
	}
	for _, o := range slices.Backward(workloads) {
		if found := q.objects.warned(o, at); found != nil {
			return found
		}
	}
	return wish.UnlessOnlyCreation()
}

// wanted says why a controller has wanted a new pod: because of its spec, or to replace one. v is the pod's creation.
func (q *workloadQuestions) wanted(owner api.Object, v *past.Version) *trails.Trail {
	last := q.changes.lastSpec(owner, v.At)
	for _, name := range q.Children(owner) {
		if name.Resource != api.Pods {
			continue
		}
		if end := q.LastWhere(name, v.At-1, endsPod); end != nil && (last == nil || end.At > last.At) {
			last = end
		}
	}
	switch {
	case last == nil:
		return nil
	case api.ResourceOf(owner) == api.DaemonSets && v.At.Sub(last.At) > time.Minute && v.Author != nil:
		return q.changes.why(q.Previous(v)) // A node has come or changed.
	case last.Of.Resource != api.Pods:
		return q.changes.why(last)
	}
	pod := last.Latest().(*corev1.Pod)
	if began, _ := q.LastService(pod, last.At); past.HasCompleted(pod) || began == 0 && !api.IsPodTerminal(pod) {
		// Nothing was lost with that pod, so the new one stands for it.
		return q.changes.why(q.History(last.Of, last.At)[0].Creation())
	}
	return q.pods.notServing(pod, last.At)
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

// dropped says why a workload has just got fewer replicas that serve.
func (q *workloadQuestions) dropped(w api.Object, at sim.Time) *trails.Trail {
	_, pods := q.Family(w, at)
	last, when := q.LastLoss(pods, at)
	if last == nil || at.Sub(when) > past.Aftermath {
		return nil
	}
	found := q.pods.notServing(last, at)
	// A pod that was missing already has made this loss one too many.
	others := slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return p == last })
	earlier := q.brokenPod(w, others, at)
	if earlier.Known() && earlier.Lasts && found.Known() && earlier.Source.Step != found.Source.Step {
		found = found.Clone()
		for i := range found.Links[1:] {
			found.Links[i+1].Minor = true
		}
		for _, l := range found.Links {
			earlier = earlier.Then(l)
		}
		return earlier.Suspecting(found.Suspects...).OnlySeen()
	}
	return found
}

// podsOf says what has become of the pods of a workload, or of those that a budget selects.
func (q *workloadQuestions) podsOf(name decision.Object, at sim.Time) *trails.Trail {
	switch o := q.LastKnown(name, at).(type) {
	case nil:
		return nil
	case *policyv1.PodDisruptionBudget:
		return q.services.behind(o.Namespace, api.Selector(o.Spec.Selector), at)
	default:
		workloads, pods := q.Family(o, at)
		return trails.First(
			func() *trails.Trail { return q.refusedPods(o, workloads, at) },
			func() *trails.Trail { return q.brokenPod(o, pods, at) },
			func() *trails.Trail {
				last, _ := q.LastLoss(pods, at)
				if last == nil {
					return nil
				}
				return q.pods.notServing(last, at)
			},
			func() *trails.Trail { return q.unfinished(o, workloads, pods, at) },
		)
	}
}
