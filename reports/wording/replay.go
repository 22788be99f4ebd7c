package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// Replays are those of one scenario with several seeds. All have compared the same time.
type Replays []*reports.Replay

// LongestReplays returns those that have compared the longest time. It ignores nil.
func LongestReplays(all ...*reports.Replay) (longest Replays) {
	for _, r := range all {
		switch {
		case r == nil:
		case len(longest) == 0 || r.ComparedSeconds > longest[0].ComparedSeconds:
			longest = Replays{r}
		case r.ComparedSeconds == longest[0].ComparedSeconds:
			longest = append(longest, r)
		}
	}
	return longest
}

// figures returns a metric of each replay. It is empty where a replay lacks it.
func (all Replays) figures(metric string) []reports.ReplayFigure {
	found := make([]reports.ReplayFigure, len(all))
	for i, r := range all {
		if j := slices.IndexFunc(r.Figures, func(f reports.ReplayFigure) bool { return f.Metric == metric }); j >= 0 {
			found[i] = r.Figures[j]
		}
	}
	return found
}

// ErrorIn returns the median of the seeds' errors in a metric. It is nil unless each seed has one.
func (all Replays) ErrorIn(metric string) *reports.Deviation {
	var absolute, relative []float64
	for _, f := range all.figures(metric) {
		if f.Error == nil {
			return nil
		}
		if absolute = append(absolute, f.Error.Absolute); f.Error.Relative != nil {
			relative = append(relative, *f.Error.Relative)
		}
	}
	if len(absolute) == 0 {
		return nil
	}
	median := &reports.Deviation{Absolute: statistics.Median(absolute)}
	if len(relative) > 0 {
		median.Relative = new(statistics.Median(relative))
	}
	return median
}
