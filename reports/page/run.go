package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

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
	// The first screen has so many objectives and figures of all seeds.
	shownObjectives, shownSpreads = 10, 3
	// A long chain of causes is cut to this many at its start and its end.
	firstCauses, lastCauses = 3, 6
)

// illustrate adds the drawings and tables of the run that stands for the scenario.
func (g *group) illustrate(s *sheet.Sheet, compared *baseline.Result) {
	r, p := g.shown, &s.Page
	t := newTimeline(r, r.Answer().Focus)
	drawn, phases := sheet.Section{HTML: render("timeline", t)}, phaseCharts(r)
	if len(phases) > 0 { // The latencies of a benchmark take the place of the timeline.
		p.Beside = append(p.Beside, sheet.Section{HTML: phases[0]})
	} else if r.SimulatedSeconds > 0 {
		p.Beside = append(p.Beside, drawn)
	}
	p.Overview = append(p.Overview, sheet.Section{Title: "This bug was planted", Lines: sheet.Lines(r.Planted...)}, timing(s, r))
	totals := tiles(r, "")
	if len(r.Measures) == 0 { // Otherwise these come first.
		p.Overview, totals = append(p.Overview, totals...), nil
	}
	if all := objectives(r, compared); len(all) > 0 {
		p.Overview = append(p.Overview, sheet.Section{Title: "Objectives", HTML: render("objectives", fold(all, shownObjectives))})
	}
	raiseMeasures(s, r)
	p.Overview = append(p.Overview, totals...)
	raise(s)
	if len(phases) > 0 {
		p.Before = append(p.Before, sheet.Section{Charts: phases[1:]}, drawn)
	}
	p.Overview = append(p.Overview, settings(r))
	if lead := r.Lead(); lead != nil {
		p.Before = append(p.Before, chainOfCauses(r), sheet.Section{Title: "Not ready when it failed", Lines: sheet.Lines(r.Unready[lead.Object]...)})
	} else {
		p.Overview = append(p.Overview, sheet.Section{Title: "To repeat this run", Code: r.Repeat})
	}
	if trials := newTrials(r, t.axis); len(trials) > 0 {
		p.Before = append(p.Before, sheet.Section{HTML: render("trials", struct {
			Timeline *timeline
			Trials   []trial
		}{t, trials})})
	}
	main, others := plots(r, g.runs)
	if len(main) == 0 {
		main, others = others, nil
	}
	const title = "Latencies: the share within each time, with dots at p50 and p99"
	splits, otherSplits := splitCharts(r)
	p.Before = append(p.Before, splits, sheet.Section{Title: title, Charts: main})
	p.After = slices.Concat(p.After, exhibits(r), []sheet.Section{
		outputs(r), events(r), otherSplits, {Title: "Latency charts of components", Shown: sheet.Folded, Charts: others},
		clients(r.Requests), components(r.Costs), circumstances(r),
	})
}

// tiles has the totals of requests and jobs. suffix ends each title.
func tiles(r *reports.Report, suffix string) []sheet.Section {
	return append(trafficTiles(r, suffix), jobTiles(r, suffix)...)
}

// raise puts what every rendering shows above the drawings of the page. Tables get the whole width.
func raise(s *sheet.Sheet) {
	for i, section := range s.Sections {
		if section.Shown != sheet.Everywhere {
			continue
		}
		if s.Sections[i].Shown = sheet.AsText; len(section.Table) > 0 {
			s.Page.Before = append(s.Page.Before, section)
		} else {
			s.Page.Overview = append(s.Page.Overview, section)
		}
	}
}

// raiseMeasures puts the table of the scenario's own measures on the first screen. A benchmark has too many for that.
func raiseMeasures(s *sheet.Sheet, r *reports.Report) {
	if i := slices.IndexFunc(s.Sections, wording.HasMeasures); i >= 0 && len(r.Phases) == 0 {
		s.Page.Overview = append(s.Page.Overview, s.Sections[i])
		s.Sections[i].Shown = sheet.AsText
	}
}

// timing is the breakdown of a time that was too long, unless the first finding has it.
func timing(s *sheet.Sheet, r *reports.Report) sheet.Section {
	a := r.Answer()
	if !a.Timing || len(s.Findings) > 0 && slices.ContainsFunc(s.Findings[0].Facts, func(f sheet.Fact) bool { return f.Text == a.Cause }) {
		return sheet.Section{}
	}
	return sheet.Section{Title: wording.CauseLabel(a), Lines: sheet.Lines(a.Cause)}
}

func chainOfCauses(r *reports.Report) sheet.Section {
	if len(r.Causes) == 0 || r.Causes[len(r.Causes)-1].At < 0 { // How a node came up explains nothing.
		return sheet.Section{}
	}
	rows := causes(r.Causes)
	for i := range rows {
		rows[i].Text = r.NameSteps(rows[i].Text)
	}
	return sheet.Section{Title: "What led to it", HTML: render("causes", rows)}
}

// stateOf is a verdict in a word, which is also a class of the style sheet.
func stateOf(v reports.Verdict) string {
	return map[reports.Verdict]string{reports.Held: "held", reports.Failed: "failed", reports.NotSeen: "undecided"}[v]
}

func objectives(run *reports.Report, compared *baseline.Result) (all []objective) {
	for i := range run.Expectations {
		e := &run.Expectations[i]
		o := objective{Name: e.Title(), State: stateOf(e.Verdict), Change: compared.Change(run, figures.ExpectationName(e.ID))}
		if o.Value, o.Bound = valueOf(e); e.Verdict != reports.Failed || e.Reading == nil {
			o.Note = e.Message
		}
		all = append(all, o)
	}
	for i := range run.Measures {
		m := &run.Measures[i]
		if m.Verdict == reports.Held && !reports.IsThreshold(m.Bound) { // The tables of the sheet have it.
			continue
		}
		o := objective{Name: run.NameSteps(m.Title()), Bound: m.Bound, State: stateOf(m.Verdict), Change: compared.Change(run, m.Metric)}
		if r := m.Reading(); r != nil {
			o.Value = r.Value
		} else {
			o.Note = run.NameSteps(m.Message)
		}
		all = append(all, o)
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
		return "true at " + units.Moment(*e.At), bound
	case e.Verdict == reports.Held:
		return bound, bound
	case e.Verdict == reports.NotSeen, e.At == nil, e.Problem != nil && e.Problem.Code == reports.CodeExpectationError:
		return "", bound
	}
	return fmt.Sprintf("%t at %s", e.Kind == "never", units.Moment(*e.At)), bound
}

func order(state string) int {
	return slices.Index([]string{"failed", "undecided", "worse", "held"}, state)
}
