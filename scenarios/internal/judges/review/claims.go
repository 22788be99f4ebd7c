package review

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/reasons"
)

// claimDoubts finds claims that get their size only when a pod uses them.
func (s *selectors) claimDoubts(claim *corev1.PersistentVolumeClaim) []reports.Note {
	if reasons.IsSmaller(claim) && !reasons.IsMounted(s.store, claim) {
		return []reports.Note{remark("expansion-pending", "", "%s", reasons.SizeText(claim))}
	}
	return nil
}
