package convergence

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// unfinishedResize returns the condition of a pod whose containers do not have the resources that its spec asks for yet, or nil.
func unfinishedResize(pod *corev1.Pod) *corev1.PodCondition {
	for _, t := range []corev1.PodConditionType{corev1.PodResizePending, corev1.PodResizeInProgress} {
		if c := api.PodCondition(pod, t); c != nil && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return nil
}

// resizeReason explains a pod whose resize has not ended.
func resizeReason(c *corev1.PodCondition) string {
	text := "its containers don't have the resources of its spec yet: " + string(c.Type)
	for _, part := range []string{c.Reason, c.Message} {
		if part != "" {
			text += ": " + part
		}
	}
	return text
}

// isExpanding reports whether a claim that a pod uses still has to get the size that it asks for. Without a pod, the file system does
// not grow, and nobody needs it to: see claimDoubts.
func (t *Tracker) isExpanding(claim *corev1.PersistentVolumeClaim) bool {
	return isSmaller(claim) && isMounted(t.cluster.Store(), claim)
}

// isSmaller reports whether a bound claim has less than it asks for.
func isSmaller(claim *corev1.PersistentVolumeClaim) bool {
	has, wants := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	return claim.Status.Phase == corev1.ClaimBound && wants.Cmp(has) > 0
}

// isMounted reports whether a pod uses a claim.
func isMounted(store *cluster.Store, claim *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(store.List(api.Pods, claim.Namespace, nil), func(o api.Object) bool { return api.UsesClaim(api.PodSpecOf(o), claim.Name) })
}

// sizeText says how far a claim's expansion is.
func sizeText(claim *corev1.PersistentVolumeClaim) string {
	has, wants := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	text := fmt.Sprintf("has %s, and not yet the %s that it asks for", has.String(), wants.String())
	for _, c := range claim.Status.Conditions {
		text += ": " + string(c.Type)
		if c.Message != "" {
			text += ": " + c.Message
		}
	}
	return text
}

// claimDoubts finds claims that get their size only when a pod uses them.
func (s *selectors) claimDoubts(claim *corev1.PersistentVolumeClaim) []reports.Note {
	if isSmaller(claim) && !isMounted(s.store, claim) {
		return []reports.Note{remark("expansion-pending", "", "%s", sizeText(claim))}
	}
	return nil
}
