package baseline

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
)

// A step must account for this fraction of a regression to be named as its start. Latencies are noisier than cumulative metrics.
const (
	relevantLatency = .05
	relevantGrowth  = .01
)

// part is a step's share of a total, summed over all seeds.
type part struct {
	step           string
	before, excess float64
}

// since returns the first step in which a total is worse by more than the threshold. It returns "" if the reports don't say.
func (c *Change) since(pairs []pair, threshold float64) string {
	if c.Step != "" {
		return c.Step
	}
	var parts []part
	whole := 0.0
	for _, p := range pairs {
		if c.Some != nil && !slices.Contains(c.Some, p.after.Seed) {
			continue
		}
		before, after := p.before.StepTotals, p.after.StepTotals
		if before == nil || after == nil {
			return ""
		}
		earlier, later := figures.TotalOf(before, c.Total), figures.TotalOf(after, c.Total)
		for j, step := range after.Steps {
			k := slices.IndexFunc(parts, func(p part) bool { return p.step == step })
			if k < 0 {
				k, parts = len(parts), append(parts, part{step: step})
			}
			expected, excess := c.excess(earlier, later, slices.Index(before.Steps, step), j)
			parts[k].before += expected
			parts[k].excess += excess
			whole += max(excess, 0)
		}
	}
	relevant := relevantLatency * whole
	if c.Grows {
		relevant = relevantGrowth * whole
	}
	for _, p := range parts {
		if p.excess > max(threshold*p.before, relevant) {
			return p.step
		}
	}
	return ""
}

// excess returns what is expected of a total in step j, according to step i of the baseline, and by how much it is greater. i is negative if
// the baseline has no such step.
func (c *Change) excess(before, after *reports.Total, i, j int) (expected, excess float64) {
	count, nanos := after.At(j)
	var countBefore, nanosBefore int64
	if i >= 0 {
		countBefore, nanosBefore = before.At(i)
	}
	switch {
	case c.Unit == figures.Requests:
		return float64(countBefore), float64(count - countBefore)
	case c.Grows || count == 0:
		return float64(nanosBefore), float64(nanos - nanosBefore)
	}
	// For latencies, expect the baseline's mean in this step, or else its mean over the whole run.
	if countBefore == 0 {
		countBefore, nanosBefore = before.Sum()
	}
	expected = float64(count) * float64(nanosBefore) / float64(max(countBefore, 1))
	return expected, float64(nanos) - expected
}
