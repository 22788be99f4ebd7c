package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Check is something that must hold, with its result at each value.
type Check struct {
	Source reports.Source `json:"source,omitempty"`
	Title  string         `json:"title"`
	// Breaks has the neighbouring values between which the check changes from holding to failing, or back. It is empty if the values
	// have no order.
	Breaks  []Break   `json:"breaks"`
	Results []*Result `json:"results"`

	// row is the index of the expectation or measure in the reports.
	row int
	// ofJobs is true for the check that only judges the findings of fewerJobs.
	ofJobs bool
}

// Break is two neighbouring values.
type Break struct {
	Holds string `json:"holds"`
	Fails string `json:"fails"`
}

// Result is a check at one value. Its verdict is Failed if any seed fails, and Held only if all hold.
type Result struct {
	Verdict reports.Verdict `json:"verdict"`
	// Failed and Undecided are seeds.
	Failed    []uint64 `json:"failed,omitempty"`
	Undecided []uint64 `json:"undecided,omitempty"`
	// Finding is that of the first seed with the result's verdict, and Repeat the command that shows it again.
	Finding *reports.Finding `json:"finding,omitempty"`
	Repeat  string           `json:"repeat,omitempty"`

	// run is the one that has Finding.
	run *reports.Report
}

// judge fills in Whole and Checks.
func (d *Document) judge(runs [][]*reports.Report) {
	d.Whole, d.Checks = &Check{Title: "the whole run"}, declaredChecks(slices.Concat(runs...))
	others := []*Check{
		{Source: reports.SourceRun, Title: "as many jobs fit as at any other value (built-in check)", ofJobs: true},
		{Source: reports.SourcePromise, Title: "the guarantees of Kubernetes (built-in check)"}, {Source: reports.SourceStep, Title: "the scenario's steps"},
		{Source: reports.SourceController, Title: "no real controller breaks down (built-in check)"},
		{Source: reports.SourceObject, Title: "the state of all objects (built-in check)"}, {Source: reports.SourceRun, Title: "the run reaches its end"},
	}
	all := slices.Concat([]*Check{d.Whole}, d.Checks, others)
	for i, ofValue := range runs {
		for _, c := range all {
			c.Results = append(c.Results, &Result{Verdict: reports.Held})
		}
		for _, r := range ofValue {
			findings := slices.Concat(r.NamedFindings(), d.fewerJobs(r, runs))
			for _, c := range all {
				c.Results[i].add(r, c.verdictOf(r, findings))
			}
		}
	}
	for _, c := range all {
		d.findBreaks(c)
	}
	others = slices.DeleteFunc(others, func(c *Check) bool {
		return !slices.ContainsFunc(c.Results, func(r *Result) bool { return r.Finding != nil })
	})
	d.Checks = append(d.Checks, others...)
}

// declaredChecks returns the expectations and measures. They are matched by position, because their IDs may depend on the value.
func declaredChecks(runs []*reports.Report) []*Check {
	expectations, measures := []*Check{}, []*Check{}
	for _, r := range runs {
		for i := len(expectations); i < len(r.Expectations); i++ {
			expectations = append(expectations, &Check{Source: reports.SourceExpectation, Title: r.Expectations[i].Title(), row: i})
		}
		for i := range r.Measures {
			m := &r.Measures[i]
			if title := r.NameSteps(m.Title()) + ", " + m.Bound; i == len(measures) {
				measures = append(measures, &Check{Source: reports.SourceMeasure, Title: title, row: i})
			} else if measures[i].Title != title { // The bound is what varies.
				measures[i].Title = r.NameSteps(m.Title())
			}
		}
	}
	return append(expectations, measures...)
}

// judgement is a check in one run. An undecided one may lack a finding.
type judgement struct {
	verdict reports.Verdict
	finding *reports.Finding
}

