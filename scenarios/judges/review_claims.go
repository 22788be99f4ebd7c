package judges

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports"
)

// claimDoubts finds claims that get their size only when a pod uses them.
func (s *selectors) claimDoubts(claim *corev1.PersistentVolumeClaim) []reports.Note {
	if IsSmaller(claim) && !isClaimMounted(s.store, claim) {
		return []reports.Note{remark("expansion-pending", "", "%s", SizeText(claim))}
	}
	return nil
}
