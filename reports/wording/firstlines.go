package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// summarize sets the first lines of the run's sheet, which has its findings.
func summarize(r *reports.Report, s *sheet.Sheet) {
	if lead := r.Lead(); lead != nil {
		summarizeFailure(r, s, lead)
	} else {
		s.Reason, s.HarmFirst = whatWasChecked(r), true
		s.Also = unjudgedClients(r)
		if n := len(r.NotMeasured()); n > 0 {
			s.Also = append(s.Also, units.Count(n, "measurement")+" could not be made")
		}
		if figure := mainFigure(r); figure != "" {
			s.Reason, s.Also = figure, append([]string{s.Reason}, s.Also...)
		}
	}
	if text := reports.SaturationSummary(r); text != "" {
		s.Also = append(s.Also, text)
	}
}

func summarizeFailure(r *reports.Report, s *sheet.Sheet, lead *reports.Finding) {
	s.Reason = shortfall(r, lead)
	if lead.Code == reports.CodeExpectationUndecided && r.Verdict() == reports.Failed {
		s.Reason = "the run ended before everything was ready"
	}
	const atAGlance = 2
	unmet := len(slices.DeleteFunc(slices.Clone(r.Expectations), func(e reports.Expectation) bool { return e.Verdict != reports.Failed }))
	if n := len(s.Findings); n > atAGlance {
		s.Also = []string{fmt.Sprintf("the run's problems have %d causes", n)}
	} else if unmet > atAGlance {
		s.Also = []string{fmt.Sprintf("%d expectations failed", unmet)}
	}
	omitReading(r, &s.Findings[0], lead)
}

// omitReading removes from a finding the figures that the first line already shows. The name of the check and the time remain.
func omitReading(r *reports.Report, shown *sheet.Finding, f *reports.Finding) {
	reading := r.ReadingOf(f)
	if reading == nil || f.Undecided {
		return
	}
	seen, brief := inWords(r, f), failureOf(r, f)
	if reading.When != "" {
		brief += " (" + reading.When + ")"
	}
	where, isHeadline := strings.CutSuffix(shown.Text, seen) //wording:allow It only avoids saying the same twice.
	switch i := slices.Index(shown.Facts, sheet.Fact{Label: "seen", Text: seen}); {
	case i >= 0 && f.Source == reports.SourceMeasure:
		shown.Facts = slices.Delete(shown.Facts, i, i+1)
	case i >= 0:
		shown.Facts[i].Text = brief
	case isHeadline && f.Source == reports.SourceExpectation:
		shown.Text = where + brief
	}
}

// whatWasChecked says what a run that held has shown.
func whatWasChecked(r *reports.Report) string {
	bounded := len(slices.DeleteFunc(slices.Clone(r.Measures), func(m reports.Measure) bool { return m.IsUnbounded() }))
	expectations, bounds := its(len(r.Expectations), "expectation"), its(bounded, "threshold")
	switch {
	case len(r.Expectations) > 0 && bounded > 0:
		return "the run met " + expectations + " and " + bounds
	case len(r.Expectations) > 0:
		return "the run met " + expectations
	case bounded > 0:
		return "the run met " + bounds
	}
	return "no built-in check failed, and there are no expectations"
}

func its(n int, noun string) string {
	if n == 1 {
		return "its " + noun
	}
	return "its " + units.Count(n, noun)
}

// mainFigure is the answer of a run that is about performance: a benchmark, or one that has saturated the control plane.
// It is empty for other runs.
func mainFigure(r *reports.Report) string {
	if s, found := longestMeasured(r); found && (reports.SaturationSummary(r) != "" || len(r.Phases) > 0) {
		text := s.Title + " was " + units.Seconds(s.Seconds)
		for i := range r.Measures {
			if m := &r.Measures[i]; m.ID == s.Measure && m.Value != nil { // A benchmark may round its times.
				text = r.NameSteps(m.Reading().Seen)
			}
		}
		if len(s.Parts) > 0 && s.Parts[0].Seconds > reports.MostOf*s.Seconds {
			text += ", mostly because of " + s.Parts[0].String()
		}
		return text
	}
	if len(r.Phases) == 0 {
		return ""
	}
	p := slices.MaxFunc(r.Phases, func(a, b reports.Phase) int { return cmp.Compare(a.Max, b.Max) })
	return fmt.Sprintf("%s took up to %s for the phase “%s”", units.Count(p.Count, p.Noun), units.Seconds(p.Max), p.Name)
}

// shortName is the width of a name that leaves room for a message in the same line.
const shortName = 50

// shortfall says what went wrong in a finding, without the cause.
func shortfall(r *reports.Report, f *reports.Finding) string {
	switch {
	case f.Undecided || r.ReadingOf(f) == nil:
		return failureOf(r, f)
	case unitOf(r, f) != "":
		return unitOf(r, f) + " failed: " + r.AnswerTo(f).Text
	}
	return r.AnswerTo(f).Text
}

