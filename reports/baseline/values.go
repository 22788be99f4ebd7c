package baseline

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/statistics"
)

// values contains a metric's values before and after, paired by seed.
type values struct {
	Metric
	// changed is how many of the seeds have any metric that differs.
	changed       int
	seeds         []uint64
	before, after []float64
}

// table has the values of every metric, in the order of Metrics.
type table struct {
	all   []*values
	index map[string]*values
	// lost are the metrics that only the baseline has, and added those that it lacks.
	lost, added []Metric
	// cutShort are the metrics that were not compared in some seed, because only a lower bound is known.
	cutShort []Metric
}

func (t *table) add(m Metric, seed uint64, before, after float64) {
	v := t.index[m.Name]
	if v == nil {
		v = &values{Metric: m}
		t.index[m.Name], t.all = v, append(t.all, v)
	}
	v.atLeast = v.atLeast || m.atLeast
	v.seeds, v.before, v.after = append(v.seeds, seed), append(v.before, before), append(v.after, after)
}

// valuesOf pairs the metrics that both runs of a pair have. An absent cumulative metric counts as 0.
func valuesOf(pairs []pair) *table {
	t := &table{index: map[string]*values{}}
	for _, p := range pairs {
		before, earlier := slices.DeleteFunc(Metrics(p.before), p.redefines), map[string]Metric{}
		for _, m := range before {
			earlier[m.Name] = m
		}
		longer := max(1, countedSeconds(p.after)/max(countedSeconds(p.before), 1e-9))
		for _, m := range slices.DeleteFunc(Metrics(p.after), p.redefines) {
			e, known := earlier[m.Name]
			delete(earlier, m.Name)
			switch {
			case m.grows && handlesRequests(&m):
				t.add(m, p.after.Seed, e.Value, scaleToBaseline(e.Value, m.Value, longer+p.ownGrowth()))
			case m.grows:
				t.add(m, p.after.Seed, e.Value, scaleToBaseline(e.Value, m.Value, longer))
			case !known:
				t.added = appendMetric(t.added, m)
			case e.atLeast || m.atLeast:
				t.addBounds(e, m, p.after.Seed)
			default:
				t.add(m, p.after.Seed, e.Value, m.Value)
			}
		}
		for _, m := range before {
			switch _, gone := earlier[m.Name]; {
			case gone && m.grows:
				t.add(m, p.after.Seed, m.Value, 0)
			case gone && !m.optional:
				t.lost = appendMetric(t.lost, m)
			}
		}
	}
	t.countChanged()
	compared := func(m Metric) bool { return t.index[m.Name] != nil }
	t.lost, t.added = slices.DeleteFunc(t.lost, compared), slices.DeleteFunc(t.added, compared)
	return t
}

// addBounds adds values of which one or both are lower bounds, if they show which is greater.
func (t *table) addBounds(before, after Metric, seed uint64) {
	switch {
	case !before.atLeast && after.Value > before.Value, !after.atLeast && after.Value < before.Value, math.IsInf(after.Value, 1):
		t.add(after, seed, before.Value, after.Value)
	case !math.IsInf(before.Value, 1) && (before.atLeast != after.atLeast || before.Value != after.Value):
		t.cutShort = appendMetric(t.cutShort, after)
	}
}

func appendMetric(list []Metric, m Metric) []Metric {
	if slices.ContainsFunc(list, func(known Metric) bool { return known.Name == m.Name }) {
		return list
	}
	return append(list, m)
}

// countChanged counts the seeds in which any metric differs.
func (t *table) countChanged() {
	changed := map[uint64]bool{}
	for _, v := range t.all {
		for i, seed := range v.seeds {
			changed[seed] = changed[seed] || v.before[i] != v.after[i]
		}
	}
	for _, v := range t.all {
		for _, seed := range v.seeds {
			if changed[seed] {
				v.changed++
			}
		}
	}
}

// scaleToBaseline scales a cumulative value to the baseline's duration, so that a longer run does not look like a
// regression of every client and component.
func scaleToBaseline(before, after, longer float64) float64 {
	if after <= before {
		return after
	}
	return max(before, after/longer)
}

// significance is the probability with which chance alone makes a metric worse. It is lower than usual, because about 50 metrics are compared.
const significance = .001

// MinSeeds is the smallest sample for the signed-rank test. Up to 10 seeds cannot reach significance, so all must agree.
const MinSeeds = 8

// byChance reports whether differences on enough seeds may be chance.
func byChance(differences []float64) bool {
	return statistics.SignedRank(differences).P > max(significance, statistics.LeastP(len(differences)))
}

// minWithFewSeeds is the smallest difference in seconds that counts if there are fewer seeds: random delays of requests, image pulls and probes
// are shorter.
const minWithFewSeeds = 1

// change applies the rules in the package's documentation.
func (v *values) change(threshold float64) *Change {
	c := &Change{Metric: v.Metric, Before: statistics.Median(v.before), After: statistics.Median(v.after), Seeds: len(v.before), successRate: v.isSuccessRate()}
	differences := v.differences()
	c.Difference = statistics.Median(differences)
	if limit := v.limit(c.Before, threshold); math.Abs(c.Difference) > limit {
		c.bound = c.Before + math.Copysign(limit, c.Difference)
		c.Low, c.High = statistics.Interval(differences)
		c.Clear = (c.Low > 0 || c.High < 0) && (c.Seeds < MinSeeds || !byChance(differences))
		c.Regression = c.Clear && c.isWorse(c.Difference)
		c.doubtful = !c.Clear && c.isWorse(c.Difference)
	}
	if !c.Clear {
		c.findOutliers(v, threshold)
	}
	return c
}

func (v *values) differences() []float64 {
	all := make([]float64, len(v.before))
	for i := range all {
		if v.before[i] != v.after[i] { // Both may be infinite.
			all[i] = v.after[i] - v.before[i]
		}
	}
	return all
}

// minErrors is the smallest difference of a success rate that counts: one more error in a thousand.
const minErrors = .001

// isSuccessRate reports whether the values are fractions whose ideal is 1. Their error rates are compared: 91 % instead of
// 99.9 % means 90 times as many errors.
func (v *values) isSuccessRate() bool {
	outside := func(value float64) bool { return !(value >= 0 && value <= 1) }
	return v.Better == Higher && v.Unit == "" && !slices.ContainsFunc(v.before, outside) && !slices.ContainsFunc(v.after, outside) && statistics.Median(v.before) >= .5
}

// limit is the smallest difference that counts.
func (v *values) limit(before, threshold float64) float64 {
	if v.isSuccessRate() {
		least := minErrors
		if len(v.before) < MinSeeds {
			least = minShare
		}
		return max(least, threshold*(1-math.Abs(before)))
	}
	limit := v.least
	if len(v.before) < MinSeeds && v.Unit == unitSeconds && !v.grows && !v.steady {
		limit = minWithFewSeeds
	}
	if !math.IsInf(before, 0) {
		limit = max(limit, threshold*math.Abs(before))
	}
	return limit
}

func (m *Metric) isWorse(difference float64) bool {
	return m.Better == Lower && difference > 0 || m.Better == Higher && difference < 0
}
