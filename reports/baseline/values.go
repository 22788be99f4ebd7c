package baseline

import (
	"cmp"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// values contains a metric's values before and after, paired by seed.
type values struct {
	Metric
	// changed is how many of the seeds have any metric that differs.
	changed       int
	seeds         []uint64
	before, after []float64
	// comparable is after without the growth that a longer run or more work explains. growth is that of the first such seed.
	comparable []float64
	growth     *growth
	// unpaired has the later runs of seeds that the baseline lacks. They make up for too few seeds.
	unpaired []unpaired
	// tried counts the seeds of the table.
	tried int
}

// table has the values of every metric, in the order of figures.Table.
type table struct {
	all   []*values
	index map[string]*values
	// lost are the metrics that only the baseline has, and added those that it lacks.
	lost, added []Metric
	// cutShort are the metrics that were not compared in some seed, because only a lower bound is known.
	cutShort []Metric
	// equalBounds are those that had the same lower bound in both runs of a seed.
	equalBounds []Metric
	// redefined are the metrics that were not compared, because they mean something else on each side.
	redefined []Metric
	// tried counts the seeds, paired or not.
	tried int
	// bounded are the metrics that differ in some seed in which they are lower bounds.
	bounded []Metric
	// worst has the same runs, with the worstCase of each lower bound. Its own worst is nil.
	worst *table
	// moreWork names the additional work of the first seed that has any.
	moreWork string
}

func newTable() *table {
	return &table{index: map[string]*values{}, worst: &table{index: map[string]*values{}}}
}

func (t *table) add(m Metric, seed uint64, before, after float64) *values {
	v := t.index[m.Name]
	if v == nil {
		v = &values{Metric: m}
		t.index[m.Name], t.all = v, append(t.all, v)
	}
	v.AtLeast = v.AtLeast || m.AtLeast
	v.seeds, v.before, v.after = append(v.seeds, seed), append(v.before, before), append(v.after, after)
	v.comparable = append(v.comparable, after)
	return v
}

// discount takes a factor of growth out of the value that was added last. That never turns an increase into a decrease.
func (v *values) discount(g growth, factor float64) {
	i := len(v.after) - 1
	if factor <= 1 || v.after[i] <= v.before[i] {
		return
	}
	v.comparable[i] = max(v.before[i], v.after[i]/factor)
	if v.growth == nil {
		v.growth = &g
	}
}

// valuesOf pairs the metrics that both runs of a pair have.
func valuesOf(pairs []pair) *table {
	t := newTable()
	for _, p := range pairs {
		before, after := metricsOf(p.before, figures.Baselines), metricsOf(p.after, figures.Baselines)
		before, after = t.sameMeaning(before, after, p.before.Definitions, p.after.Definitions)
		if p.sameControlPlane() {
			allowOverlaps(after)
		}
		t.addRun(p.after.Seed, before, after, growthOf(workOf(p.before), workOf(p.after)), p.ownGrowth())
	}
	t.finish()
	return t
}

// leastOverlap is about the time of a write to etcd, in seconds. Any edit can make a request wait for one more of those, with every seed.
const leastOverlap = .01

// allowOverlaps keeps such a wait from counting as a regression.
func allowOverlaps(metrics []Metric) {
	for i := range metrics {
		if m := &metrics[i]; m.OfControlPlane {
			m.Least = max(m.Least, leastOverlap)
		}
	}
}

// sameMeaning leaves out the metrics whose definitions differ between two editions, and records them.
func (t *table) sameMeaning(before, after []Metric, was, is int) (earlier, later []Metric) {
	differs := func(m Metric) bool {
		if !m.Redefined(was, is) {
			return false
		}
		t.redefined = appendMetric(t.redefined, m)
		return true
	}
	return slices.DeleteFunc(before, differs), slices.DeleteFunc(after, differs)
}

// addRun adds the metrics of one seed. An absent cumulative metric counts as 0. own is the result of pair.ownGrowth.
func (t *table) addRun(seed uint64, before, after []Metric, g growth, own float64) {
	if t.worst != nil {
		was, is := worstCases(before, after)
		t.worst.addRun(seed, was, is, g, own)
	}
	t.moreWork = cmp.Or(t.moreWork, g.String())
	t.tried++
	earlier := map[string]Metric{}
	for _, m := range before {
		earlier[m.Name] = m
	}
	for _, m := range after {
		e, known := earlier[m.Name]
		delete(earlier, m.Name)
		switch {
		case known && (e.AtLeast || m.AtLeast):
			t.addBounds(e, m, seed)
		case m.Grows && handlesRequests(&m):
			t.add(m, seed, e.Value, m.Value).discount(g, max(g.longer+own, g.explains(&m)))
		case m.Grows:
			t.add(m, seed, e.Value, m.Value).discount(g, max(g.longer, g.explains(&m)))
		case !known:
			t.added = appendMetric(t.added, m)
		default:
			t.add(m, seed, e.Value, m.Value).discount(g, g.explains(&m))
		}
	}
	for _, m := range before {
		switch _, gone := earlier[m.Name]; {
		case gone && m.Grows:
			t.add(m, seed, m.Value, 0)
		case gone && !m.Optional:
			t.lost = appendMetric(t.lost, m)
		}
	}
}

// finish must follow the last addRun.
func (t *table) finish() {
	t.countChanged()
	t.worst.countChanged()
	compared := func(m Metric) bool { return t.index[m.Name] != nil }
	t.lost, t.added = slices.DeleteFunc(t.lost, compared), slices.DeleteFunc(t.added, compared)
}

// changes returns the metrics that differ, those that do not, and the names of the latter.
func (t *table) changes(threshold float64) (changed, unchanged []*Change, equal []string) {
	for _, v := range t.all {
		if slices.Equal(v.before, v.after) {
			unchanged, equal = append(unchanged, t.change(v, threshold)), append(equal, v.Name)
		} else {
			changed = append(changed, t.change(v, threshold))
		}
	}
	return changed, unchanged, equal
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

// significance is the probability with which chance alone makes a metric worse. It is lower than usual, because about 50 metrics are compared.
const significance = .001

// MinSeeds is the smallest number of seeds that tells a change from chance. Up to 10 seeds cannot reach significance in the signed-rank
// test, so all must agree.
const MinSeeds = 8

// byChance reports whether differences on enough seeds may be chance.
func byChance(differences []float64) bool {
	return statistics.SignedRank(differences).P > max(significance, statistics.LeastP(len(differences)))
}

// change describes the measured values. It is a regression only if the comparable values are one.
func (t *table) change(v *values, threshold float64) *Change {
	v.tried = t.tried
	measured := v.judge(threshold)
	if v.growth == nil {
		return measured
	}
	scaled := *v
	scaled.after, scaled.unpaired = v.comparable, slices.Clone(v.unpaired)
	for i := range scaled.unpaired {
		scaled.unpaired[i].after = scaled.unpaired[i].comparable
	}
	fair := scaled.judge(threshold)
	measured.worseSeeds = fair.worseSeeds
	if fair.Regression && !measured.Regression { // The growth differs between seeds, and hides the regression.
		return fair
	}
	if fair.Regression {
		measured.bound, measured.moreWork = fair.bound*ratio(fair.After, measured.After), v.growth.String()
	} else if measured.mayBeWorse() && !fair.mayBeWorse() || measured.Regression {
		measured.Regression, measured.moreWork = false, v.growth.String()
		measured.excuse = cmp.Or(measured.moreWork, "a longer or busier run")
	}
	return measured
}

// judge applies the rules in the package's documentation. With too few seeds, a Regression is only a suspicion; see Scenario.rank.
func (v *values) judge(threshold float64) *Change {
	c, all := v.describe(threshold), v.withUnpaired()
	beyond, rises := math.Abs(c.Difference) > v.limit(c.Before, threshold), c.Difference > 0
	switch {
	case !beyond:
	case c.Seeds >= MinSeeds || v.exact:
		c.Clear = (c.Low > 0 || c.High < 0) && (v.exact || !byChance(v.differences()))
	case all.countBeyond(threshold, func(d float64) bool { return (d > 0) == rises }) == v.tried:
		c = all.describe(threshold)
		c.Clear = true
	}
	c.Regression = c.Clear && c.isWorse(c.Difference)
	lucky := c.Regression && len(v.unpaired) > 0 && all.mayBeLuck(len(v.before))
	c.doubtful = beyond && !c.Clear && c.isWorse(c.Difference)
	if !c.Clear {
		c.findOutliers(v, threshold)
	}
	worseSeeds := all.countBeyond(threshold, c.isWorse)
	if beyond && c.mayBeWorse() && len(v.unpaired) > 0 { // The pairs alone no longer say how doubtful it is.
		c = all.describe(threshold)
		c.doubtful = 2*worseSeeds > c.Seeds
	}
	c.fewSeeds, c.worseSeeds = !v.exact && (v.tried < MinSeeds || lucky), worseSeeds
	cleared := worseSeeds-v.countBeyond(threshold, c.isWorse) < len(v.unpaired)
	if c.fewSeeds && !c.Clear && !cleared && (c.doubtful || c.Some != nil && !c.isJitter()) { // More pairs may confirm it.
		c.Clear, c.Regression = true, true
	}
	return c
}

// describe returns the medians. If their change is beyond the threshold, it adds the interval, the range and the bound.
func (v *values) describe(threshold float64) *Change {
	c := &Change{Metric: v.Metric, Before: statistics.Median(v.before), After: statistics.Median(v.after), Seeds: len(v.before)}
	differences := v.differences()
	c.Difference, c.successRate = statistics.Median(differences), v.isSuccessRate()
	if limit := v.limit(c.Before, threshold); math.Abs(c.Difference) > limit {
		c.bound = c.Before + math.Copysign(limit, c.Difference)
		c.Low, c.High = statistics.Interval(differences)
		if len(v.seeds) == len(v.before) && !c.successRate {
			c.least, c.most = v.shareRange(math.Copysign(1, c.Difference))
		}
	}
	return c
}

// shareRange returns the least and the greatest change of a seed in a direction, as shares of that seed's earlier value.
func (v *values) shareRange(sign float64) (least, most float64) {
	shares := v.differences()
	for i, difference := range shares {
		if difference != 0 {
			shares[i] = sign * difference / math.Abs(v.before[i])
		}
	}
	return slices.Min(shares), slices.Max(shares)
}

// countBeyond counts the seeds whose own change is beyond the threshold, and has a direction.
func (v *values) countBeyond(threshold float64, direction func(difference float64) bool) (n int) {
	isRate := v.isSuccessRate()
	for i, difference := range v.differences() {
		if direction(difference) && math.Abs(difference) > v.limitAs(isRate, v.before[i], threshold) {
			n++
		}
	}
	return n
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

// isSuccessRate reports whether the values are fractions whose ideal is 1. Their error rates are compared: 91 % instead of
// 99.9 % means 90 times as many errors.
func (v *values) isSuccessRate() bool {
	outside := func(value float64) bool { return !(value >= 0 && value <= 1) }
	return !v.score && v.Better == catalogue.Higher && v.Unit == "" &&
		!slices.ContainsFunc(v.before, outside) && !slices.ContainsFunc(v.after, outside) && statistics.Median(v.before) >= .5
}

// limit is the smallest difference that counts.
func (v *values) limit(before, threshold float64) float64 {
	return v.limitAs(v.isSuccessRate(), before, threshold)
}

func (m *Metric) limitAs(successRate bool, before, threshold float64) float64 {
	if successRate {
		return max(figures.LeastErrors, threshold*(1-math.Abs(before)))
	}
	limit := m.Least
	if !math.IsInf(before, 0) {
		limit = max(limit, threshold*math.Abs(before))
	}
	return limit
}

func (m *Metric) isWorse(difference float64) bool {
	return m.Better == catalogue.Lower && difference > 0 || m.Better == catalogue.Higher && difference < 0
}
