package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// UnfinishedResize returns the condition of a pod whose containers do not have the resources that its spec asks for yet, or nil.
func UnfinishedResize(pod *corev1.Pod) *corev1.PodCondition {
	for _, t := range []corev1.PodConditionType{corev1.PodResizePending, corev1.PodResizeInProgress} {
		if c := api.PodCondition(pod, t); c != nil && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return nil
}

// isExpanding reports whether a claim that a pod uses still has to get the size that it asks for. Without a pod, the file system does
// not grow, and nobody needs it to: see claimDoubts.
func (t *Tracker) isExpanding(claim *corev1.PersistentVolumeClaim) bool {
	return judges.IsSmaller(claim) && t.isMounted(claim)
}
