package page

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the hunt for people. Its notes have no codes, so all of them are warnings.
func (h *Hunt) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Held, Subject: h.Scenario, Reason: h.Headline(), Question: h.Question, Extent: h.Summary, Style: h.ChartStyle()}
	if h.Broke() != nil {
		s.Status = sheet.Failed
	} else if h.Idle != "" {
		s.Status = sheet.Undecided
	}
	excused := sheet.Section{Title: "What broke without failing the hunt"}
	for i := range h.Findings {
		f := &h.Findings[i]
		if excuse := f.excuse(); excuse != "" {
			line := sheet.Line{Text: f.Title + " (" + excuse + ")", Status: sheet.Harmed, Command: f.Repeat}
			s.Harms = append(s.Harms, sheet.Harm{Severity: sheet.Loss, Text: line.Text, InReason: true})
			for _, fact := range append(f.causeFacts(), f.facts()...) {
				if fact.Text != "" {
					line.Details = append(line.Details, fact.Label+": "+fact.Text)
				}
			}
			excused.Lines = append(excused.Lines, line)
		} else {
			s.Findings = append(s.Findings, f.sheet())
		}
		if f.Explanation != nil {
			s.Sections = append(s.Sections, f.Explanation.Outline("What led to it: "+f.Title))
			s.Sections = append(s.Sections, wording.PrintedSections(f.Explanation.Printed, " before “"+f.Title+"”")...)
		}
		if f.Story != "" {
			links := [][]sheet.Cell{sheet.Cells("story", "scenario"), {{Text: f.Story, Link: f.Story}, {Text: f.File, Link: f.File}}}
			s.Sections = append(s.Sections, sheet.Section{Shown: sheet.InPage, Table: links})
		}
	}
	s.Sections = append(append(s.Sections, excused), h.figures()...)
	for i, texts := range [][]string{h.Saturated, h.Outages, {h.Note()}, h.Omissions} {
		for _, text := range texts {
			if text != "" {
				s.Notes = append(s.Notes, sheet.Note{Code: strconv.Itoa(i), Text: text, Warning: true})
			}
		}
	}
	return s
}

func (f *HuntFinding) excuse() string {
	switch {
	case f.Beyond != "":
		return "beyond the fault limit: " + f.Beyond
	case f.Excuse != "":
		return f.Excuse
	case f.Filtered:
		return "filtered or accepted"
	}
	return ""
}

// sheet returns a finding that fails the hunt.
func (f *HuntFinding) sheet() sheet.Finding {
	out := sheet.Finding{Text: f.Title, Facts: f.causeFacts()}
	if told := f.Explanation; told != nil && told.Diagnosis != nil {
		out = told.Finding(f.Title)
	}
	out.Facts = append(out.Facts, f.facts()...)
	out.Facts = append(out.Facts, sheet.Repeat(f.Repeat))
	return out
}

func (f *HuntFinding) causeFacts() []sheet.Fact { return []sheet.Fact{{Label: "cause", Text: f.Cause}} }

func (f *HuntFinding) facts() []sheet.Fact {
	seen, planted, found := f.Answer, "", sheet.Fact{Label: "found in", Text: f.Count}
	if told := f.Explanation; told != nil {
		if planted = strings.Join(told.Planted, "; "); seen == "" {
			seen = told.Seen()
		}
	}
	if f.Size != "" {
		found = sheet.Fact{Label: "shrunk to", Text: f.Size + "; found in " + f.Count}
	}
	whose := sheet.Fact{Label: "whose bug", Text: f.Whose}
	if planted != "" {
		whose = sheet.Fact{Label: "this bug was planted", Text: planted}
	}
	return []sheet.Fact{whose, found, {Label: "hint", Text: f.Note}, {Label: "seen", Text: seen}}
}

// figures says what was tried, how long it took to recover, and which rare states were reached.
func (h *Hunt) figures() []sheet.Section {
	var kinds, marks [][]string
	for _, k := range h.Kinds {
		kinds = append(kinds, []string{k.Name, units.Grouped(int64(k.Count)), units.Seconds(k.Average), units.Seconds(k.Most),
			strconv.FormatUint(k.Seed, 10)})
	}
	recovery := sheet.Section{Title: "Time to recover", Shown: sheet.Verbose, Table: sheet.Table([]string{"after", "times", "average", "longest", "with seed"}, kinds)}
	if len(kinds) > 0 {
		recovery.Lines = []sheet.Line{{Text: "Times count from when a fault begins, and include faults that overlap it.", Command: h.Again}}
	}
	if h.Scheduling != "" {
		recovery.Lines = append(recovery.Lines, sheet.Line{Text: h.Scheduling})
	}
	reached := 0
	for _, m := range h.Marks {
		runs := "never"
		if m.Count > 0 {
			reached, runs = reached+1, units.Count(m.Count, "run")
		}
		marks = append(marks, []string{m.Name, runs})
	}
	return []sheet.Section{
		{Title: "This hunt", Shown: sheet.Verbose, Lines: []sheet.Line{{Text: "to be survived: " + h.Budget, Command: h.Repeat}}},
		recovery,
		{Title: fmt.Sprintf("Coverage: the runs reached %d of %d rare states", reached, len(marks)), Shown: sheet.Folded, Table: sheet.Table([]string{"state", "reached in"}, marks)},
	}
}
