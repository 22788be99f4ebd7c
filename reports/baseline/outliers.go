package baseline

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// outlierSignificance is the significance level for outliers. It is less strict than significance, because they must also
// exceed a higher limit.
const outlierSignificance = .05

// neverSignificance is the level for something that no longer happens at all. It is chosen so that 3 of 8 seeds suffice.
const neverSignificance = .15

// findOutliers detects a regression in a minority of seeds, which the median hides. An outlier exceeds the baseline's worst
// value by more than the threshold and by more than the baseline's range. Seeds that were infinite in the baseline and are
// finite now count as evidence against a regression.
func (c *Change) findOutliers(v *values, threshold float64) {
	if c.Better == catalogue.Neither {
		return
	}
	sign := 1.0
	if c.Better == catalogue.Higher {
		sign = -1
	}
	worst, best := math.Inf(-1), math.Inf(1)
	finite, fixed := 0, 0
	for i, before := range v.before {
		if math.IsInf(before, 0) {
			if !math.IsInf(v.after[i], 0) {
				fixed++
			}
			continue
		}
		finite++
		worst, best = max(worst, sign*before), min(best, sign*before)
	}
	if finite == 0 {
		return
	}
	some, limit := &values{}, worst+max(v.limit(worst, threshold), worst-best)
	for i, after := range v.after {
		if !math.IsInf(v.before[i], 0) && sign*after > limit {
			some.seeds, some.before, some.after = append(some.seeds, v.seeds[i]), append(some.before, v.before[i]), append(some.after, after)
		}
	}
	if len(some.seeds) == 0 {
		return
	}
	differences := some.differences()
	c.overall = new(*c)
	c.Before, c.After, c.Difference = statistics.Median(some.before), statistics.Median(some.after), statistics.Median(differences)
	c.Low, c.High = slices.Min(differences), slices.Max(differences)
	c.Some, c.bound = some.seeds, sign*limit
	chance := statistics.ChanceBeyond(len(some.seeds), min(v.changed, finite), finite)
	if fixed > 0 {
		chance = statistics.ChanceOfHeads(len(some.seeds), len(some.seeds)+fixed)
	}
	c.Clear = chance < outlierSignificance || math.IsInf(c.After, 0) && chance < neverSignificance
	c.Regression = c.Clear
}

// mayBeWorse reports whether a worsening is beyond the threshold, but not statistically significant.
func (c *Change) mayBeWorse() bool { return !c.Clear && (c.Some != nil || c.doubtful) }

// matters reports whether a change is beyond the threshold, whether or not it is chance.
func (c *Change) matters() bool { return c.Clear || c.mayBeWorse() }

// mostJitter is the share by which random delays move a short time in some seeds of nearly every comparison.
const mostJitter = 2

// isJitter reports whether a change that is not significant is too common to be worth a warning or more seeds.
func (c *Change) isJitter() bool {
	return c.Unit == figures.Seconds && math.Abs(c.Difference) < catalogue.LeastConvergence && c.size() < mostJitter
}

// doubt describes the largest worsening that is not statistically significant, or returns "".
func (s *Scenario) doubt() string {
	var doubtful []*Change
	for _, c := range s.Changes {
		if c.mayBeWorse() && c.excuse == "" && !c.isJitter() {
			doubtful = append(doubtful, c)
		}
	}
	if len(doubtful) == 0 {
		return ""
	}
	text := "worse with most seeds, which may be chance: "
	if doubtful[0].Some != nil {
		text = "far worse with few seeds, which may be chance: "
	}
	text += doubtful[0].sentence()
	if more := len(doubtful) - 1; more > 0 {
		text += fmt.Sprintf("; and %s", units.Count(more, "other metric"))
	}
	return text
}
