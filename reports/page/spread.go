package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// spread shows a figure for all seeds of a scenario, on an axis from Low to High.
type spread struct {
	Name, Bound string
	// Range is the least and the greatest value, and Missing the number of seeds without one.
	Range, Median string
	Missing       int
	Low, High     string
	Dots          []dot
	// Limit is the position of the bound, or nil.
	Limit *float64

	samples []sample
	limit   *float64
}

// sample is a figure of one run.
type sample struct {
	seed   uint64
	value  float64
	text   string
	failed bool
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

func (l *spreadList) addReading(key, name string, seed uint64, verdict reports.Verdict, r *reports.Reading) {
	if r == nil || r.Number == nil {
		return
	}
	// An expression with several comparisons may fail for another one with each seed.
	row := l.add(key+"\x00"+r.Operand, name, sample{seed, *r.Number, r.Value, verdict == reports.Failed})
	if len(row.samples) == 1 {
		row.Bound, row.limit = r.Bound, r.Limit
	} else if row.Bound != r.Bound {
		row.Bound, row.limit = "", nil
	}
}

func (l *spreadList) addSeconds(key, name string, seed uint64, seconds float64) {
	l.add(key, name, sample{seed: seed, value: seconds, text: layout.Seconds(seconds)})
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
		l.addReading("measure "+m.ID, r.NameSteps(m.Title()), r.Seed, m.Verdict, m.Reading())
	}
	for i := range r.Traffic {
		t := &r.Traffic[i]
		l.add("lost "+t.Step, "Lost requests of "+r.NameSteps(t.Step), sample{seed: r.Seed, value: float64(t.Failed), text: layout.Grouped(t.Failed)})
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

// spreads returns the figures that have a bound or differ between the runs: first those that failed, and then those with a bound.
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
		}
		return 2
	}
	all := slices.DeleteFunc(list.all, func(s *spread) bool { return rank(s) == 2 && s.Low == s.High })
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

func (s *spread) draw(runs int) {
	sorting.Stable(s.samples, func(a, b sample) int { return cmp.Compare(a.value, b.value) })
	least, most := s.samples[0], s.samples[len(s.samples)-1]
	s.Range, s.Missing = between(least.text, most.text), runs-len(s.samples)
	if n := len(s.samples); n > 2 {
		s.Median = between(s.samples[(n-1)/2].text, s.samples[n/2].text)
	}
	if s.limit != nil && *s.limit < least.value {
		least = sample{value: *s.limit, text: "bound"}
	} else if s.limit != nil && *s.limit > most.value {
		most = sample{value: *s.limit, text: "bound"}
	}
	s.Low, s.High = least.text, most.text
	at := func(value float64) float64 {
		if least.value == most.value {
			return 50
		}
		return float64(int(200*(value-least.value)/(most.value-least.value))) / 2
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
		s.Dots = append(s.Dots, dot{at(first.value), fmt.Sprintf("seed %s: %s", layout.Numbers(seeds), first.text), first.failed})
	}
}
