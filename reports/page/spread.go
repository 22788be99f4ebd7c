package page

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// spread shows a figure for all seeds of a scenario.
type spread struct {
	Name, Bound string
	// Range is the least and the greatest value, and Missing the number of seeds without one.
	Range, Median string
	Missing       int
	Ticks         []tick
	Dots          []dot
	// Limit is the position of the bound, or nil.
	Limit *float64

	samples []sample
	limit   *float64
	// own is true for a measure of the scenario.
	own bool
}

// sample is a figure of one run.
type sample struct {
	seed   uint64
	value  float64
	text   string
	failed bool
	// atLeast says that the value is only a lower bound.
	atLeast bool
}

// shown returns the value for people.
func (s sample) shown() string {
	if s.atLeast {
		return "at least " + s.text
	}
	return s.text
}

// dot stands for the seeds at one position.
type dot struct {
	X      float64
	Title  string
	Failed bool
}

// spreadList collects figures by name, in the order in which they first occur.
type spreadList struct {
	all   []*spread
	byKey map[string]*spread
}

func (l *spreadList) add(key, name string, s sample) *spread {
	row := l.byKey[key]
	if row == nil {
		row = &spread{Name: name}
		l.all, l.byKey[key] = append(l.all, row), row
	}
	row.samples = append(row.samples, s)
	return row
}

// addReading returns the figure's row, or nil if the reading has no number.
func (l *spreadList) addReading(key, name string, seed uint64, verdict reports.Verdict, r *reports.Reading) *spread {
	if r == nil || r.Number == nil {
		return nil
	}
	// An expression with several comparisons may fail for another one with each seed.
	row := l.add(key+"\x00"+r.Operand, name, sample{seed: seed, value: *r.Number, text: r.Value, failed: verdict == reports.Failed})
	if !reports.IsThreshold(r.Bound) {
		return row
	}
	if len(row.samples) == 1 {
		row.Bound, row.limit = r.Bound, r.Limit
	} else if row.Bound != r.Bound {
		row.Bound, row.limit = "", nil
	}
	return row
}

func (l *spreadList) addSeconds(key, name string, seed uint64, seconds float64) {
	l.add(key, name, sample{seed: seed, value: seconds, text: units.Seconds(seconds)})
}

func (l *spreadList) addRun(r *reports.Report) {
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if e.Kind == "eventually" && e.Verdict == reports.Held && e.At != nil {
			l.addSeconds("at "+e.ID, e.Title()+": true at", r.Seed, *e.At)
		}
		l.addReading("expectation "+e.ID, e.Title(), r.Seed, e.Verdict, e.Reading)
	}
	for i := range r.Measures {
		m := &r.Measures[i]
		exact := *m
		exact.AtLeast = false // The scale follows from the text of the number alone.
		if row := l.addReading("measure "+m.ID, r.NameSteps(m.Title()), r.Seed, m.Verdict, exact.Reading()); row != nil {
			row.own, row.samples[len(row.samples)-1].atLeast = true, m.AtLeast
		}
	}
	for i := range r.Traffic {
		t := &r.Traffic[i]
		l.add("lost "+t.Step, "Lost requests of "+r.NameSteps(t.Step),
			sample{seed: r.Seed, value: float64(t.Failed), text: units.Grouped(t.Failed)})
	}
	for _, each := range latencies(r) {
		if each.main {
			l.addSeconds("latency "+each.key, each.Title+", p99", r.Seed, each.P99)
		}
	}
	for i := range r.Timeline {
		if s := &r.Timeline[i]; s.Convergence != nil {
			l.addSeconds("convergence "+s.ID, "Time to converge after "+r.NameSteps(s.ID), r.Seed, *s.Convergence)
		}
	}
}

