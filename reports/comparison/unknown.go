package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/known"
)

// CodeLowerBounds is the code of the note that a run has lower bounds, and the reason why a verdict that depends on them does not count.
const CodeLowerBounds reports.Code = "lower-bounds"

// RangeOf returns the values that a measure may have.
func RangeOf(m catalogue.Measure) known.Range {
	if m.AtLeast {
		return known.AtLeast(m.Value)
	}
	return known.Exactly(m.Value)
}

// withdrawUnknown withdraws a verdict that has read a lower bound, unless A is ahead in each such seed whatever the true values are.
// These can then only add to its lead.
func (d *Document) withdrawUnknown(v *Verdict, m *Metric) {
	x, y := d.measures(v.Scenario, v.A, m.Name, m.JudgedAt), d.measures(v.Scenario, v.B, m.Name, m.JudgedAt)
	if m.Better == catalogue.Higher {
		x, y = y, x
	}
	for i := range x {
		isAhead := v.Decision != Equal && RangeOf(x[i]).Below(RangeOf(y[i])) == known.Yes
		if v.Excluded == "" && (x[i].AtLeast || y[i].AtLeast) && !isAhead {
			v.Decision, v.Excluded = Undecided, CodeLowerBounds
		}
	}
}

// winnerIsUnknown reports whether lower bounds leave open if the first candidate beats another one that can win.
func (d *Document) winnerIsUnknown(scenario string) bool {
	eligible := d.eligible(scenario)
	return len(eligible) > 1 && slices.ContainsFunc(d.Against(scenario, eligible[0], d.Deciding(scenario).Name), func(v Verdict) bool {
		return v.Excluded == CodeLowerBounds && slices.Contains(eligible, v.B)
	})
}
