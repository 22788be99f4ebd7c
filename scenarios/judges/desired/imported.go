package desired

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// HasUnconverged reports whether an object is not as desired, other than those whose topmost controller is excepted.
func (t *Tracker) HasUnconverged(isExcepted func(api.Object) bool) bool {
	store := t.Cluster.Store()
	for key := range t.unconverged { //sim:unordered any of them decides
		if o, exists := store.Get(key.resource, key.key); exists && !isExcepted(health.TopOf(store, o)) {
			return true
		}
	}
	return false
}

// noWorse reports whether an object that is not as desired was like that at import.
func (t *Tracker) noWorse(o api.Object) bool {
	original := t.Baseline.Original(o.GetUID())
	if original != nil && original.GetDeletionTimestamp() != nil {
		return true // What keeps it, such as a finalizer, may not be simulated.
	}
	if o.GetDeletionTimestamp() != nil {
		return false
	}
	top := health.TopOf(t.Cluster.Store(), o)
	switch o := o.(type) {
	case *corev1.Pod: // A workload that was short of pods speaks for them.
		return t.Baseline.Broken(o.UID) || t.Baseline.Short(top.GetUID())
	case *corev1.Node:
		return t.Baseline.Broken(o.UID)
	case *batchv1.Job:
		// The containers that ran at import do not end by themselves, so that their Job can reach its deadline.
		failure := health.JobFailure(o)
		return t.Baseline.Short(top.GetUID()) || original != nil &&
			(failure == nil || failure.Reason == batchv1.JobReasonDeadlineExceeded || health.JobFailure(original.(*batchv1.Job)) != nil)
	}
	if _, keepsPods := api.ReplicasOf(o); keepsPods {
		return t.Baseline.Short(top.GetUID()) && (top != o || t.hasEnough(o))
	}
	return original != nil && (!api.ResourceOf(o).IsReady(original) || isSmallerClaim(original))
}

func isSmallerClaim(o api.Object) bool {
	claim, ok := o.(*corev1.PersistentVolumeClaim)
	return ok && judges.IsSmaller(claim)
}

// hasEnough reports whether a workload that was short of pods at import has as many as it had, and has finished any roll-out since.
func (t *Tracker) hasEnough(o api.Object) bool {
	replicas, _ := api.ReplicasOf(o)
	required := t.Baseline.Required(o.GetUID(), replicas.Desired)
	if required == 0 {
		return true
	}
	if judges.IsUnobserved(o) || replicas.Available < required {
		return false
	}
	var outdated int32
	switch o := o.(type) {
	case *appsv1.Deployment:
		outdated = o.Status.Replicas - o.Status.UpdatedReplicas
	case *api.Custom:
		outdated = rollouts.Outdated(o)
	case *appsv1.StatefulSet:
		outdated = o.Status.Replicas - o.Status.UpdatedReplicas
	case *appsv1.DaemonSet:
		outdated = o.Status.CurrentNumberScheduled - o.Status.UpdatedNumberScheduled
	}
	return outdated <= 0 || !t.Baseline.HasNewTemplate(o)
}

// IsImported reports whether an object or its controller is imported. A run does not wait for the deadlines and schedules of these.
func (t *Tracker) IsImported(o api.Object) bool {
	if t.Baseline == nil {
		return false
	}
	return t.Baseline.Original(o.GetUID()) != nil || t.Baseline.Original(health.TopOf(t.Cluster.Store(), o).GetUID()) != nil
}