// spreads returns the figures that have a bound or differ between the runs: first those that failed, then those with a bound,
// and then the scenario's other measures.
func spreads(runs []*reports.Report) []*spread {
	if len(runs) < 2 {
		return nil
	}
	list := spreadList{byKey: map[string]*spread{}}
	for _, r := range runs {
		list.addRun(r)
	}
	for _, s := range list.all {
		s.draw(len(runs))
	}
	rank := func(s *spread) int {
		switch {
		case slices.ContainsFunc(s.Dots, func(d dot) bool { return d.Failed }):
			return 0
		case s.Bound != "":
			return 1
		case s.own:
			return 2
		}
		return 3
	}
	all := slices.DeleteFunc(list.all, func(s *spread) bool { return rank(s) >= 2 && s.Range == s.samples[0].shown() })
	slices.SortStableFunc(all, func(a, b *spread) int { return rank(a) - rank(b) })
	return all
}

// spreadSection draws the figures of all seeds of a scenario.
func (g *group) spreadSection() sheet.Section {
	all := spreads(g.runs)
	if len(all) == 0 {
		return sheet.Section{}
	}
	return sheet.Section{HTML: render("spreads", struct {
		Seeds  int
		Failed string
		Rows   folded[*spread]
	}{len(g.runs), g.failedSeeds(), fold(all, shownSpreads)})}
}

// scale returns the one that writes the greatest value as its reading does. A report does not have the unit in any other form.
func (s *spread) scale() (chart.Scale, bool) {
	most, limits := s.samples[len(s.samples)-1], []float64(nil)
	if s.limit != nil {
		limits = append(limits, *s.limit)
	}
	switch number := units.Number(most.value, limits...); {
	case most.text == units.Seconds(most.value, limits...), most.text == units.Seconds(most.value):
		return chart.Durations, true
	case most.text == units.Percent(most.value, limits...):
		return chart.Shares, true
	case most.text == count(most.value):
		return chart.Scale{Step: chart.Counts.Step, Format: count}, true
	default:
		unit, found := strings.CutPrefix(most.text, number)
		return chart.Scale{Step: chart.Numbers.Step, Format: func(x float64) string { return chart.Number(x) + unit }}, found
	}
}

// ranked returns the i-th smallest value for people. It is only a lower bound if a smaller one is.
func (s *spread) ranked(i int) string {
	one := s.samples[i]
	one.atLeast = slices.ContainsFunc(s.samples[:i+1], func(s sample) bool { return s.atLeast })
	return one.shown()
}

func (s *spread) draw(runs int) {
	slices.SortStableFunc(s.samples, func(a, b sample) int { return cmp.Compare(a.value, b.value) })
	least, most := s.samples[0], s.samples[len(s.samples)-1]
	s.Range, s.Missing = between(least.shown(), s.ranked(len(s.samples)-1)), runs-len(s.samples)
	if n := len(s.samples); n > 2 {
		s.Median = between(s.ranked((n-1)/2), s.ranked(n/2))
	}
	low, high := least.value, most.value
	if s.limit != nil {
		low, high = min(low, *s.limit), max(high, *s.limit)
	}
	axis := chart.Axis{From: low, To: high}
	if scale, known := s.scale(); known && low < high && !math.IsInf(high-low, 0) {
		axis = scale.Axis(low, high, 2)
	}
	at := func(value float64) float64 { return math.Round(2*axis.Percent(value)) / 2 }
	for _, t := range axis.Ticks {
		s.Ticks = withTick(s.Ticks, newTick(at(t.At), t.Label))
	}
	if s.limit != nil {
		s.Limit = new(at(*s.limit))
	}
	for rest := s.samples; len(rest) > 0; {
		first := rest[0]
		var seeds []uint64
		for len(rest) > 0 && at(rest[0].value) == at(first.value) && rest[0].failed == first.failed {
			seeds, rest = append(seeds, rest[0].seed), rest[1:]
		}
		s.Dots = append(s.Dots, dot{at(first.value), fmt.Sprintf("seed %s: %s", units.Numbers(seeds), first.shown()), first.failed})
	}
}
