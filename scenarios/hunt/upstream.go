package hunt

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/controller/endpointslice"
)

// upstreamBug describes the bug of Kubernetes v1.36 that explains a finding, or returns "". No scenario can be asked to survive such a
// bug, so the finding is reported like one beyond the budget.
func upstreamBug(r *Result, f *Finding) string {
	aboutSlices := strings.HasPrefix(f.Object, "endpointslice/") || strings.HasPrefix(f.Object, addressesOf)
	if aboutSlices && slices.Contains(r.Marks, endpointslice.GivesUp) {
		return "a bug of Kubernetes v1.36, see fauxkube show stale-endpoints"
	}
	return ""
}
