package judges

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// powerLossesBefore describes the losses of power that have hit volumes of built programs before a finding, the latest first.
// Those that have changed no file come last.
func (j *ControllersJudge) powerLossesBefore(f *reports.Finding) []string {
	const mostLosses, mostPaths = 10, 3
	var harmful, others []string
	for _, l := range slices.Backward(j.Cluster.Containers().PowerLosses()) {
		at := *j.Seconds(l.At)
		opening := fmt.Sprintf("node %s lost power at %.3fs: in pod %s, ", l.Node, at, l.Pod)
		switch {
		case at > *f.At:
		case len(l.Lost) > mostPaths:
			first := strings.Join(l.Lost[:mostPaths], "; ")
			harmful = append(harmful, fmt.Sprintf("%s%s; and %d more", opening, first, len(l.Lost)-mostPaths))
		case len(l.Lost) > 0:
			harmful = append(harmful, opening+strings.Join(l.Lost, "; "))
		case j.Cluster.Topology().Replay != nil:
			others = append(others, opening+"only a run without --replay shows what "+l.Mount+" lost")
		default:
			others = append(others, opening+l.Mount+" lost nothing that was written to it")
		}
	}
	all := append(harmful, others...)
	return all[:min(len(all), mostLosses)]
}
