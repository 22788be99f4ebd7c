package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the whole story with its drawings.
func (s *Story) Sheet() *sheet.Sheet {
	found, data := s.Finding(cmp.Or(s.Answer, s.Seen(), s.Title)), s.draw()
	if s.Answer != "" && !strings.Contains(s.Answer, s.Message) { //wording:allow it only avoids saying the same twice
		found.Facts = append(found.Facts, sheet.Fact{Label: "seen", Text: s.Seen()})
	}
	for _, bug := range s.Planted {
		found.Facts = append(found.Facts, sheet.Fact{Label: "this bug was planted", Text: bug})
	}
	found.Facts = append(found.Facts, sheet.Repeat(s.Repeat))
	doc := &sheet.Sheet{Status: sheet.Failed, Reason: s.Title, Findings: []sheet.Finding{found}, Extent: "it broke at " + units.Clock(s.At),
		Style: ChartStyle}
	for _, text := range s.Saturated {
		doc.Notes = append(doc.Notes, sheet.Note{Code: "saturated", Text: text, Warning: true})
	}
	doc.Sections = slices.Concat([]sheet.Section{{HTML: drawing("timeline", data)}}, list("What happened", s.Timeline), list("What led to it", s.Causes))
	doc.Sections = append(doc.Sections, wording.PrintedSections(s.Printed, "")...)
	for _, c := range s.Changes {
		title := fmt.Sprintf("%s, from %s to %s", c.Object, units.Clock(c.From), units.Clock(s.At))
		doc.Sections = append(doc.Sections, sheet.Section{Title: title, Shown: sheet.AsText, Code: strings.Join(c.Lines, "\n")},
			sheet.Section{Title: title, Shown: sheet.InPage, HTML: drawing("change", c)})
	}
	if text := s.inevitability(); text != "" {
		var rows [][]string
		for _, c := range s.Chances {
			rows = append(rows, []string{units.Clock(c.At), fmt.Sprintf("%d of %d", c.Failed, c.Of)})
		}
		doc.Sections = append(doc.Sections, sheet.Section{
			Title: "When did it become inevitable?", Lines: sheet.Lines(text), Table: sheet.Table([]string{"other luck from", "runs that failed"}, rows), HTML: drawing("chances", data),
		})
	}
	doc.Sections = append(doc.Sections, sheet.Section{Title: "Notes", Lines: sheet.Lines(s.Notes...)}, sheet.Section{Title: "The scenario", Code: s.Scenario})
	return doc
}

// Finding returns the cause with its evidence. broke says what broke, and is the headline unless Diagnosis has one.
func (s *Story) Finding(broke string) sheet.Finding {
	switch d := s.Diagnosis; {
	case d == nil:
		return sheet.Finding{Text: broke, Facts: []sheet.Fact{{Label: "cause", Text: s.Cause}}}
	case d.Text == "":
		return sheet.Finding{Text: broke, Facts: slices.Clone(d.Facts)}
	default:
		result := []sheet.Fact{{Label: "result", Text: broke, Whole: true}}
		return sheet.Finding{Text: d.Text, Chain: d.Chain, Facts: slices.Concat(result, d.Facts)}
	}
}

// Seen returns the message with its object, or "" if there is no message.
func (s *Story) Seen() string {
	if s.Message == "" || s.Object == "" {
		return s.Message
	}
	return s.Object + ": " + s.Message
}

// Outline returns the timeline and the main causes, for the page of a hunt. That needs ChartStyle.
func (s *Story) Outline(title string) sheet.Section {
	return sheet.Section{
		Title: title, Shown: sheet.InPage, Lines: sheet.Lines("At " + units.Clock(s.At) + ": " + s.Seen()), Table: table(s.Causes, true),
		HTML: drawing("timeline", s.draw()),
	}
}

// list has a table for a page, and lines for a terminal, which would cut long cells.
func list(title string, events []Event) []sheet.Section {
	text := sheet.Section{Title: title, Shown: sheet.AsText}
	for _, e := range events {
		text.Lines = append(text.Lines, sheet.Line{Text: units.Clock(e.At) + " " + e.text()})
	}
	return []sheet.Section{text, {Title: title, Shown: sheet.InPage, Table: table(events, false)}}
}

// A short chain of causes has so many events of its beginning and of its end, and the key events between them.
const causesBegin, causesEnd = 3, 9

func table(events []Event, short bool) [][]sheet.Cell {
	var rows [][]string
	left := 0
	for i, e := range events {
		if short && i >= causesBegin && i < len(events)-causesEnd && !e.Key {
			left++
			continue
		}
		if left > 0 {
			rows, left = append(rows, []string{"", units.Count(left, "more event")}), 0
		}
		rows = append(rows, []string{units.Clock(e.At), e.text()})
	}
	return sheet.Table([]string{"time", "event"}, rows)
}

func (e *Event) text() string {
	if e.Until > 0 {
		return fmt.Sprintf("%s (until %s)", e.Text, units.Clock(e.Until))
	}
	return e.Text
}
