package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// metricNeverFit counts the jobs that a run left out, because its nodes are too few or too small for them.
const metricNeverFit = "jobs_never_fit"

// varied reports whether the scenarios are points of curves.
func (d *Document) varied() bool {
	return len(d.Scenarios) > 0 && !slices.ContainsFunc(d.Scenarios, func(x Scenario) bool { return x.Varied == "" })
}

// unfit returns the number of jobs that do not fit at a point of a curve. The figures of such a point look better than they are.
func (d *Document) unfit(scenario string) (jobs int) {
	if !d.varied() {
		return 0
	}
	for _, name := range d.candidates() {
		if x := d.Summary(scenario, name, metricNeverFit, nil); x != nil {
			jobs = max(jobs, int(math.Ceil(x.Median)))
		}
	}
	return jobs
}

// leftOut reports whether a point has no part in the result: not all jobs fit, and no run fails.
func (d *Document) leftOut(scenario string) bool {
	fails := func(e Exclusion) bool { return e.Scenario == scenario && e.Code == CodeRunsFail }
	return d.unfit(scenario) > 0 && !slices.ContainsFunc(d.Excluded, fails)
}

func doNotFit(jobs int) string {
	if jobs == 1 {
		return "1 job does not fit"
	}
	return units.Count(jobs, "job") + " do not fit"
}

// point is a scenario on a curve.
type point struct {
	*Scenario
	unfit int
	// winner is empty if no candidate is better than all others, or if not all jobs fit.
	winner string
}

func (p point) label() string { return cmp.Or(p.Label, chart.Number(p.Value)) }

// pointsView shows a document whose scenarios are points of curves.
type pointsView struct {
	view
	// byCurve has the points of each curve in ascending order.
	byCurve [][]point
}

func pointsOf(d *Document) pointsView {
	v := pointsView{view: viewOf(d)}
	for i := range d.Scenarios {
		p := point{Scenario: &d.Scenarios[i], unfit: d.unfit(d.Scenarios[i].Name)}
		if eligible := d.eligible(p.Name); p.unfit == 0 && len(eligible) > 0 && len(v.rivals(p.Name)) == 0 {
			p.winner = eligible[0]
		}
		at := slices.IndexFunc(v.byCurve, func(curve []point) bool { return curve[0].Curve == p.Curve })
		if at < 0 {
			at, v.byCurve = len(v.byCurve), append(v.byCurve, nil)
		}
		v.byCurve[at] = append(v.byCurve[at], p)
	}
	for _, curve := range v.byCurve {
		slices.SortStableFunc(curve, func(a, b point) int { return cmp.Compare(a.Value, b.Value) })
	}
	return v
}

func (v pointsView) deciding() *Metric { return v.Deciding(v.Scenarios[0].Name) }

// result says in one sentence who is best where.
func (v pointsView) result() []string {
	unfit := v.where(func(p point) bool { return p.unfit > 0 })
	if v.count(func(p point) bool { return p.unfit == 0 }) == 0 {
		return []string{"nothing to compare: some jobs do not fit " + unfit}
	}
	parts := v.winners()
	if open := v.where(func(p point) bool { return p.unfit == 0 && p.winner == "" }); open != "" {
		parts = append(parts, "there is no single winner "+open)
	}
	if unfit != "" {
		parts = append(parts, "some jobs do not fit "+unfit)
	}
	parts[0] = "in " + v.deciding().Title + v.deciding().point() + ", " + parts[0]
	return parts
}

// winners has a clause for each candidate that wins somewhere, beginning with the one that does so most often.
func (v pointsView) winners() (parts []string) {
	wins := func(name string) func(point) bool { return func(p point) bool { return p.winner == name } }
	names := v.candidates()
	slices.SortStableFunc(names, func(a, b string) int { return v.count(wins(b)) - v.count(wins(a)) })
	for _, name := range names {
		switch where := v.where(wins(name)); {
		case where == "":
		case len(names) == 1:
			parts = append(parts, name+" reaches "+v.extremes(name))
		default:
			parts = append(parts, name+" is best "+where)
		}
	}
	return parts
}

