package comparison

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// The reasons why a scheduler cannot win.
const (
	// CodeRunsFail means that at least one of its runs has a finding. It cannot win in any metric.
	CodeRunsFail reports.Code = "runs-fail"
	// CodePlacesLess means that it leaves more pods without a node than another one. It cannot win in metrics that have a Guard.
	CodePlacesLess reports.Code = "places-less"
)

// Exclusion says that a scheduler cannot win in a metric.
type Exclusion struct {
	Scenario  string       `json:"scenario"`
	Scheduler string       `json:"scheduler"`
	Metric    string       `json:"metric"`
	Code      reports.Code `json:"code"`
	// Than is the scheduler that places more, for CodePlacesLess, or that is faster, for CodeTakesLonger.
	Than string `json:"than,omitempty"`
}

// contender is a scheduler in one metric of a scenario.
type contender struct{ scenario, scheduler, metric string }

// exclude finds the schedulers that cannot win in a metric.
func (d *Document) exclude(scenario string, m *Metric) {
	if m.Better == catalogue.Neither {
		return
	}
	candidates := d.candidates()
	passing := slices.DeleteFunc(slices.Clone(candidates), func(s string) bool { return len(d.failingSeeds(scenario, s)) > 0 })
	var found []Exclusion
	for _, s := range candidates {
		e := Exclusion{Scenario: scenario, Scheduler: s, Metric: m.Name, Code: CodeRunsFail}
		if slices.Contains(passing, s) {
			if e.Code, e.Than = d.handicap(scenario, m, s, passing); e.Code == "" {
				continue
			}
		}
		found, d.excluded[contender{scenario, s, m.Name}] = append(found, e), e
	}
	if m == d.Deciding(scenario) {
		d.Excluded = append(d.Excluded, found...)
	}
}

// candidates returns the schedulers without the bounds and the reference.
func (d *Document) candidates() []string {
	return slices.DeleteFunc(d.named(), func(s string) bool { return slices.Contains(d.Bounds, s) })
}

// exclusion returns why a scheduler cannot win in a metric. Its Code is empty if the scheduler can.
func (d *Document) exclusion(scenario, scheduler string, m *Metric) Exclusion {
	return d.excluded[contender{scenario, scheduler, m.Name}]
}

// workTolerance is the share by which a scheduler may allocate less than another one and still count as doing the same work. On traces that
// overload the cluster, every scheduler leaves some pods out, and which ones is partly chance.
const workTolerance = .01

// placesLess reports whether a leaves more pods without a node than b, for a time or for good. No cycle of schedulers can each
// place less than the next.
func (d *Document) placesLess(scenario string, m *Metric, a, b string) bool {
	return d.leavesMoreUndone(scenario, m, a, b) ||
		m.Guard != "" && d.leadsByWaiting(scenario, m, a, b) && !d.leavesMoreUndone(scenario, m, b, a)
}

// leavesMoreUndone compares two schedulers in the guard of a metric.
func (d *Document) leavesMoreUndone(scenario string, m *Metric, a, b string) bool {
	i := slices.IndexFunc(d.Metrics, func(guard Metric) bool { return guard.Name == m.Guard })
	if i < 0 || a == b || m.Guard == catalogue.MeanPending {
		return false
	}
	guard, at := &d.Metrics[i], m.JudgedAt
	if guard.JudgedAt == nil {
		at = nil
	}
	x, y := d.values(scenario, a, guard.Name, at), d.values(scenario, b, guard.Name, at)
	switch {
	case len(x) == 0 || len(y) == 0:
		return false
	case guard.Better == catalogue.Higher:
		return statistics.Median(x) < (1-workTolerance)*statistics.Median(y)
	}
	return statistics.Median(x) > statistics.Median(y) || slices.Max(x) > 0 && slices.Max(y) == 0
}

// withdrawVerdict withdraws a verdict in favour of a scheduler that cannot win. Of two that both place less than a third, one can still be
// better than the other.
func (d *Document) withdrawVerdict(v *Verdict, m *Metric) {
	e := d.exclusion(v.Scenario, v.A, m)
	if v.Decision != Equal && (e.Code == CodeRunsFail || e.Code == CodePlacesLess && d.placesLess(v.Scenario, m, v.A, v.B)) {
		v.Decision, v.Excluded = Undecided, e.Code
	} else if v.Decision != Equal && e.Code != "" && d.takesLonger(v.Scenario, m, v.A, v.B) {
		v.Decision, v.Excluded = Undecided, CodeTakesLonger
	} else if v.Decision != Equal && d.leadMayBeTiming(v, m) {
		v.Decision, v.Excluded = Undecided, reports.CodeRealProgram
	}
}

// ranked returns the schedulers that were measured in a metric: first those that can win, then those that place less, then those that
// fail, each by their median. Bounds are not included.
func (d *Document) ranked(scenario string, m *Metric) []string {
	order := d.byMedian(scenario, m)
	class := func(s string) int {
		return slices.Index([]reports.Code{"", CodeTakesLonger, CodePlacesLess, CodeRunsFail}, d.exclusion(scenario, s, m).Code)
	}
	slices.SortStableFunc(order, func(a, b string) int { return cmp.Compare(class(a), class(b)) })
	return order
}

// eligible returns the schedulers that can win in the deciding metric, best first.
func (d *Document) eligible(scenario string) []string {
	m := d.Deciding(scenario)
	return slices.DeleteFunc(d.ranked(scenario, m), func(s string) bool { return d.exclusion(scenario, s, m).Code != "" })
}

// Decided reports whether each scenario has a scheduler that passes all checks and was measured in the deciding metric, and whether
// no winner depends on a lower bound. Points of curves at which some jobs do not fit need none, but there must be another point.
func (d *Document) Decided() bool {
	if d.varied() && !slices.ContainsFunc(d.Scenarios, func(s Scenario) bool { return d.unfit(s.Name) == 0 }) {
		return false
	}
	return !slices.ContainsFunc(d.Scenarios, func(s Scenario) bool {
		return (len(d.eligible(s.Name)) == 0 || d.winnerIsUnknown(s.Name)) && !d.leftOut(s.Name)
	})
}

// whyExcluded continues a sentence about a scheduler with the reason why it cannot win in the deciding metric. It returns "" if it can.
func (d *Document) whyExcluded(scenario, scheduler string) string {
	switch e := d.exclusion(scenario, scheduler, d.Deciding(scenario)); e.Code {
	case CodeRunsFail:
		return d.fails(scenario, scheduler)
	case CodePlacesLess:
		return d.shortfall(scenario, d.Deciding(scenario), scheduler, e.Than) + " than " + e.Than + d.rarely(scenario, scheduler)
	case CodeTakesLonger:
		return "is ahead of " + e.Than + " only because its runs take longer"
	}
	return ""
}

// rarely counts the seeds with which a scheduler has left work undone, if they are too few to show in the median. Otherwise it is empty.
func (d *Document) rarely(scenario, scheduler string) string {
	values := d.values(scenario, scheduler, d.Deciding(scenario).Guard, nil)
	some := slices.DeleteFunc(slices.Clone(values), func(x float64) bool { return x == 0 })
	if len(some) == 0 || statistics.Median(values) > 0 {
		return ""
	}
	return fmt.Sprintf(", with %d of %d seeds", len(some), len(values))
}
