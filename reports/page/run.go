package page

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// runData is a report with its charts and tables.
type runData struct {
	*reports.Report
	ID    string
	State string // held, failed, undecided, or worse: held, but worse than the baseline
	// Group has all seeds of the scenario.
	Group  *group
	Answer reports.Answer
	// Headline is the answer, or the beginning of a finding that has no value and bound. Rest is what follows in that.
	Headline, Rest string
	Findings       []reports.Finding
	// Others are the findings beside the first that the table of objectives does not show.
	Others     folded[string]
	Causes     []cause
	Unready    []string // objects at the time of the first finding
	Losses     []string // a sentence for each step whose requests did not all succeed
	Timeline   *timeline
	Trials     []trial
	Objectives folded[objective]
	Spreads    folded[*spread]
	Start      []part
	Startup    string
	Clients    []row
	Components []row
	// Plots are the latencies that users feel, and MorePlots those of components.
	Plots, MorePlots []template.HTML
	// Evidence are the objects of findings, and StepObjects those of steps.
	Evidence, StepObjects []reports.Object
}

// folded is a list of which the first screen has only the beginning.
type folded[T any] struct{ First, Rest []T }

func fold[T any](all []T, shown int) folded[T] {
	if len(all) <= shown+1 { // One more takes no more room than the line that hides it.
		return folded[T]{First: all}
	}
	return folded[T]{all[:shown], all[shown:]}
}

// objective is a measure or an expectation.
type objective struct {
	Name, Value, Bound, State, Note string
	// Change is that against the baseline.
	Change string
}

const (
	// The first screen has so many further findings, objectives, and figures of all seeds.
	shownFindings, shownObjectives, shownSpreads = 2, 10, 3
	// A long chain of causes is cut to this many at its start and its end.
	firstCauses, lastCauses = 3, 6
)

// newRun prepares what the summary of a suite needs.
func newRun(r *reports.Report) *runData {
	d := &runData{Report: r, State: stateOf(r.Verdict()), Answer: r.Answer()}
	d.Headline = d.Answer.Text
	if lead := r.Lead(); lead != nil && (lead.Undecided || r.ReadingOf(lead) == nil) {
		d.Headline, d.Rest = headline(d.Headline)
	}
	return d
}

// draw adds the charts and tables of a run that is shown in full.
func (d *runData) draw(compared *baseline.Result) {
	r := d.Report
	d.Timeline = newTimeline(r, d.Answer.Focus)
	d.Trials = newTrials(r, d.Timeline.axis)
	d.Objectives = fold(d.objectives(compared), shownObjectives)
	d.Spreads = fold(spreads(d.Group.runs), shownSpreads)
	d.Start, d.Startup = starts(r.Starts)
	d.Clients, d.Components = clients(r.Requests), components(r.Costs)
	d.Plots, d.MorePlots = plots(r, d.Group.runs)
	d.addFindings()
	for i := range r.Traffic {
		if t := &r.Traffic[i]; t.Failed+t.Unsent > 0 {
			d.Losses = append(d.Losses, r.NameSteps(t.String()))
		}
	}
	for _, o := range r.Objects {
		if o.Step == "" {
			d.Evidence = append(d.Evidence, o)
		} else {
			d.StepObjects = append(d.StepObjects, o)
		}
	}
}

func (d *runData) addFindings() {
	lead := d.Lead()
	if lead == nil {
		return
	}
	d.Findings, d.Unready = d.Report.Findings(), d.Report.Unready[lead.Object]
	var others []string
	for _, f := range d.Findings {
		isLead := f.Source == lead.Source && f.Object == lead.Object && f.Code == lead.Code
		if !isLead && f.Source != reports.SourceExpectation && f.Source != reports.SourceMeasure {
			others = append(others, d.NameSteps(f.String()))
		}
	}
	d.Others = fold(others, shownFindings)
	if all := d.Report.Causes; len(all) > 0 && all[len(all)-1].At >= 0 { // How a node came up explains nothing.
		d.Causes = causes(all)
	}
	for i := range d.Causes {
		d.Causes[i].Text = d.NameSteps(d.Causes[i].Text)
	}
}

// ExpectationTitle returns the title of the expectation with an ID.
func (d *runData) ExpectationTitle(id string) string {
	if i := slices.IndexFunc(d.Expectations, func(e reports.Expectation) bool { return e.ID == id }); i >= 0 {
		return d.Expectations[i].Title()
	}
	return id
}

// longestHeadline is in characters, about two lines.
const longestHeadline = 110

// headline divides a finding into its beginning, which says what is wrong, and the rest.
func headline(text string) (first, rest string) {
	first, rest, _ = strings.Cut(text, "; ")
	for len(first) > longestHeadline {
		i := strings.LastIndex(first, ": ")
		if i < 0 {
			break
		}
		first, rest = first[:i], text[i+2:]
	}
	return first, rest
}

// stateOf is a verdict in a word, which is also a class of the style sheet.
func stateOf(v reports.Verdict) string {
	return map[reports.Verdict]string{reports.Held: "held", reports.Failed: "failed", reports.NotSeen: "undecided"}[v]
}

func (d *runData) objectives(compared *baseline.Result) (all []objective) {
	for i := range d.Expectations {
		e := &d.Expectations[i]
		o := objective{Name: e.Title(), State: stateOf(e.Verdict), Change: compared.Change(d.Report, baseline.ExpectationName(e.ID))}
		if o.Value, o.Bound = valueOf(e); e.Verdict != reports.Failed || e.Reading == nil {
			o.Note = e.Message
		}
		all = append(all, o)
	}
	for i := range d.Measures {
		m := &d.Measures[i]
		o := objective{Name: d.NameSteps(m.Title()), Bound: m.Bound, State: stateOf(m.Verdict), Change: compared.Change(d.Report, m.Metric)}
		if r := m.Reading(); r != nil {
			o.Value = r.Value
		} else {
			o.Note = m.Message
		}
		all = append(all, o)
	}
	for _, n := range d.NotMeasured() {
		all = append(all, objective{Name: n.Subject, State: stateOf(reports.NotSeen), Note: n.Message})
	}
	slices.SortStableFunc(all, func(a, b objective) int { return order(a.State) - order(b.State) })
	return all
}

// longestCell is the width at which a value in a table is shortened.
const longestCell = 40

// valueOf returns what an expectation saw and what it had to see, for a table.
func valueOf(e *reports.Expectation) (value, bound string) {
	if r := e.Reading; r != nil && r.Value != "" {
		return layout.Shorten(r.Value, longestCell), layout.Shorten(r.Bound, longestCell)
	}
	bound = cmp.Or(map[string]string{"finally": "true at the end"}[e.Kind], e.Kind+" true")
	switch {
	case e.Verdict == reports.Held && e.Kind == "eventually" && e.At != nil:
		return "true at " + layout.Moment(*e.At), bound
	case e.Verdict == reports.Held:
		return bound, bound
	case e.Verdict == reports.NotSeen, e.At == nil, e.Problem != nil && e.Problem.Code == reports.CodeExpectationError:
		return "", bound
	}
	return fmt.Sprintf("%t at %s", e.Kind == "never", layout.Moment(*e.At)), bound
}

func order(state string) int {
	return slices.Index([]string{"failed", "undecided", "worse", "held"}, state)
}
