package judges

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// IsSmaller reports whether a bound claim has less than it asks for.
func IsSmaller(claim *corev1.PersistentVolumeClaim) bool {
	has, wants := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	return claim.Status.Phase == corev1.ClaimBound && wants.Cmp(has) > 0
}

// isClaimMounted reports whether a pod uses a claim.
func isClaimMounted(store *cluster.Store, claim *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(store.List(api.Pods, claim.Namespace, nil), func(o api.Object) bool { return api.UsesClaim(api.PodSpecOf(o), claim.Name) })
}

// SizeText says how far a claim's expansion is.
func SizeText(claim *corev1.PersistentVolumeClaim) string {
	has, wants := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
	text := fmt.Sprintf("has %s, and not yet the %s that it asks for", has.String(), wants.String())
	for _, c := range claim.Status.Conditions {
		if c.Type == corev1.PersistentVolumeClaimUnused { // It says nothing about the expansion.
			continue
		}
		text += ": " + string(c.Type)
		if c.Message != "" {
			text += ": " + c.Message
		}
	}
	return text
}
