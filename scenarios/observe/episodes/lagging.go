package episodes

import (
	"cmp"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/tainteviction"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// This file says which objects lag, and so keep an episode open. That differs from [State], for which a run waits, in two ways. Work that
// runs has converged, although the run waits for its end. And an object lags as soon as it is certain to change, even if no controller
// has written that yet.

// dependents is what a recorder knows of the pods that workloads and nodes have.
type dependents struct {
	// live counts the pods and workloads of each controller that have not ended and are not being deleted.
	live map[types.UID]int
	// succeeded counts the pods of each Job that have succeeded, without waiting for its controller.
	succeeded map[types.UID]int32
	// expiring has the objects with a lifetime, and what they control.
	expiring map[types.UID]bool
	// booted has the keys of the mirror pods that have been ready.
	booted map[string]bool
	// evicting has the nodes with taints that evict pods, by name. The values have only these taints.
	evicting map[string]*corev1.Node
}

// lags reports whether an object that exists is not in its desired state. desired is what State says.
func (r *Recorder) lags(k lagKey, o api.Object, desired bool) bool {
	if uid := o.GetUID(); r.state.IsOfCronJob(uid) || o.GetDeletionTimestamp() != nil && r.expiring[uid] {
		return false
	}
	switch o := o.(type) {
	case *batchv1.Job:
		return !desired && !r.hasAllPods(o)
	case *corev1.Pod:
		if isMirror(o) && !r.booted[k.key] {
			return false
		}
		if api.IsPodTerminal(o) { // The removal of a pod that had finished before is no change of the cluster's work.
			wasStopped := r.lagging[k].of != nil || api.Deref(o.DeletionGracePeriodSeconds, 0) > 0
			return !desired && wasStopped && (o.Spec.NodeName == "" || r.up(o.Spec.NodeName))
		}
		return !desired && !isFinishing(o) || r.awaitsEviction(o)
	}
	return !desired
}

func isMirror(pod *corev1.Pod) bool { return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" }

// followMirrors notes the static pods that have been ready. Their first start belongs to the boot, but may show after the steps have begun.
func (r *Recorder) followMirrors(change *cluster.Change) {
	if old, _ := change.Old.(*corev1.Pod); old != nil && isMirror(old) && api.IsPodReady(old) {
		r.booted[change.Key] = true
	}
}

// hasAllPods reports whether a Job has finished, or has all the pods that it wants now. It counts the pods, because the status can be
// out of date.
func (r *Recorder) hasAllPods(job *batchv1.Job) bool {
	s := &job.Status
	if s.CompletionTime != nil || slices.ContainsFunc(s.Conditions, isSuccess) {
		return true
	}
	if health.IsPutAside(job) {
		return job.DeletionTimestamp == nil && health.JobFailure(job) == nil && r.live[job.UID] == 0
	}
	succeeded, wanted := max(r.succeeded[job.UID], succeededOf(job)), api.Deref(job.Spec.Parallelism, 1)
	if job.Spec.Completions != nil {
		wanted = min(wanted, *job.Spec.Completions-succeeded)
	} else if succeeded > 0 {
		wanted = 0
	}
	return job.DeletionTimestamp == nil && health.JobFailure(job) == nil && r.live[job.UID] >= int(wanted)
}

// unfinishedJobs returns the Jobs that need more pods than they have had.
func (r *Recorder) unfinishedJobs() map[reports.Ref]bool {
	all := map[reports.Ref]bool{}
	for _, job := range api.Items[*batchv1.Job](r.cluster.Store().List(api.Jobs, "", nil)) {
		live, left := int32(r.live[job.UID]), api.Deref(job.Spec.Completions, 0)-max(r.succeeded[job.UID], succeededOf(job))
		all[refs.Of(job)] = live > 0 && left > live
	}
	return all
}

// succeededOf returns how many pods have succeeded, as far as the Job's controller has written that.
func succeededOf(job *batchv1.Job) int32 {
	if uncounted := job.Status.UncountedTerminatedPods; uncounted != nil {
		return job.Status.Succeeded + int32(len(uncounted.Succeeded))
	}
	return job.Status.Succeeded
}

// followJobOf looks at a Job again after it has gained or lost a pod.
func (r *Recorder) followJobOf(change *cluster.Change) {
	job, isJob := health.ControllerOf(r.cluster.Store(), cmp.Or(change.Old, change.New)).(*batchv1.Job)
	if !isJob {
		return
	}
	if pod, _ := change.New.(*corev1.Pod); pod != nil && pod.Status.Phase == corev1.PodSucceeded {
		r.succeeded[job.UID] = max(r.succeeded[job.UID], succeededOf(job)) + 1
	}
	k := lagKey{api.Jobs, api.KeyOf(job)}
	r.set(k, job, r.lags(k, job, r.state.IsDesired(k.resource, k.key)))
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
func (r *Recorder) awaitsEviction(pod *corev1.Pod) bool {
	if len(r.evicting) == 0 || r.evicting[pod.Spec.NodeName] == nil || pod.DeletionTimestamp != nil {
		return false
	}
	_, leaves := tainteviction.LeavesAfter(r.evicting[pod.Spec.NodeName], pod)
	return leaves
}

// followTaints looks at the pods of a node again if its evicting taints have changed. node is nil if it was removed.
func (r *Recorder) followTaints(name string, node *corev1.Node) {
	var taints, before []corev1.Taint
	if node != nil && slices.ContainsFunc(node.Spec.Taints, evicts) {
		taints = slices.DeleteFunc(slices.Clone(node.Spec.Taints), func(taint corev1.Taint) bool { return !evicts(taint) })
	}
	if old := r.evicting[name]; old != nil {
		before = old.Spec.Taints
	}
	if slices.Equal(taints, before) {
		return
	}
	if delete(r.evicting, name); taints != nil {
		r.evicting[name] = &corev1.Node{Spec: corev1.NodeSpec{Taints: taints}}
	}
	for _, p := range r.health.ReplicasOn(name) {
		k := lagKey{api.Pods, api.KeyOf(p.Pod)}
		r.set(k, p.Pod, r.lags(k, p.Pod, r.state.IsDesired(k.resource, k.key)))
	}
}

// followReplicas lets a workload lag while it misses a replica, which the API may show only later. A DaemonSet keeps its pods on
// machines that are down.
func (r *Recorder) followReplicas(w *health.Workload) {
	if w.Resource == nil || w.Resource == api.DaemonSets {
		return
	}
	r.set(lagKey{w.Resource, "replicas of " + api.Key(w.Ref.Namespace, w.Ref.Name)}, w.Object, w.Object != nil && w.Missing() > 0)
}

// followOwners lets a removed object lag until the garbage collector has deleted its pods and the controllers between.
func (r *Recorder) followOwners(change *cluster.Change) {
	if change.Resource == api.Pods || change.Resource.HasPodTemplate() {
		r.followDependent(change)
	}
	if change.New != nil || change.Resource == api.Events {
		return
	}
	uid := change.Old.GetUID()
	if r.live[uid] > 0 && !r.expiring[uid] && !r.state.IsOfCronJob(uid) {
		r.set(lagKey{key: string(uid)}, change.Old, true)
	}
	if !change.Resource.HasPodTemplate() { // A controller that is behind may still create pods for a workload that is gone.
		delete(r.expiring, uid)
	}
	delete(r.succeeded, uid)
}

func (r *Recorder) followDependent(change *cluster.Change) {
	old, owner := liveDependentOf(change.Old), liveDependentOf(change.New)
	if change.Old == nil && r.HasLifetime != nil && (r.expiring[owner] || r.HasLifetime(change.New)) {
		r.expiring[change.New.GetUID()] = true
	}
	if old == owner {
		return
	}
	if owner != "" {
		r.live[owner]++
	}
	if r.live[old] > 1 {
		r.live[old]--
	} else if old != "" {
		delete(r.live, old)
		r.set(lagKey{key: string(old)}, nil, false)
	}
	if change.Resource == api.Pods {
		r.followJobOf(change)
	}
}

// newDependents counts the pods and workloads that a cluster begins with.
func newDependents(store *cluster.Store) dependents {
	d := dependents{
		live: map[types.UID]int{}, succeeded: map[types.UID]int32{}, expiring: map[types.UID]bool{}, booted: map[string]bool{},
		evicting: map[string]*corev1.Node{},
	}
	for _, r := range api.Resources() {
		if r != api.Pods && !r.HasPodTemplate() {
			continue
		}
		for _, o := range store.List(r, "", nil) {
			if owner := liveDependentOf(o); owner != "" {
				d.live[owner]++
			}
		}
	}
	return d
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
