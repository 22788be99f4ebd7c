package statefulset

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// count fills the numbers of a status that has its revisions. Pods that are still to be created don't count.
func count(set *appsv1.StatefulSet, status *appsv1.StatefulSetStatus, now time.Time, lists ...[]*corev1.Pod) {
	status.Replicas, status.ReadyReplicas, status.AvailableReplicas = 0, 0, 0
	status.CurrentReplicas, status.UpdatedReplicas = 0, 0
	for _, pods := range lists {
		for _, pod := range pods {
			countPod(set, status, pod, now)
		}
	}
}

func countPod(set *appsv1.StatefulSet, status *appsv1.StatefulSetStatus, pod *corev1.Pod, now time.Time) {
	if !exists(pod) {
		return
	}
	status.Replicas++
	if isRunningAndReady(pod) {
		status.ReadyReplicas++
		if api.IsPodAvailable(pod, set.Spec.MinReadySeconds, now) {
			status.AvailableReplicas++
		}
	}
	if pod.DeletionTimestamp != nil {
		return
	}
	revision := revisionOf(pod)
	if revision == status.CurrentRevision {
		status.CurrentReplicas++
	}
	if revision == status.UpdateRevision {
		status.UpdatedReplicas++
	}
}

// completeRollout makes the updated revision the current one once all replicas have it and are ready.
// Before v1.37, that never happens with the strategy OnDelete.
func completeRollout(set *appsv1.StatefulSet, status *appsv1.StatefulSetStatus, minor int) {
	if (minor >= 37 || set.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType) && isComplete(set, status) {
		status.CurrentReplicas, status.CurrentRevision = status.UpdatedReplicas, status.UpdateRevision
	}
}

func isComplete(set *appsv1.StatefulSet, status *appsv1.StatefulSetStatus) bool {
	want := *set.Spec.Replicas
	return status.UpdatedReplicas == want && status.ReadyReplicas == want && status.Replicas == want
}

// isCurrent reports whether the set's own status says the same. The collision count alone is no reason to write.
func isCurrent(set *appsv1.StatefulSet, status *appsv1.StatefulSetStatus) bool {
	old := &set.Status
	return status.ObservedGeneration <= old.ObservedGeneration &&
		status.Replicas == old.Replicas &&
		status.ReadyReplicas == old.ReadyReplicas &&
		status.AvailableReplicas == old.AvailableReplicas &&
		status.CurrentReplicas == old.CurrentReplicas &&
		status.UpdatedReplicas == old.UpdatedReplicas &&
		status.CurrentRevision == old.CurrentRevision &&
		status.UpdateRevision == old.UpdateRevision &&
		(!recreates(set) || slices.Equal(status.Conditions, old.Conditions))
}