func (c *Check) verdictOf(r *reports.Report, findings []reports.Finding) judgement {
	concerns := func(f reports.Finding) bool {
		return c.Source == "" || f.Source == c.Source && isFewerJobs(f) == c.ofJobs
	}
	verdict := reports.Held
	switch {
	case c.Source == reports.SourceExpectation && c.row < len(r.Expectations):
		verdict = r.Expectations[c.row].Verdict
		concerns = func(f reports.Finding) bool { return f.Source == c.Source && f.Subject == r.Expectations[c.row].ID }
	case c.Source == reports.SourceMeasure && c.row < len(r.Measures):
		verdict = r.Measures[c.row].Verdict
		concerns = func(f reports.Finding) bool { return f.Source == c.Source && f.Subject == r.Measures[c.row].ID }
	case c.Source == reports.SourceExpectation, c.Source == reports.SourceMeasure:
		return judgement{verdict: reports.NotSeen}
	case slices.ContainsFunc(findings, func(f reports.Finding) bool { return concerns(f) && !f.Undecided }):
		verdict = reports.Failed
	case slices.ContainsFunc(findings, concerns), r.Partial != "":
		verdict = reports.NotSeen
	}
	declared := c.Source == reports.SourceExpectation || c.Source == reports.SourceMeasure
	if i := slices.IndexFunc(findings, isFewerJobs); i >= 0 && declared && verdict == reports.Held {
		return judgement{reports.NotSeen, &findings[i]} // It might fail with the other jobs.
	}
	i := slices.IndexFunc(findings, func(f reports.Finding) bool { return concerns(f) && f.Undecided == (verdict == reports.NotSeen) })
	if verdict == reports.Held || i < 0 {
		return judgement{verdict: verdict}
	}
	return judgement{verdict, &findings[i]}
}

func (r *Result) add(run *reports.Report, j judgement) {
	switch j.verdict {
	case reports.Held:
		return
	case reports.Failed:
		r.Failed = append(r.Failed, run.Seed)
	default:
		r.Undecided = append(r.Undecided, run.Seed)
	}
	if r.Verdict != reports.Failed && r.Verdict != j.verdict {
		r.Verdict, r.Finding, r.Repeat, r.run = j.verdict, j.finding, run.Repeat, run
	}
}

func (d *Document) findBreaks(c *Check) {
	c.Breaks = []Break{}
	for i := 1; i < len(d.Numbers); i++ {
		switch before, after := c.Results[i-1].Verdict, c.Results[i].Verdict; {
		case before == reports.Held && after == reports.Failed:
			c.Breaks = append(c.Breaks, Break{Holds: d.Values[i-1], Fails: d.Values[i]})
		case before == reports.Failed && after == reports.Held:
			c.Breaks = append(c.Breaks, Break{Holds: d.Values[i], Fails: d.Values[i-1]})
		}
	}
}

// valuesWith returns the values at which a check has a verdict.
func (d *Document) valuesWith(c *Check, v reports.Verdict) (values []string) {
	for i, r := range c.Results {
		if r.Verdict == v {
			values = append(values, d.Values[i])
		}
	}
	return values
}

// valueToExplain returns the index of the value that shows best why a check does not hold: the first one next to a value at which it holds,
// else the first at which it fails, else the first at which it is undecided. It returns -1 if the check always holds.
func (d *Document) valueToExplain(c *Check) int {
	if len(c.Breaks) > 0 {
		return slices.Index(d.Values, c.Breaks[0].Fails)
	}
	for _, v := range []reports.Verdict{reports.Failed, reports.NotSeen} {
		if values := d.valuesWith(c, v); len(values) > 0 {
			return slices.Index(d.Values, values[0])
		}
	}
	return -1
}

// describeRange says at which values a check holds and fails, such as "holds up to nodes=500, and breaks at 1000".
func (d *Document) describeRange(c *Check) string {
	if d.isGrid() {
		return d.describeCells(c)
	}
	held, failed, undecided := d.valuesWith(c, reports.Held), d.valuesWith(c, reports.Failed), d.valuesWith(c, reports.NotSeen)
	if len(c.Breaks) == 1 && len(undecided) == 0 {
		b := c.Breaks[0]
		if c.Results[0].Verdict == reports.Held {
			return fmt.Sprintf("holds up to %s=%s, and breaks at %s", d.Name, b.Holds, b.Fails)
		}
		if len(failed) > 1 {
			return fmt.Sprintf("fails up to %s=%s, and holds from %s on", d.Name, b.Fails, b.Holds)
		}
		return fmt.Sprintf("breaks at %s=%s, and holds from %s on", d.Name, b.Fails, b.Holds)
	}
	var clauses []string
	prefix := d.Name + "="
	for _, part := range []struct {
		verb   string
		values []string
	}{{"holds", held}, {"fails", failed}, {"is not decided", undecided}} {
		switch {
		case len(part.values) == len(d.Values):
			return fmt.Sprintf("%s at every value of %s", part.verb, d.Name)
		case len(part.values) > 0:
			clauses, prefix = append(clauses, part.verb+" at "+prefix+strings.Join(part.values, ", ")), ""
		}
	}
	return strings.Join(clauses, "; ")
}

// seeds says in a few words how many seeds have a result's verdict.
func (d *Document) seeds(r *Result) string {
	all := units.Count(len(d.Seeds), "seed")
	switch r.Verdict {
	case reports.Held:
		return "holds"
	case reports.Failed:
		return fmt.Sprintf("fails with %d of %s", len(r.Failed), all)
	}
	return "is not decided"
}
