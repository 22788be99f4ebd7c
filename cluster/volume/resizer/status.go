package resizer

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// wantsMore reports whether a bound claim asks for more than it has.
func wantsMore(claim *corev1.PersistentVolumeClaim) bool {
	has, wants := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	return claim.Status.Phase == corev1.ClaimBound && wants.Cmp(has) > 0
}

// matters reports whether a claim is to be looked at after a change: another size is asked for, the expansion has gone on, or the
// informer knew this version already, which is so after the controller's own writes.
func matters(before, after *corev1.PersistentVolumeClaim) bool {
	wanted, wants := before.Spec.Resources.Requests[corev1.ResourceStorage], after.Spec.Resources.Requests[corev1.ResourceStorage]
	return wants.Cmp(wanted) != 0 || progress(&before.Status) != progress(&after.Status) || before.ResourceVersion == after.ResourceVersion
}

func progress(s *corev1.PersistentVolumeClaimStatus) corev1.ClaimResourceStatus {
	return s.AllocatedResourceStatuses[corev1.ResourceStorage]
}

// target returns the size that a claim's disk must have, and whether the driver must expand it now. What has begun is brought to its
// end, even if the claim asks for another size by now.
func target(claim *corev1.PersistentVolumeClaim, has resource.Quantity) (resource.Quantity, bool) {
	size, now := claim.Spec.Resources.Requests[corev1.ResourceStorage], progress(&claim.Status)
	allocated, began := claim.Status.AllocatedResources[corev1.ResourceStorage]
	if began && (now != "" || has.Cmp(size) >= 0) {
		size = allocated
	}
	return size, now != corev1.PersistentVolumeClaimNodeResizePending || has.Cmp(size) < 0
}

// begin notes that the disk is being expanded. A repetition, for the same size, leaves the status as it is.
func begin(size resource.Quantity, now metav1.Time) func(*corev1.PersistentVolumeClaimStatus) {
	return func(s *corev1.PersistentVolumeClaimStatus) {
		if allocated, began := s.AllocatedResources[corev1.ResourceStorage]; !began || allocated.Cmp(size) != 0 {
			setProgress(s, corev1.PersistentVolumeClaimControllerResizeInProgress)
			s.Conditions = slices.DeleteFunc(slices.Clone(s.Conditions), func(c corev1.PersistentVolumeClaimCondition) bool {
				return c.Type != corev1.PersistentVolumeClaimUnused
			})
		}
		s.AllocatedResources = corev1.ResourceList{corev1.ResourceStorage: size}
		setCondition(s, corev1.PersistentVolumeClaimResizing, "", now)
	}
}

// leaveToNode notes that the disk has its new size, and that it is the kubelet's turn to expand the file system.
func leaveToNode(now metav1.Time) func(*corev1.PersistentVolumeClaimStatus) {
	return func(s *corev1.PersistentVolumeClaimStatus) {
		setProgress(s, corev1.PersistentVolumeClaimNodeResizePending)
		setCondition(s, corev1.PersistentVolumeClaimFileSystemResizePending, "Waiting for user to (re-)start a pod to finish file system resize of volume on node.", now)
	}
}

func setProgress(s *corev1.PersistentVolumeClaimStatus, progress corev1.ClaimResourceStatus) {
	s.AllocatedResourceStatuses = map[corev1.ResourceName]corev1.ClaimResourceStatus{corev1.ResourceStorage: progress}
}

// setCondition adds a condition, or replaces the one of its type.
func setCondition(s *corev1.PersistentVolumeClaimStatus, kind corev1.PersistentVolumeClaimConditionType, message string, now metav1.Time) {
	others := slices.DeleteFunc(slices.Clone(s.Conditions), func(c corev1.PersistentVolumeClaimCondition) bool { return c.Type == kind })
	s.Conditions = append(others, corev1.PersistentVolumeClaimCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: now, Message: message})
}
