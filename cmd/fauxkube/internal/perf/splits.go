package perf

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// workloadResult is the result of a workload, and a split for each of its measurements if they were asked for.
type workloadResult struct {
	*schedulerperf.Result
	Splits []reports.Split `json:",omitempty"`
}

// withSplits adds the splits to what a run has returned.
func withSplits(r *schedulerperf.Result, err error) (*workloadResult, error) {
	if r == nil {
		return nil, err
	}
	whole := &workloadResult{Result: r}
	for _, b := range r.Bindings {
		s := reports.NewSplit(metrics.Example{Interval: b.Interval})
		s.Metric, s.Measure = schedulerperf.SimulatedThroughput, strings.TrimPrefix(b.Name, schedulerperf.NamePrefix)
		whole.Splits = append(whole.Splits, s)
	}
	r.Bindings = nil // They keep the run's paths in memory.
	return whole, err
}

// whereTimeWent has a line for each measurement with a split.
func (r *Result) whereTimeWent() sheet.Section {
	section := sheet.Section{Title: "Where the simulated time went"}
	for i := range r.splits {
		s := &r.splits[i]
		section.Lines = append(section.Lines, sheet.Line{
			Text: s.Measure + ": " + s.String(), Details: []string{"basis: " + wording.Bases(s)},
		})
	}
	return section
}
