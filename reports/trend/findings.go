package trend

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// The codes of findings and notes that are no events.
const (
	codeWorse     reports.Code = "trend-worse"
	codeUnusable  reports.Code = "report-unusable"
	codeNoTrend   reports.Code = "no-trend"
	codeFewSeeds  reports.Code = "few-seeds"
	codeUndecided reports.Code = "regression-undecided"
	// codeRedefined is an event, and a note if the last report has it.
	codeRedefined reports.Code = "figures-redefined"
)

// findings returns the trouble of the last reports, the files that cannot be used, and what is still worse than at first.
func (d *Document) findings() []sheet.Finding {
	var bad, incomplete, suspect, still []sheet.Finding
	for _, s := range slices.SortedStableFunc(slices.Values(d.Scenarios), worstScenarioFirst) {
		switch {
		case s.last().isBad():
			bad = append(bad, d.finding(s, s.last(), s.last().Shifts))
		case s.hasJustLost():
			incomplete = append(incomplete, d.finding(s, s.last(), s.last().Shifts))
		case s.last().mayBeWorse():
			suspect = append(suspect, d.finding(s, s.last(), s.last().Shifts))
		case s.unknown != "":
			suspect = append(suspect, sheet.Finding{Text: s.Name + ": " + s.doubt()})
		case len(s.SinceFirst) > 0:
			still = append(still, d.finding(s, s.firstWorsening(s.SinceFirst[0].curve), s.SinceFirst))
		}
	}
	for _, text := range d.unusable() {
		hint := sheet.Fact{Label: sheet.Hint, Text: "write it again, or move it out of the folder"}
		incomplete = append(incomplete, sheet.Finding{Text: "not drawn: " + text, Facts: []sheet.Fact{hint}})
	}
	return slices.Concat(bad, incomplete, suspect, still)
}

func (d *Document) finding(s *Scenario, e *Entry, shifts []Shift) sheet.Finding {
	f := sheet.Finding{Text: s.Name + ", report " + d.title(e.Report)}
	for i := range shifts[:min(len(shifts), shiftsInLead)] {
		f.Facts = append(f.Facts, sheet.Fact{Text: s.sentence(&shifts[i])})
	}
	if i := slices.IndexFunc(shifts, func(shift Shift) bool { return shift.Direction == Worse && shift.Changed != nil }); i >= 0 {
		f.Facts = append(f.Facts, sheet.Fact{Label: "part", Text: "for " + shifts[i].curve.Title + ", " + shifts[i].Changed.String()})
	}
	var events []string
	for _, event := range e.Events {
		events = append(events, event.Message)
	}
	f.Facts = append(f.Facts, sheet.Fact{Text: strings.Join(events, "; ")})
	if i := slices.Index(s.Entries, e); i > 0 {
		f.Facts = append(f.Facts, sheet.Fact{Label: "check", Text: "what was changed after report " + d.title(s.Entries[i-1].Report)})
	}
	return f
}

// Warnings returns the reasons why the verdict may be wrong.
func (d *Document) Warnings() (all []reports.Note) {
	if slices.ContainsFunc(d.Scenarios, (*Scenario).hasFewSeeds) {
		text := fmt.Sprintf("some reports have fewer than %d seeds, so their marks may be chance; "+
			"for a verdict, store a report with --seeds 1-%[1]d", baseline.MinSeeds)
		all = append(all, reports.Note{Kind: reports.Remark, Code: codeFewSeeds, Message: text})
	}
	for _, s := range d.Scenarios {
		for _, e := range s.last().Events {
			if e.Code == codeRedefined {
				all = append(all, reports.Note{Kind: reports.Skipped, Code: e.Code, Subject: s.Name, Message: s.Name + ": " + e.Message})
			}
		}
	}
	return all
}

// Tallies returns a subject for each scenario and one for the folder, with the findings that lead to the Verdict.
func (d *Document) Tallies() (all []*reports.Tally) {
	add := func(t *reports.Tally, code reports.Code, message string, undecided bool) {
		f := reports.Finding{Source: reports.SourceRun, Code: code, Object: t.Name, Subject: t.Name, Message: message, Undecided: undecided}
		t.Findings = append(t.Findings, &reports.Tallied{Finding: f})
	}
	for _, s := range d.Scenarios {
		e := s.last()
		t := &reports.Tally{Name: s.Name, Runs: e.Runs, Findings: []*reports.Tallied{}}
		switch text := strings.Join(d.entryLine(s, e, len(e.Shifts)).Details, "; "); {
		case len(e.Failed) > 0:
			add(t, CodeFailed, text, false)
		case e.isBad():
			add(t, codeWorse, text, false)
		case s.hasJustLost():
			add(t, CodeFiguresGone, text, true)
		case s.doubt() != "":
			add(t, codeUndecided, s.doubt(), true)
		}
		all = append(all, t)
	}
	folder := &reports.Tally{Name: "reports", Findings: []*reports.Tallied{}}
	for _, text := range d.unusable() {
		add(folder, codeUnusable, text, true)
	}
	if !d.comparesLastReport() {
		add(folder, codeNoTrend, "no scenario of the last report is in an earlier one", true)
	}
	return append(all, folder)
}
