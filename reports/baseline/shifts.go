package baseline

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// Shift is a point at which a curve has left its level.
type Shift struct {
	// At is the index of the point, and Since that of the first point of the level that it has left.
	At, Since int
	// Before and After are medians over the seeds that were compared. If only some seeds are far worse, Some lists them.
	Before, After Amount
	Some          []uint64
	Worse         bool
	// MoreWork is set if the figure has only grown with the work that the input asks for. It names that work: "2 times the pods".
	MoreWork string
	// FewSeeds says that there are too few seeds to exclude chance.
	FewSeeds bool
	// Parts is nil unless the figure is a time whose splits explain the shift.
	Parts *PartChanges
}

// Shifts returns the points at which the curve has changed by more than the threshold and by more than chance explains. Each point is
// compared with the first one of the current level, and not with its neighbour, so that many small changes add up to a shift.
// A worsening with too few seeds gets its verdict at the next point that has enough.
func (c *Curve) Shifts(threshold float64) []Shift {
	all, _ := c.shifts(threshold)
	return all
}

// EndsUnknown reports whether lower bounds leave open if the last point is worse than its level.
func (c *Curve) EndsUnknown(threshold float64) bool {
	_, unknown := c.shifts(threshold)
	return unknown
}

func (c *Curve) shifts(threshold float64) (all []Shift, unknown bool) {
	level, undecided := -1, -1 // undecided is the level before such a worsening.
	for i, p := range c.Points {
		if unknown = false; p == nil {
			continue
		}
		if level < 0 || c.Redefined(c.Points[level].definitions, p.definitions) {
			level, undecided = i, -1
			continue
		}
		if undecided >= 0 && len(p.Samples) >= MinSeeds {
			if change, _ := c.compare(c.Points[undecided], p, threshold); change != nil && change.Regression && !change.fewSeeds {
				level = undecided
			}
			undecided = -1
		}
		var change *Change
		change, unknown = c.compare(c.Points[level], p, threshold)
		switch {
		case change != nil && change.Clear:
			all = append(all, Shift{
				At: i, Since: level, Before: Amount(change.Before), After: Amount(change.After), Some: change.Some,
				Worse: change.Regression, MoreWork: change.excuse, FewSeeds: change.fewSeeds,
				Parts: changedParts(c.Points[level].splitsWith(change.Some), p.splitsWith(change.Some), change.Difference),
			})
			if change.Regression && change.fewSeeds && undecided < 0 {
				undecided = level
			}
			level = i
		case c.Points[level].AtLeast && !p.AtLeast: // A lower bound would hide every later worsening.
			level = i
		}
	}
	return all, unknown
}

// compare pairs the samples by seed, as Compare does, if at least half of each point's seeds are common. It returns nil if lower bounds
// leave the direction open. unknown says that they leave open whether the later point is worse.
func (c *Curve) compare(before, after *Point, threshold float64) (_ *Change, unknown bool) {
	earlier := map[uint64]Sample{}
	for _, s := range before.Samples {
		earlier[s.Seed] = s
	}
	t := newTable()
	var others []Sample
	for _, s := range after.Samples {
		if e, found := earlier[s.Seed]; found {
			c.addSamples(t, e, s, growthBetween(before, after, s.Seed, s.Seed))
		} else {
			others = append(others, s)
		}
	}
	if 2*t.tried < min(len(before.Samples), len(after.Samples)) {
		t = newTable()
		median := func(p *Point) Sample { return Sample{Value: p.Median, AtLeast: p.AtLeast} }
		c.addSamples(t, median(before), median(after), noGrowth)
		return c.compareUnpaired(before, after, threshold), len(t.unknown(threshold)) > 0
	}
	for _, s := range others {
		if t.lacksSeeds() {
			against := newTable()
			for _, e := range before.Samples {
				c.addSamples(against, e, s, growthBetween(before, after, e.Seed, s.Seed))
			}
			t.addUnpaired(against)
		}
	}
	for _, v := range slices.Concat(t.all, t.worst.all) {
		v.changed = len(v.seeds)
	}
	if unknown = len(t.unknown(threshold)) > 0; len(t.all) == 0 {
		return nil, unknown
	}
	return t.change(t.all[0], threshold), unknown
}

func (c *Curve) addSamples(t *table, before, after Sample, g growth) {
	if t.worst != nil {
		was, is := worstCase(c.metricOf(before), c.metricOf(after))
		c.addSamples(t.worst, Sample{Value: Amount(was.Value)}, Sample{Seed: after.Seed, Value: Amount(is.Value)}, g)
	}
	if t.tried++; before.AtLeast || after.AtLeast {
		t.addBounds(c.metricOf(before), c.metricOf(after), after.Seed)
	} else {
		t.add(c.metric, after.Seed, float64(before.Value), float64(after.Value)).discount(g, g.explains(&c.metric))
	}
}

func (c *Curve) metricOf(s Sample) Metric {
	m := c.metric
	m.Value, m.AtLeast = float64(s.Value), s.AtLeast
	return m
}

// compareUnpaired compares samples of different seeds. If they are too few for the test, an improvement needs disjoint ranges.
func (c *Curve) compareUnpaired(before, after *Point, threshold float64) *Change {
	if was, is := before.Range(), after.Range(); was.Below(is) != known.Yes && is.Below(was) != known.Yes {
		return nil
	}
	x, y := before.values(), after.values()
	change := &Change{Metric: c.metric, Before: float64(before.Median), After: float64(after.Median), Seeds: min(len(x), len(y))}
	change.fewSeeds = change.Seeds < MinSeeds
	change.Difference = change.After - change.Before
	beyondChance := change.isWorse(change.Difference) || slices.Min(y) > slices.Max(x) || slices.Max(y) < slices.Min(x)
	if change.Seeds >= MinSeeds {
		beyondChance = statistics.RankSum(x, y) <= significance
	}
	v := &values{Metric: c.metric, before: x[:change.Seeds], after: y[:change.Seeds]}
	change.Clear = beyondChance && math.Abs(change.Difference) > v.limit(change.Before, threshold)
	change.Regression = change.Clear && change.isWorse(change.Difference)
	if change.Regression && change.Seeds > 0 {
		g := growthBetween(before, after, before.Samples[0].Seed, after.Samples[0].Seed)
		if factor := g.explains(&c.metric); factor > 1 && change.After/factor-change.Before <= v.limit(change.Before, threshold) {
			change.Regression, change.excuse = false, g.String()
		}
	}
	return change
}

// growthBetween compares the work of a run of each point. Points that Curves has not made have none.
func growthBetween(before, after *Point, earlierSeed, laterSeed uint64) growth {
	was, is := before.work[earlierSeed], after.work[laterSeed]
	if was == nil || is == nil {
		return noGrowth
	}
	return growthOf(was, is)
}

// Severity says how bad it is if the metric becomes worse.
func (c *Curve) Severity() sheet.Severity {
	v := values{Metric: c.metric}
	for _, p := range c.Points {
		if p != nil {
			v.after = append(v.after, float64(p.Median))
		}
	}
	v.before = v.after[:min(len(v.after), 1)]
	return (&Change{Metric: c.metric, successRate: len(v.before) > 0 && v.isSuccessRate()}).severity()
}

// Optional reports whether a run may lack the metric although nothing has changed about what is measured.
func (c *Curve) Optional() bool { return c.metric.Optional || c.metric.Grows }
