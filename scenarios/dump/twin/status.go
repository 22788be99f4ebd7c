package twin

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// tally counts the pods of a workload.
type tally struct{ pods, ready, available int32 }

func count(pods []*corev1.Pod, minReadySeconds int32, now time.Time) (t tally) {
	for _, pod := range pods {
		if !api.IsPodActive(pod) {
			continue
		}
		t.pods++
		if api.IsPodReady(pod) {
			t.ready++
		}
		if api.IsPodAvailable(pod, minReadySeconds, now) {
			t.available++
		}
	}
	return t
}

// recount makes the statuses of all workloads count the pods of the model. Controllers take minutes to do that in a large cluster, and
// until then a workload whose pods are missing would look ready.
func (b *builder) recount() {
	for _, o := range b.workloads() {
		setCounts(o, b.podsOf(o), b.Time)
	}
}

// setCounts writes the numbers of pods into the status of a workload.
func setCounts(o api.Object, pods []*corev1.Pod, now time.Time) {
	switch o := o.(type) {
	case *appsv1.Deployment:
		t, s := count(pods, o.Spec.MinReadySeconds, now), &o.Status
		s.Replicas, s.ReadyReplicas, s.AvailableReplicas, s.UpdatedReplicas = t.pods, t.ready, t.available, min(s.UpdatedReplicas, t.pods)
	case *appsv1.ReplicaSet:
		t, s := count(pods, o.Spec.MinReadySeconds, now), &o.Status
		s.Replicas, s.ReadyReplicas, s.AvailableReplicas, s.FullyLabeledReplicas = t.pods, t.ready, t.available, min(s.FullyLabeledReplicas, t.pods)
	case *corev1.ReplicationController:
		t, s := count(pods, o.Spec.MinReadySeconds, now), &o.Status
		s.Replicas, s.ReadyReplicas, s.AvailableReplicas, s.FullyLabeledReplicas = t.pods, t.ready, t.available, min(s.FullyLabeledReplicas, t.pods)
	case *appsv1.StatefulSet:
		t, s := count(pods, o.Spec.MinReadySeconds, now), &o.Status
		s.Replicas, s.ReadyReplicas, s.AvailableReplicas = t.pods, t.ready, t.available
		s.UpdatedReplicas, s.CurrentReplicas = min(s.UpdatedReplicas, t.pods), min(s.CurrentReplicas, t.pods)
	case *appsv1.DaemonSet:
		t, s := count(pods, o.Spec.MinReadySeconds, now), &o.Status
		s.NumberReady, s.NumberAvailable = min(s.NumberReady, t.ready), min(s.NumberAvailable, t.available)
	case *batchv1.Job:
		if t := count(pods, 0, now); ending(o) == nil && !isManagedElsewhere(o) {
			o.Status.Active, o.Status.Ready = t.pods, &t.ready
		}
	}
}

// isIdle reports whether a workload is one that creates no pods any more: an old ReplicaSet or a finished Job.
func isIdle(o api.Object) bool {
	switch o := o.(type) {
	case *appsv1.ReplicaSet:
		return *o.Spec.Replicas == 0
	case *corev1.ReplicationController:
		return *o.Spec.Replicas == 0
	case *batchv1.Job:
		return ending(o) != nil
	}
	return false
}
