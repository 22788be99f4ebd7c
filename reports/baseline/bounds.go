package baseline

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/known"
)

// LongerRuns says how to get a verdict on a lower bound.
const LongerRuns = "for a verdict, let the runs of both versions last until nothing waits any more"

func rangeOf(value float64, atLeast bool) known.Range {
	if atLeast {
		return known.AtLeast(value)
	}
	return known.Exactly(value)
}

// Range returns the values that the median may have.
func (p *Point) Range() known.Range { return rangeOf(float64(p.Median), p.AtLeast) }

// addBounds adds values of which one or both are lower bounds, if they show which is greater.
func (t *table) addBounds(before, after Metric, seed uint64) {
	was, is := rangeOf(before.Value, before.AtLeast), rangeOf(after.Value, after.AtLeast)
	if was == is {
		if after.Better == catalogue.Lower && !math.IsInf(was.Least, 1) {
			t.equalBounds = appendMetric(t.equalBounds, after)
		}
		return
	}
	if was.Below(is) == known.Yes || is.Below(was) == known.Yes {
		t.add(after, seed, before.Value, after.Value)
	} else if !math.IsInf(was.Least, 1) {
		t.cutShort = appendMetric(t.cutShort, after)
	}
	t.bounded = appendMetric(t.bounded, after)
}

// worstCase replaces the lower bounds of a metric by the values that are worst for the later run.
func worstCase(before, after Metric) (_, _ Metric) {
	switch was, is := rangeOf(before.Value, before.AtLeast), rangeOf(after.Value, after.AtLeast); {
	case was == is:
	case after.Better == catalogue.Lower:
		after.Value = is.Most
	case after.Better == catalogue.Higher:
		before.Value = was.Most
	}
	before.AtLeast, after.AtLeast = false, false
	return before, after
}

// worstCases is worstCase for the metrics of two runs.
func worstCases(before, after []Metric) (_, _ []Metric) {
	before, after = slices.Clone(before), slices.Clone(after)
	for i := range after {
		if j := slices.IndexFunc(before, func(m Metric) bool { return m.Name == after[i].Name }); j >= 0 {
			before[j], after[i] = worstCase(before[j], after[i])
		}
	}
	return before, after
}

// unknown returns the metrics that are not shown to be worse, but that are with some of the values that their lower bounds allow.
func (t *table) unknown(threshold float64) []Metric {
	isWorse := func(in *table, m *Metric) bool {
		v := in.index[m.Name]
		return v != nil && in.change(v, threshold).Regression
	}
	return slices.DeleteFunc(slices.Clone(t.bounded), func(m Metric) bool { return isWorse(t, &m) || !isWorse(t.worst, &m) })
}

// hasOtherInputs reports whether scenario or manifests are known to have changed. Otherwise equal lower bounds count as unchanged.
func (p pair) hasOtherInputs() bool {
	return p.before.Scenario.Inputs != "" && p.before.Scenario.Inputs != p.after.Scenario.Inputs
}

// newUnknownTime describes an input of unknown time that a change has added, or returns "". One that both versions have is assumed to
// take the same time in both.
func newUnknownTime(pairs []pair) string {
	var earlier []reports.NoteKey
	for _, p := range pairs {
		for i := range p.before.NoteValues {
			earlier = append(earlier, p.before.NoteValues[i].Key())
		}
	}
	for _, p := range pairs {
		for _, n := range p.after.NoteValues {
			if n.Code == reports.CodeUnknownTime && p.hasOtherInputs() && !slices.Contains(earlier, n.Key()) {
				return n.Message
			}
		}
	}
	return ""
}
