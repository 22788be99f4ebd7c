package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Sheet returns the result of the run for people.
func (r *Report) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{
		Status: r.Verdict().Status(), Subject: fmt.Sprintf("%s, seed %d", r.Scenario.Name, r.Seed),
		Question: r.Scenario.Description, Findings: r.SheetFindings(r.Findings()), Extent: r.extent(), Digest: r.Digest,
		Harms: r.Harms(),
	}
	r.summarize(s)
	g := &group{runs: []*Report{r}}
	addNotesOfRuns(s, 0, g.basis(), g.sheetNotes())
	var t tables
	t.replays(s, []*group{g})
	t.whatHeld(r)
	t.longestMeasure(r)
	t.outages(r)
	t.lines("Requests", g.traffic(""))
	t.sentences("Jobs", sheet.Everywhere, jobSentences(r.Jobs)...)
	t.sections = append(t.sections, PrintedSections(r.Printed, "")...)
	t.sentences(controllersTitle(r.Controllers), sheet.Everywhere, controllerSentences(r.Controllers)...)
	t.decisions(r.Decisions)
	t.details(r)
	s.Sections = t.sections
	return s
}

// extent says how much was simulated.
func (r *Report) extent() string {
	if r.Partial != "" && r.Digest == "" {
		return ""
	}
	text := units.Seconds(r.SimulatedSeconds) + " simulated"
	if r.Host.Seconds > 0 {
		text += " in " + seconds(r.Host.Seconds)
	}
	text += ", "
	if l := r.StoreLoad; l != nil {
		return text + fmt.Sprintf("%s, %s and %s of watches checked", units.Count(r.Cluster.EtcdMembers, "store member"),
			units.Count(int(l.Answered+l.Failed+l.Refused), "answer"), units.Count(int(l.Events), "event"))
	}
	return text + r.Workers("node")
}

// sheetNotes returns the notes of all runs, except what the section about requests says. Measurements that were not made are named together
// first, because a terminal may have room for only one note of a code. Of a detail, the first seed's text stands for all.
func (g *group) sheetNotes() []Note {
	notes := slices.Concat(
		g.notes(func(n Note) bool { return n.Code.Level() != Detail }, true),
		g.notes(func(n Note) bool { return n.Code.Level() == Detail && n.Code != CodeRequestsSent }, false))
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

// addNotesOfRuns is AddNotes with the advice before the other facts of a finding, where a short form does not leave it out. If there is no
// finding with that index, the advice goes with what to do next.
func addNotesOfRuns(s *sheet.Sheet, finding int, b basis, notes []Note) {
	nameVersion(s, notes)
	var added sheet.Sheet
	addNotes(&added, b, notes)
	s.Notes = append(s.Notes, added.Notes...)
	if finding < len(s.Findings) {
		s.Findings[finding].Facts = slices.Concat(added.Next, s.Findings[finding].Facts)
	} else {
		s.Next = append(s.Next, added.Next...)
	}
}

// heldAs says what it means that an expectation of a kind has held.
var heldAs = map[string]string{"always": "throughout", "never": "throughout", "finally": "at the end"}

// whatHeld lists the expectations and measures that held, or the steps of a successful run that has neither.
func (t *tables) whatHeld(r *Report) {
	var rows, measured [][]string
	for i := range r.Expectations {
		e := &r.Expectations[i]
		result, title := heldAs[e.Kind], e.Title()
		if e.Kind == "never" && derivedID.MatchString(e.ID) { // The title is the expression, which was false.
			title = "never " + title
		}
		if e.Kind == "eventually" {
			result = r.whenMet(e)
		} else if e.Reading != nil && e.Reading.Number != nil {
			result = e.Reading.Value
		}
		if e.Verdict == Held {
			rows = append(rows, []string{title, result})
		}
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == Held && m.isUnbounded() && !r.isInPhases(m) {
			measured = append(measured, []string{r.labelOf(m), m.cell()})
		} else if m.Verdict == Held && !m.isUnbounded() {
			rows = append(rows, []string{r.checkOf(m), m.amount() + r.basisOfMeasure(m)})
		}
	}
	header := []string{"what held", "result"}
	if len(rows)+len(measured)+len(r.Phases) == 0 && r.Held() {
		header = []string{"step", "done at"}
		for _, s := range r.stepsAfterBoot() {
			rows = append(rows, []string{s.description(), at(s.Ended)})
		}
	}
	t.add("", sheet.AsText, header, rows)
	t.phases(r)
	t.add("", sheet.Everywhere, []string{measuresOfRun, "value"}, measured)
	t.add("", sheet.AsText, []string{"failpoints"}, r.firedFailpoints())
}

// labelOf names a measure in a table.
func (r *Report) labelOf(m *Measure) string {
	return strings.TrimPrefix(r.NameSteps(m.Title()), "the ")
}

// checkOf names a measure together with its threshold, if it has one.
func (r *Report) checkOf(m *Measure) string {
	if m.isUnbounded() {
		return r.labelOf(m)
	}
	return r.labelOf(m) + ", " + m.Bound
}

// whenMet says how long an eventually took: since its step ended, or else since the start.
func (r *Report) whenMet(e *Expectation) string {
	if e.After == nil || e.At == nil {
		return "after " + at(e.At)
	}
	return units.Seconds(*e.At-e.After.At) + " after step " + r.quotedStep(e.After.Step)
}

// CodeFailpointFired is the code of the note that says how often a failpoint has fired.
const CodeFailpointFired Code = "failpoint-fired"

func (r *Report) firedFailpoints() (rows [][]string) {
	for _, n := range r.AllNotes() {
		if n.Code == CodeFailpointFired {
			rows = append(rows, []string{n.Message})
		}
	}
	return rows
}

// stepsAfterBoot leaves out the boot, at whose end the time of steps begins.
func (r *Report) stepsAfterBoot() []Step {
	//wording:allow A stored report has only this ID for its first row.
	if len(r.Timeline) > 0 && r.Timeline[0].ID == "boot" {
		return r.Timeline[1:]
	}
	return r.Timeline
}

// description returns what a step does, after its name if it has one.
func (s *Step) description() string {
	if s.Unnamed {
		return s.What
	}
	return s.ID + ": " + s.What
}

// amount returns the value with its unit.
func (m *Measure) amount() string {
	if m.Value == nil {
		return "-"
	}
	return m.Reading().Value
}

func (m *Measure) isUnbounded() bool { return !IsThreshold(m.Bound) }

// inSeconds matches a metric in seconds, or one of its statistics that has the same unit.
var inSeconds = regexp.MustCompile(`_seconds(\{.*\})?(( \w+)? (?i:p[\d.]+|max|mean|avg))?( #\d+)?$`)
