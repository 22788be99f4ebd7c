package convergence

import (
	"cmp"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/tainteviction"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
)

// This file says which objects lag, and so keep a [Timeline] from converging. That differs from [Tracker.Desired], for which a run waits,
// in two ways. Work that runs has converged, although the run waits for its end. And an object lags as soon as it is certain to
// change, even if no controller has written that yet.

// lags reports whether an object that exists is not in its desired state. desired is the result of Desired.
func (t *Tracker) lags(k objectKey, o api.Object, desired bool) bool {
	if uid := o.GetUID(); t.turnover[uid] != nil || o.GetDeletionTimestamp() != nil && t.expiring[uid] {
		return false
	}
	switch o := o.(type) {
	case *batchv1.Job:
		return !desired && !t.hasAllPods(o)
	case *corev1.Pod:
		if isMirror(o) && !t.booted[k.key] {
			return false
		}
		if api.IsPodTerminal(o) { // The removal of a pod that had finished before is no change of the cluster's work.
			wasStopped := t.Whole().lagging[k] || api.Deref(o.DeletionGracePeriodSeconds, 0) > 0
			return !desired && wasStopped && (o.Spec.NodeName == "" || t.up(o.Spec.NodeName))
		}
		return !desired && !isFinishing(o) || t.awaitsEviction(o)
	}
	return !desired
}

