package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Sheet returns the result of the run for people.
func (r *Report) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{
		Status: r.Verdict().Status(), Subject: fmt.Sprintf("%s, seed %d", r.Scenario.Name, r.Seed), Reason: r.reason(),
		Question: r.Scenario.Description, Findings: r.SheetFindings(r.Findings()), Extent: r.extent(), Digest: r.Digest,
	}
	g := &group{runs: []*Report{r}}
	AddNotes(s, g.sheetNotes()...)
	var t tables
	t.whatHeld(r)
	t.sentences("Requests", sheet.Everywhere, g.traffic()...)
	t.sentences("Controllers", sheet.Everywhere, controllerSentences(r.Controllers)...)
	t.decisions(r.Decisions)
	t.details(r)
	s.Sections = t.sections
	return s
}

// reason says in a few words why the run has its verdict.
func (r *Report) reason() string {
	text := r.checked()
	if lead := r.Lead(); lead != nil {
		text = r.shortfall(lead)
	}
	if len(r.Saturated()) > 0 {
		return whileSaturated + text
	}
	return text
}

// whileSaturated comes before a reason, because saturation may explain everything else.
const whileSaturated = "with a saturated control plane, "

// checked says what a run that held has shown.
func (r *Report) checked() string {
	var parts []string
	if n := len(r.Expectations); n > 0 {
		parts = append(parts, layout.Count(n, "expectation")+" met")
	}
	if n := len(r.Measures); n > 0 {
		parts = append(parts, layout.Count(n, "measure")+" within bounds")
	}
	if len(parts) == 0 {
		parts = append(parts, layout.Count(len(r.Timeline), "step")+" done")
	}
	if n := len(r.NotMeasured()); n > 0 {
		parts = append(parts, fmt.Sprintf("%d not measured", n))
	}
	return strings.Join(parts, ", ") + ", and no built-in check failed"
}

// shortfall says what went wrong in a finding, without the cause.
func (r *Report) shortfall(f *Finding) string {
	const longest = 50
	name := layout.Shorten(layout.OneLine(r.NameSteps(f.name())), longest)
	switch {
	case !f.Undecided && r.ReadingOf(f) != nil:
		return r.AnswerTo(f).Text
	case f.Code == CodeNotRun:
		return "it did not run"
	case f.Source == SourceRun:
		return "the run did not reach its end"
	case f.Undecided:
		return "no verdict on " + name
	case f.Source == SourcePromise:
		return strings.TrimSpace("the cluster violated its guarantee " + string(f.Guarantee))
	case f.Source == SourceController:
		return name + " broke down"
	case f.Source == SourceStep:
		return name + " failed"
	case f.Source == SourceExpectation:
		return "“" + name + "” was not met"
	case f.Source == SourceMeasure:
		return "a measure has no value"
	case f.Code == CodeNotReady:
		return name + " is not ready"
	case f.Code == CodeInactive:
		return "nothing simulated acts on " + name
	}
	return strings.TrimSpace(name + " fails the check " + string(f.Code))
}

// extent says how much was simulated.
func (r *Report) extent() string {
	if r.Partial != "" && r.Digest == "" {
		return ""
	}
	text := fmt.Sprintf("%s simulated in %s, ", layout.Seconds(r.SimulatedSeconds), layout.Seconds(r.Host.Seconds))
	if l := r.StoreLoad; l != nil {
		return text + fmt.Sprintf("%s, %s and %s of watches checked", layout.Count(r.Cluster.EtcdMembers, "store member"),
			layout.Count(int(l.Answered+l.Failed+l.Refused), "answer"), layout.Count(int(l.Events), "event"))
	}
	return text + r.Workers("node")
}

// sheetNotes returns the notes of all runs, except what the section about requests says. Measurements that were not made are named together
// first, because a terminal may have room for only one note of a code.
func (g *group) sheetNotes() []Note {
	notes := g.notes(func(n Note) bool { return n.Code != CodeRequestsSent }, true)
	var names []string
	for _, n := range notes {
		if isNotMeasured(n) && !slices.Contains(names, n.Subject) {
			names = append(names, n.Subject)
		}
	}
	if len(names) < 2 {
		return notes
	}
	return slices.Insert(notes, slices.IndexFunc(notes, isNotMeasured), Note{Code: CodeNotMeasured, Message: "not measured: " + strings.Join(names, ", ")})
}

// whatHeld lists the expectations and measures that held, or the steps of a successful run that has neither.
func (t *tables) whatHeld(r *Report) {
	var rows [][]string
	for i := range r.Expectations {
		e := &r.Expectations[i]
		result := e.Kind
		if e.Kind == "eventually" {
			result = "after " + at(e.At)
		} else if e.Reading != nil && e.Reading.Number != nil {
			result = e.Reading.Value
		}
		if e.Verdict == Held {
			rows = append(rows, []string{e.Title(), result})
		}
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == Held {
			rows = append(rows, []string{r.NameSteps(m.Metric) + ", " + m.Bound, m.amount()})
		}
	}
	header := []string{"what held", "result"}
	if len(rows) == 0 && r.Held() {
		header = []string{"step", "done after"}
		for i := range r.Timeline {
			rows = append(rows, []string{r.Timeline[i].description(), at(r.Timeline[i].Ended)})
		}
	}
	t.add("", sheet.AsText, header, rows)
}

// description returns what a step does, after its name if it has one.
func (s *Step) description() string {
	if s.Unnamed {
		return s.What
	}
	return s.ID + ": " + s.What
}

// amount returns the value, with its unit if the bound or the metric's name shows that it is a time.
func (m *Measure) amount() string {
	switch {
	case m.Value == nil:
		return "-"
	case (m.Bound == LowerIsBetter || m.Bound == HigherIsBetter) && inSeconds.MatchString(m.Metric):
		return layout.Seconds(*m.Value)
	}
	return m.Reading().Value
}

// inSeconds matches a metric in seconds, or one of its statistics that has the same unit.
var inSeconds = regexp.MustCompile(`_seconds(\{.*\})?( p[\d.]+| max| mean)?$`)
