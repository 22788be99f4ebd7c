package comparison

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
)

// BoundRow is the name under which summaries and the ranking have the lower bound of a metric.
const BoundRow = "bound"

// boundError is the share by which rounding may put a value below its bound.
const boundError = 1e-9

// lowerBounds returns the bound of a metric for each seed. That is the least among the runs of the candidates that can win, whose pods may
// have come and gone at slightly different times. A candidate whose pods wait longer than another's does not count. It returns nil if one
// of these runs has no bound. It also does if one has beaten its bound, as a scheduler can that ignores taints.
func (d *Document) lowerBounds(scenario string, m *Metric) []float64 {
	eligible, seeds := d.eligible(scenario), d.complete(scenario)
	if len(eligible) == 0 || m.JudgedAt != nil || slices.Contains(d.Schedulers, BoundRow) {
		return nil
	}
	eligible = slices.DeleteFunc(slices.Clone(eligible), func(a string) bool {
		return slices.ContainsFunc(eligible, func(b string) bool { return d.waitsMore(scenario, m, a, b) })
	})
	isOwn := func(x catalogue.Measure) bool { return x.Metric == m.Name && x.At == nil }
	bounds := slices.Repeat([]float64{math.Inf(1)}, len(seeds))
	for i := range d.runs {
		r := &d.runs[i]
		seed := slices.Index(seeds, r.Seed)
		if r.Scenario != scenario || seed < 0 || !slices.Contains(eligible, r.Scheduler) {
			continue
		}
		bound, value := slices.IndexFunc(r.LowerBounds, isOwn), slices.IndexFunc(r.Measures, isOwn)
		if bound < 0 || value < 0 || r.Measures[value].Value < (1-boundError)*r.LowerBounds[bound].Value {
			return nil
		}
		bounds[seed] = min(bounds[seed], r.LowerBounds[bound].Value)
	}
	return bounds
}

// summariseBounds must be called after the exclusions of a scenario are known.
func (d *Document) summariseBounds(scenario string) {
	if !slices.ContainsFunc(d.runs, func(r Run) bool { return len(r.LowerBounds) > 0 }) {
		return
	}
	for i := range d.Metrics {
		d.addSummary(scenario, BoundRow, d.Metrics[i].Name, nil, d.lowerBounds(scenario, &d.Metrics[i]))
	}
}

// bound returns the summary of a metric's lower bound, or nil.
func (d *Document) bound(scenario string, m *Metric) *Summary {
	if slices.Contains(d.Schedulers, BoundRow) {
		return nil
	}
	return d.Summary(scenario, BoundRow, m.Name, nil)
}

// aboveBound returns a sentence that says how far the first candidate is from the bound of a metric, if there is one.
func (d prose) aboveBound(scenario string, m *Metric) []string {
	bound := d.bound(scenario, m)
	if bound == nil || bound.Median == 0 {
		return nil
	}
	leader := d.eligible(scenario)[0]
	distance := "reaches"
	if gap := d.Summary(scenario, leader, m.Name, nil).Median/bound.Median - 1; gap > boundError {
		distance = "is " + units.RoundedPercent(gap) + " above"
	}
	return []string{fmt.Sprintf("%s %s the bound of %s for this work at these times", leader, distance, m.Amount(bound.Median))}
}

// otherBounds is aboveBound for the metrics that do not decide.
func (d prose) otherBounds(scenario string) (lines []string) {
	for _, m := range d.judged(scenario) {
		if text := d.aboveBound(scenario, m); text != nil && m != d.Deciding(scenario) {
			lines = append(lines, capital(m.Title)+": "+text[0]+".")
		}
	}
	return lines
}