func isMirror(pod *corev1.Pod) bool { return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" }

// followMirrors notes the static pods that have been ready. Their first start belongs to the boot, but may show after the steps have begun.
func (t *Tracker) followMirrors(change *cluster.Change) {
	if old, _ := change.Old.(*corev1.Pod); old != nil && isMirror(old) && api.IsPodReady(old) {
		t.booted[change.Key] = true
	}
}

// hasAllPods reports whether a Job has finished, or has all the pods that it wants now. It counts the pods, because the status can be
// out of date.
func (t *Tracker) hasAllPods(job *batchv1.Job) bool {
	s := &job.Status
	if s.CompletionTime != nil || slices.ContainsFunc(s.Conditions, isSuccess) {
		return true
	}
	if health.IsPutAside(job) {
		return job.DeletionTimestamp == nil && health.JobFailure(job) == nil && t.dependents[job.UID] == 0
	}
	succeeded, wanted := max(t.succeeded[job.UID], succeededOf(job)), api.Deref(job.Spec.Parallelism, 1)
	if job.Spec.Completions != nil {
		wanted = min(wanted, *job.Spec.Completions-succeeded)
	} else if succeeded > 0 {
		wanted = 0
	}
	return job.DeletionTimestamp == nil && health.JobFailure(job) == nil && t.dependents[job.UID] >= int(wanted)
}

// succeededOf returns how many pods have succeeded, as far as the Job's controller has written that.
func succeededOf(job *batchv1.Job) int32 {
	if uncounted := job.Status.UncountedTerminatedPods; uncounted != nil {
		return job.Status.Succeeded + int32(len(uncounted.Succeeded))
	}
	return job.Status.Succeeded
}

// followJobOf looks at a Job again after it has gained or lost a pod.
func (t *Tracker) followJobOf(change *cluster.Change) {
	job, isJob := health.ControllerOf(t.cluster.Store(), cmp.Or(change.Old, change.New)).(*batchv1.Job)
	if !isJob {
		return
	}
	if pod, _ := change.New.(*corev1.Pod); pod != nil && pod.Status.Phase == corev1.PodSucceeded {
		t.succeeded[job.UID] = max(t.succeeded[job.UID], succeededOf(job)) + 1
	}
	k := objectKey{api.Jobs, api.KeyOf(job)}
	t.setLagging(k, job, t.lags(k, job, !t.isUnsettled(k)), false)
}

func isSuccess(c batchv1.JobCondition) bool {
	return c.Type == batchv1.JobSuccessCriteriaMet && c.Status == corev1.ConditionTrue
}

// isFinishing reports whether a pod that is meant to end is not ready only because some of its containers have succeeded.
func isFinishing(pod *corev1.Pod) bool {
	succeeded := func(c corev1.ContainerStatus) bool {
		return c.State.Terminated != nil && c.State.Terminated.ExitCode == 0
	}
	all := pod.Status.ContainerStatuses
	return pod.Spec.RestartPolicy != corev1.RestartPolicyAlways && pod.DeletionTimestamp == nil && slices.ContainsFunc(all, succeeded) &&
		!slices.ContainsFunc(all, func(c corev1.ContainerStatus) bool { return !c.Ready && !succeeded(c) })
}

// evicts reports whether a taint evicts pods from a node that is ready.
func evicts(taint corev1.Taint) bool {
	return taint.Effect == corev1.TaintEffectNoExecute && taint.Key != corev1.TaintNodeNotReady && taint.Key != corev1.TaintNodeUnreachable
}

// awaitsEviction reports whether a pod has to leave its node because of a taint.
func (t *Tracker) awaitsEviction(pod *corev1.Pod) bool {
	if len(t.evicting) == 0 || t.evicting[pod.Spec.NodeName] == nil || pod.DeletionTimestamp != nil {
		return false
	}
	_, leaves := tainteviction.LeavesAfter(t.evicting[pod.Spec.NodeName], pod)
	return leaves
}

// followTaints looks at the pods of a node again if its evicting taints have changed. node is nil if it was removed.
func (t *Tracker) followTaints(name string, node *corev1.Node) {
	var taints, before []corev1.Taint
	if node != nil && slices.ContainsFunc(node.Spec.Taints, evicts) {
		taints = slices.DeleteFunc(slices.Clone(node.Spec.Taints), func(taint corev1.Taint) bool { return !evicts(taint) })
	}
	if old := t.evicting[name]; old != nil {
		before = old.Spec.Taints
	}
	if slices.Equal(taints, before) {
		return
	}
	if delete(t.evicting, name); taints != nil {
		t.evicting[name] = &corev1.Node{Spec: corev1.NodeSpec{Taints: taints}}
	}
	for _, p := range t.health.ReplicasOn(name) {
		k := objectKey{api.Pods, api.KeyOf(p.Pod)}
		t.setLagging(k, p.Pod, t.lags(k, p.Pod, !t.isUnsettled(k)), false)
	}
}

// followReplicas lets a workload lag while it misses a replica, which the API may show only later. A DaemonSet keeps its pods on
// machines that are down.
func (t *Tracker) followReplicas(w *health.Workload, _ *health.Replica) {
	if w.Resource == nil || w.Resource == api.DaemonSets {
		return
	}
	t.setLagging(objectKey{w.Resource, "replicas of " + api.Key(w.Ref.Namespace, w.Ref.Name)}, w.Object, w.Missing() > 0, false)
	t.advanceTimelines()
}

// followOwners lets a removed object lag until the garbage collector has deleted its pods and the controllers between.
func (t *Tracker) followOwners(change *cluster.Change) {
	if change.Resource == api.Pods || change.Resource.HasPodTemplate() {
		t.followDependent(change)
	}
	if change.New != nil || change.Resource == api.Events {
		return
	}
	uid := change.Old.GetUID()
	if t.dependents[uid] > 0 && !t.expiring[uid] && t.turnover[uid] == nil {
		t.setLagging(objectKey{key: string(uid)}, change.Old, true, false)
	}
	if !change.Resource.HasPodTemplate() { // A controller that is behind may still create pods for a workload that is gone.
		delete(t.expiring, uid)
	}
	delete(t.succeeded, uid)
}

func (t *Tracker) followDependent(change *cluster.Change) {
	old, owner := liveDependentOf(change.Old), liveDependentOf(change.New)
	if change.Old == nil && t.HasLifetime != nil && (t.expiring[owner] || t.HasLifetime(change.New)) {
		t.expiring[change.New.GetUID()] = true
	}
	if old == owner {
		return
	}
	if owner != "" {
		t.dependents[owner]++
	}
	if t.dependents[old] > 1 {
		t.dependents[old]--
	} else if old != "" {
		delete(t.dependents, old)
		t.setLagging(objectKey{key: string(old)}, nil, false, false)
	}
	if change.Resource == api.Pods {
		t.followJobOf(change)
	}
}

// countDependents counts the pods and workloads that the cluster begins with.
func (t *Tracker) countDependents() {
	for _, r := range api.Resources() {
		if r != api.Pods && !r.HasPodTemplate() {
			continue
		}
		for _, o := range t.cluster.Store().List(r, "", nil) {
			if owner := liveDependentOf(o); owner != "" {
				t.dependents[owner]++
			}
		}
	}
}

// liveDependentOf returns the controller of an object that has not ended and is not being deleted, or "".
func liveDependentOf(o api.Object) types.UID {
	if pod, isPod := o.(*corev1.Pod); o == nil || o.GetDeletionTimestamp() != nil || isPod && api.IsPodTerminal(pod) {
		return ""
	}
	if ref := api.ControllerOf(api.Meta(o)); ref != nil {
		return ref.UID
	}
	return ""
}

// isLoss reports whether it is a loss of readiness if an object begins to lag. That of a pod that is new or deleted is not.
func isLoss(o api.Object, isNew bool) bool {
	switch o.(type) {
	case *corev1.Node:
		return true
	case *corev1.Pod:
		return !isNew && o.GetDeletionTimestamp() == nil
	}
	return false
}

func (t *Tracker) setLagging(k objectKey, o api.Object, lags, isLoss bool) {
	for _, l := range t.timelines {
		l.set(k, o, lags, isLoss)
	}
}

func (t *Tracker) advanceTimelines() {
	for _, l := range t.timelines {
		l.advance()
	}
}
