package scenarios

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
)

// noteDroppedPackets explains what clients see only as time-outs.
func (r *run) noteDroppedPackets(report *reports.Report) {
	if count, first := r.cluster.PodNetwork().Denials(); count > 0 {
		report.AddNote(reports.Note{Kind: reports.Remark, Code: "packets-denied", Message: fmt.Sprintf("NetworkPolicies dropped %d packets; the first: %v", count, first)})
	}
	if count := r.cluster.Metrics().Sum("coredns_dropped_requests_total"); count > 0 {
		report.AddNote(reports.Note{Kind: reports.Remark, Code: "dns-overloaded", Message: fmt.Sprintf("DNS servers were overloaded and dropped %d queries", count)})
	}
}