// failureOf is like shortfall, without the figures.
func failureOf(r *reports.Report, f *reports.Finding) string {
	name := layout.Shorten(layout.OneLine(r.NameSteps(f.Name())), reports.LongestName)
	if f.Source == reports.SourceExpectation {
		name = "“" + name + "”"
	}
	switch {
	case f.Code == reports.CodeNotRun:
		return "the scenario did not run"
	case f.Source == reports.SourceRun:
		return "the run did not reach its end"
	case f.Code == reports.CodeStepUnfinished:
		return "the run ended during " + name
	case f.Code == reports.CodeStepNotStarted:
		return "the run ended before " + name + " began"
	case f.Undecided && f.Source == reports.SourceMeasure:
		return "not every check could be made"
	case f.Undecided:
		return name + " could not be judged"
	case f.Source == reports.SourcePromise:
		return Violation(f)
	case isStatedByProgram(f):
		return name + " " + f.Message
	case f.Source == reports.SourceController:
		return name + " broke down"
	case f.Source == reports.SourceStep:
		return cmp.Or(unitOf(r, f), name) + " failed"
	case f.Code == reports.CodeExpectationVacuous, f.Code == reports.CodeExpectationNeverCame:
		return name + " has checked nothing"
	case f.Code == reports.CodeExpectationError:
		return name + " could not be evaluated"
	case f.Source == reports.SourceExpectation:
		return name + " was not met"
	case f.Source == reports.SourceMeasure:
		return "a measure could not be taken"
	case f.Code == reports.CodeNotReady:
		return "the run ended with " + name + " not ready"
	case f.Code == reports.CodeFailedAndRemoved:
		return name + " failed, and was then removed"
	case f.Code == reports.CodeIneffective:
		return name + " has no effect"
	case f.Code == reports.CodeInactive:
		return "no simulated component handles " + name
	}
	return f.Called(name)
}

// summarizeSuite sets the first lines of a suite's sheet, which has its findings. The first scenario is the worst.
func summarizeSuite(s *sheet.Sheet, all []*group, runs []*reports.Report) {
	total, scenarios := countRuns(runs), map[reports.Verdict]int{}
	for _, g := range all {
		scenarios[countRuns(g.runs).verdict()]++
	}
	counts := runCounts{
		all: len(all), held: scenarios[reports.Held], failed: scenarios[reports.Failed], undecided: scenarios[reports.NotSeen],
	}
	s.Reason = counts.share("scenario")
	if len(all) == 1 {
		s.Reason, s.HarmFirst = total.share("run"), true
	}
	if scenarios[reports.Held] == len(all) {
		s.Also = byScenario(all, func(g *group) string { return strings.Join(unjudgedClients(g.runs...), "; ") })
	} else {
		all[0].addWorst(s, len(all) == 1)
	}
	if total.notRun > 0 {
		text := units.Count(total.notRun, "seed") + " did not run"
		s.Also = append(s.Also, inScenarios(all, func(g *group) bool { return countRuns(g.runs).notRun > 0 })+text)
	}
	s.Also = append(s.Also, byScenario(all, func(g *group) string { return reports.SaturationSummary(g.runs...) })...)
}

// byScenario returns the distinct sentences about some scenarios, each with those that it is about. It leaves out empty ones.
func byScenario(all []*group, sentence func(*group) string) (lines []string) {
	texts := map[*group]string{}
	for _, g := range all {
		texts[g] = sentence(g)
	}
	told := map[string]bool{"": true}
	for _, g := range all {
		if text := texts[g]; !told[text] {
			told[text], lines = true, append(lines, inScenarios(all, func(other *group) bool { return texts[other] == text })+text)
		}
	}
	return lines
}

// inScenarios begins a sentence about the selected scenarios of a suite. It is empty if the suite has only one.
func inScenarios(all []*group, selected func(*group) bool) string {
	const named = 3
	var names []string
	for _, g := range all {
		if selected(g) {
			names = append(names, "“"+g.name+"”")
		}
	}
	if len(names) > named {
		names = append(names[:named-1], fmt.Sprintf("%d more scenarios", len(names)-named+1))
	}
	switch last := len(names) - 1; {
	case len(all) == 1:
		return ""
	case last == 0:
		return "in " + names[0] + ", "
	default:
		return "in " + strings.Join(names[:last], ", ") + " and " + names[last] + ", "
	}
}

// addWorst says what went wrong in a scenario of a suite.
func (g *group) addWorst(s *sheet.Sheet, isAlone bool) {
	c := g.causes()[0][0]
	f := &c.findings[0]
	text := shortfall(c.run, f)
	isInFinding := strings.Contains(s.Findings[0].Text, text) //wording:allow It only avoids saying the same twice.
	standsForHarm := slices.ContainsFunc(lostRequests(c.run), func(h sheet.Harm) bool { return h.InReason })
	switch {
	case f.Source == reports.SourceRun && s.Status == sheet.Undecided:
		s.Lead("not all runs reached their end")
		return
	case f.Source == reports.SourceRun:
		return
	case isAlone && len(g.runs) == 1:
		s.Reason = text
	case isAlone:
		s.Lead(text)
	case standsForHarm, !isInFinding:
		s.Also = append(s.Also, "in “"+g.name+"”, "+text)
	default: // Only the finding has the figures.
		return
	}
	omitReading(c.run, &s.Findings[0], f)
}
