package scenarios

import (
	"fmt"
)

// droppedPackets explains what clients see only as time-outs.
func (r *run) droppedPackets() (notes []string) {
	if count, first := r.cluster.PodNetwork().Denials(); count > 0 {
		notes = append(notes, fmt.Sprintf("NetworkPolicies dropped %d packets; the first: %v", count, first))
	}
	if count := r.cluster.Metrics().Sum("coredns_dropped_requests_total"); count > 0 {
		notes = append(notes, fmt.Sprintf("DNS servers were overloaded and dropped %d queries", count))
	}
	return notes
}
