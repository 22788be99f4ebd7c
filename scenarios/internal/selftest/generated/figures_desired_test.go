package generated_test

// This file tells from the writes to the store when a cluster was in its desired state. It does not know which step was the cause.

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// isDesired reports whether an object is in its desired state.
func (h *history) isDesired(s *snapshot, o metav1.Object) bool {
	if o != nil && kindOf(o) != "Pod" && o.GetDeletionTimestamp() != nil {
		return o.GetLabels()[lifetimeLabel] != ""
	}
	switch o := o.(type) {
	case *corev1.Node:
		return isReady(o) != s.down[o.Name]
	case *corev1.Pod:
		return h.isPodDesired(s, o)
	case *appsv1.Deployment:
		n, has := *o.Spec.Replicas, o.Status
		return has.ObservedGeneration == o.Generation && has.Replicas == n && has.UpdatedReplicas == n && has.AvailableReplicas == n
	case *appsv1.ReplicaSet:
		isOrphan := s.objects[h.workloadOf(o).GetUID()] == nil && o.Labels[lifetimeLabel] == ""
		return !isOrphan && o.Status.ObservedGeneration == o.Generation && o.Status.AvailableReplicas == *o.Spec.Replicas
	case *appsv1.StatefulSet:
		has := o.Status
		return has.ObservedGeneration == o.Generation && has.ReadyReplicas == *o.Spec.Replicas && has.UpdatedReplicas == *o.Spec.Replicas
	case *batchv1.Job:
		running, succeeded := int32(0), int32(0)
		for _, pod := range h.podsOf(s, o) {
			if !hasFinished(pod) && pod.DeletionTimestamp == nil {
				running++
			}
		}
		for _, job := range s.succeeded {
			if job == o.UID {
				succeeded++
			}
		}
		return running >= min(*o.Spec.Parallelism, *o.Spec.Completions-succeeded)
	}
	return true
}

func (h *history) isPodDesired(s *snapshot, pod *corev1.Pod) bool {
	hasLifetime, isDown := pod.Labels[lifetimeLabel] != "", s.down[pod.Spec.NodeName]
	switch {
	case hasFinished(pod) && h.finished[pod.UID]:
		return true
	case pod.DeletionTimestamp != nil:
		return hasLifetime || isDown
	case s.objects[h.workloadOf(pod).GetUID()] == nil && !hasLifetime:
		return false
	}
	for _, o := range s.objects {
		evicts := func(t corev1.Taint) bool { return t.Key == evictingTaint }
		if node, ok := o.(*corev1.Node); ok && node.Name == pod.Spec.NodeName && slices.ContainsFunc(node.Spec.Taints, evicts) {
			return false
		}
	}
	hasExited := func(c corev1.ContainerStatus) bool {
		return c.State.Terminated != nil && c.State.Terminated.ExitCode == 0
	}
	return isReady(pod) && !isDown || slices.ContainsFunc(pod.Status.ContainerStatuses, hasExited)
}

// desired says for each snapshot whether all objects that a measure chooses are in their desired state.
func (h *history) desired(m *format.Measure) []bool {
	all := slices.Repeat([]bool{true}, len(h.snapshots))
	for uid, last := range h.seen {
		if !h.chooses(m, last) {
			continue
		}
		for i, missing := range h.missing(uid) {
			s := h.snapshots[i]
			all[i] = all[i] && missing == 0 && h.isDesired(s, s.objects[uid])
		}
	}
	return all
}