// extremes writes the least and the largest median of the only candidate.
func (v pointsView) extremes(name string) string {
	m, low, high := v.deciding(), math.Inf(1), math.Inf(-1)
	for _, p := range slices.Concat(v.byCurve...) {
		if x := v.Summary(p.Name, name, m.Name, m.JudgedAt); x != nil && p.winner == name {
			low, high = min(low, x.Median), max(high, x.Median)
		}
	}
	return strings.Join(slices.Compact([]string{m.Amount(low), m.Amount(high)}), " to ")
}

func (v pointsView) count(matches func(point) bool) (n int) {
	for _, p := range slices.Concat(v.byCurve...) {
		if matches(p) {
			n++
		}
	}
	return n
}

// longestPlaces is the width above which a list of points is replaced by their number.
const longestPlaces = 56

// where names some points, as in "at nodes=4,8". It returns "" if there are none.
func (v pointsView) where(matches func(point) bool) string {
	n := v.count(matches)
	text := v.places(matches)
	switch {
	case n == 0:
		return ""
	case n == len(v.Scenarios) && n > 1:
		return "at every point"
	case layout.Width(text) > longestPlaces:
		return fmt.Sprintf("at %d of %s", n, units.Count(len(v.Scenarios), "point"))
	}
	return "at " + text
}

// places lists some points. It does not name the curves if the same values match on each of them.
func (v pointsView) places(matches func(point) bool) string {
	var plain, named []string
	for _, curve := range v.byCurve {
		var values []string
		for _, p := range curve {
			if matches(p) {
				values = append(values, p.label())
			}
		}
		text := curve[0].Varied + "=" + strings.Join(values, ",")
		plain = append(plain, text)
		if len(values) > 0 {
			named = append(named, text+withCurve(curve))
		}
	}
	if len(slices.Compact(plain)) == 1 {
		return plain[0]
	}
	return strings.Join(named, " and ")
}

// withCurve continues a text with the name of a curve, if it has one.
func withCurve(curve []point) string {
	if curve[0].Curve == "" {
		return ""
	}
	return " with " + curve[0].Curve
}

// pointNotes returns the notes. That nothing waits or differs is to be expected at one end of a curve.
// It is only said if it is so everywhere.
func (v pointsView) pointNotes() []reports.Note {
	busy := v.count(func(p point) bool { return p.unfit == 0 && len(v.idleNotes(p.Name)) == 0 })
	differing := v.count(func(p point) bool {
		repeatsAnother := func(name string) bool { return v.sameBehaviorNote(p.Name, name) != "" }
		return p.unfit == 0 && !slices.ContainsFunc(v.candidates(), repeatsAnother)
	})
	return slices.DeleteFunc(v.notes(), func(n reports.Note) bool {
		return n.Code == codeClusterIdle && busy > 0 || n.Code == CodeNoDifference && differing > 0
	})
}

// brief has the result, a line for each point, and the notes.
func (v pointsView) brief() string {
	lines := []string{cmp.Or(v.Partial, strings.Join(v.result(), "; "))}
	for _, p := range slices.Concat(v.byCurve...) {
		switch {
		case p.unfit > 0:
			lines = append(lines, p.Name+": "+doNotFit(p.unfit))
		case v.Partial == "":
			lines = append(lines, p.Name+": "+v.headline(p.Name))
		}
		if !v.leftOut(p.Name) {
			for _, text := range v.exclusionLines(p.Name) {
				lines = append(lines, p.Name+": "+text)
			}
		}
	}
	for _, n := range v.pointNotes() {
		lines = append(lines, "note: "+n.Message)
	}
	lines = slices.Concat(lines, v.experiments(), []string{"outcome " + v.Outcome})
	for i := range lines {
		lines[i] = layout.OneLine(lines[i])
	}
	return strings.Join(lines, "\n")
}
