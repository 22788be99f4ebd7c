package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// RunSheet returns the result of the run for people.
func RunSheet(r *reports.Report) *sheet.Sheet {
	s := &sheet.Sheet{
		Status: Status(r.Verdict()), Subject: fmt.Sprintf("%s, seed %d", r.Scenario.Name, r.Seed),
		Question: r.Scenario.Description, Findings: SheetFindings(r, r.Findings()), Extent: extent(r), Digest: r.Digest,
		Harms: Harms(r),
	}
	summarize(r, s)
	g := &group{runs: []*reports.Report{r}}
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
func extent(r *reports.Report) string {
	if r.Partial != "" && r.Digest == "" {
		return ""
	}
	text := units.Seconds(r.SimulatedSeconds) + " simulated"
	if r.Host.Seconds > 0 {
		text += " in " + units.Moment(r.Host.Seconds)
	}
	text += ", "
	if l := r.StoreLoad; l != nil {
		return text + fmt.Sprintf("%s, %s and %s of watches checked", units.Count(r.Cluster.EtcdMembers, "store member"),
			units.Count(int(l.Answered+l.Failed+l.Refused), "answer"), units.Count(int(l.Events), "event"))
	}
	return text + workers(r, "node")
}

// sheetNotes returns the notes of all runs, except what the section about requests says. Measurements that were not made are named together
// first, because a terminal may have room for only one note of a code. Of a detail, the first seed's text stands for all.
func (g *group) sheetNotes() []reports.Note {
	notes := slices.Concat(
		g.notes(func(n reports.Note) bool { return n.Code.Level() != reports.Detail }, true),
		g.notes(func(n reports.Note) bool {
			return n.Code.Level() == reports.Detail && n.Code != reports.CodeRequestsSent
		}, false))
	var names []string
	for _, n := range notes {
		if reports.IsNotMeasured(n) && !slices.Contains(names, n.Subject) {
			names = append(names, n.Subject)
		}
	}
	if len(names) < 2 {
		return notes
	}
	together := reports.Note{Code: reports.CodeNotMeasured, Message: "not measured: " + strings.Join(names, ", ")}
	return slices.Insert(notes, slices.IndexFunc(notes, reports.IsNotMeasured), together)
}

// addNotesOfRuns is AddNotes with the advice before the other facts of a finding, where a short form does not leave it out. If there is no
// finding with that index, the advice goes with what to do next.
func addNotesOfRuns(s *sheet.Sheet, finding int, b basis, notes []reports.Note) {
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
func (t *tables) whatHeld(r *reports.Report) {
	var rows, measured [][]string
	for i := range r.Expectations {
		e := &r.Expectations[i]
		result, title := heldAs[e.Kind], e.Title()
		if e.Kind == "never" && e.IsUnnamed() { // The title is the expression, which was false.
			title = "never " + title
		}
		if e.Kind == "eventually" {
			result = whenMet(r, e)
		} else if e.Reading != nil && e.Reading.Number != nil {
			result = e.Reading.Value
		}
		if e.Verdict == reports.Held {
			rows = append(rows, []string{title, result})
		}
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == reports.Held && m.IsUnbounded() && !isInPhases(r, m) {
			measured = append(measured, []string{r.LabelOf(m), measureCell(m)})
		} else if m.Verdict == reports.Held && !m.IsUnbounded() {
			rows = append(rows, []string{r.CheckOf(m), amountOf(m) + basisOfMeasure(r, m)})
		}
	}
	header := []string{"what held", "result"}
	if len(rows)+len(measured)+len(r.Phases) == 0 && r.Held() {
		header = []string{"step", "done at"}
		for _, s := range stepsAfterBoot(r) {
			rows = append(rows, []string{describeStep(&s), at(s.Ended)})
		}
	}
	t.add("", sheet.AsText, header, rows)
	t.phases(r)
	t.add("", sheet.Everywhere, []string{measuresOfRun, "value"}, measured)
	t.add("", sheet.AsText, []string{"failpoints"}, firedFailpoints(r))
}

// whenMet says how long an eventually took: since its step ended, or else since the start.
func whenMet(r *reports.Report, e *reports.Expectation) string {
	if e.After == nil || e.At == nil {
		return "after " + at(e.At)
	}
	return units.Seconds(*e.At-e.After.At) + " after step " + quotedStep(r, e.After.Step)
}

func firedFailpoints(r *reports.Report) (rows [][]string) {
	for _, n := range r.AllNotes() {
		if n.Code == reports.CodeFailpointFired {
			rows = append(rows, []string{n.Message})
		}
	}
	return rows
}

// stepsAfterBoot leaves out the boot, at whose end the time of steps begins.
func stepsAfterBoot(r *reports.Report) []reports.Step {
	//wording:allow A stored report has only this ID for its first row.
	if len(r.Timeline) > 0 && r.Timeline[0].ID == "boot" {
		return r.Timeline[1:]
	}
	return r.Timeline
}

// describeStep returns what a step does, after its name if it has one.
func describeStep(s *reports.Step) string {
	if s.Unnamed {
		return s.What
	}
	return s.ID + ": " + s.What
}

// amountOf returns the value with its unit.
func amountOf(m *reports.Measure) string {
	if m.Value == nil {
		return "-"
	}
	return m.Reading().Value
}

// workers says how many worker nodes the cluster had, and how that changed. noun is what one of them is called.
func workers(r *reports.Report, noun string) string {
	last, first := r.Cluster.Nodes, r.Cluster.Nodes
	if r.Cluster.FirstNodes != nil {
		first = *r.Cluster.FirstNodes
	}
	switch a := r.Autoscaling; {
	case a != nil && a.PeakNodes > max(first, last):
		return fmt.Sprintf("up to %s, %d at the end", units.Count(a.PeakNodes, noun), last)
	case first != last:
		return fmt.Sprintf("%s at first, %d at the end", units.Count(first, noun), last)
	}
	return units.Count(last, noun)
}

func jobSentences(all []reports.ReplayedJobs) (sentences []string) {
	for _, j := range all {
		sentences = append(sentences, j.Sentences()...)
	}
	return sentences
}

// quotedStep returns the name of a step, or else what it does, in quotation marks.
func quotedStep(r *reports.Report, id string) string {
	return "“" + strings.Trim(r.NameSteps(id), "“”") + "”"
}

// Status returns the verdict as a sheet has it.
func Status(v reports.Verdict) sheet.Status {
	switch v {
	case "":
		return ""
	case reports.Held:
		return sheet.Held
	case reports.Failed:
		return sheet.Failed
	}
	return sheet.Undecided
}
