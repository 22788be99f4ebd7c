// Package sheet is the result of a command as people read it. A command builds one Sheet, and the terminal, Markdown, HTML and CSV are
// renderings of it.
//
// Every sheet has the same order: the verdict with its reason, the findings by harm, further sections, the warnings, and what to do next.
// Builders pass whole texts and all rows. The terminal shortens them until they fit one screen, and the other formats keep everything.
// All strings are plain text, which each rendering escapes.
package sheet

import (
	"cmp"
	"html/template"
	"slices"
	"strings"
)

// Sheet is a result for people.
type Sheet struct {
	// The first line has the Status, the Subject that was tried, and the Reason for the status.
	Status          Status
	Subject, Reason string
	// Question is what the user wanted to know, such as the description of a scenario.
	Question string
	// Findings has one entry for each cause, the most harmful first.
	Findings []Finding
	Sections []Section
	Notes    []Note
	// Next says what to do, beyond what the findings say.
	Next []Fact
	// Extent says how much was tried. Digest is the last line in a terminal.
	Extent, Digest string

	// Page has sections that no other rendering has.
	Page Page
	// Parts follow in a page, such as the runs of a suite. ID is the anchor of a part.
	Parts []*Sheet
	ID    string
	// Style and Script are what the HTML of sections needs.
	Style  template.CSS
	Script template.JS
}

// Status is a verdict. Its text is shown.
type Status string

// Values of Status.
const (
	Held      Status = "held"
	Failed    Status = "failed"
	Undecided Status = "not decided"
	Done      Status = "done" // the command has answered a question that cannot fail
)

// Finding is one cause with its effects.
type Finding struct {
	Text string
	// Place is the file and line of what is to blame, or empty.
	Place string
	// Affects names the objects, steps or expectations that suffer from it.
	Affects []string
	// Facts are in order of importance, except that a command is never left out.
	Facts []Fact
	// Details are not in the short form.
	Details []string
}

// Fact is a sentence or a command with a short label, such as "change" or "repeat with". A command is never wrapped or cut.
type Fact struct {
	Label, Text string
	Command     bool
	// Whole keeps a terminal from shortening a finding's fact or leaving it out. It does not count towards Height.
	Whole bool
}

// Repeat returns the fact with the command that shows something again.
func Repeat(command string) Fact { return Fact{Label: "repeat with", Text: command, Command: true} }

// Note is a warning if the verdict may be wrong because of it, and otherwise a detail.
type Note struct {
	Code, Text string
	Warning    bool
	// Topic, if not empty, is equal for codes that describe one gap. A terminal prints their warnings as one.
	Topic string
	// Listing says that all lines of a warning but the first are for copying. A terminal neither wraps nor shortens them.
	Listing bool
	// Place is the file and line that a warning is about, or empty.
	Place string
}

// Section has sentences, a table, preformatted text and drawings, in this order. Each part may be missing.
type Section struct {
	Title string
	Shown Shown
	Lines []Line
	// Table has a header in its first row. The first column names the rows, of which the most important come first.
	Table [][]Cell
	Code  string
	// Charts stand side by side, and HTML has the whole width. Only pages have them.
	Charts []template.HTML
	HTML   template.HTML
}

// Shown says which renderings have a section. CSV has all tables.
type Shown int

// Values of Shown.
const (
	Everywhere Shown = iota
	EvenQuiet        // also in a quiet terminal
	AsText           // in a terminal and in Markdown, in place of charts
	InPage           // only in a page
	Folded           // closed in a page and in Markdown, and in a terminal only if that is verbose
	Verbose          // open in a page and in Markdown, and in a terminal only if that is verbose
	Requested        // everywhere and in full, because the user has asked for it; it does not count towards Height
)

// Line is a sentence with what explains it.
type Line struct {
	Text    string
	Status  Status
	Details []string
	// Command repeats it.
	Command string
}

// Cell is a cell of a table. Only pages show its status and its link.
type Cell struct {
	Text, Link string
	Status     Status
}

// Cells returns a row of plain cells.
func Cells(texts ...string) (row []Cell) {
	for _, text := range texts {
		row = append(row, Cell{Text: text})
	}
	return row
}

// Table returns a table of plain cells, or nil if there are no rows.
func Table(header []string, rows [][]string) (table [][]Cell) {
	if len(rows) == 0 {
		return nil
	}
	for _, row := range slices.Insert(slices.Clone(rows), 0, header) {
		table = append(table, Cells(row...))
	}
	return table
}

// Lines returns lines without details.
func Lines(texts ...string) (lines []Line) {
	for _, text := range texts {
		lines = append(lines, Line{Text: text})
	}
	return lines
}

func (s *Section) hasText() bool { return len(s.Lines)+len(s.Table)+len(s.Code) > 0 }

// headline is the first line without the status.
func (s *Sheet) headline() string {
	if s.Subject == "" || s.Reason == "" {
		return cmp.Or(s.Subject, s.Reason)
	}
	return s.Subject + ": " + s.Reason
}

// warning has the distinct texts of one code.
type warning struct {
	Texts       []string
	code, topic string
	// continues is true if the warning before it has the same topic.
	continues bool
	listing   bool
}

// warnings returns one warning for each code. Those of one topic follow each other.
func (s *Sheet) warnings() (all []warning) {
	seen := map[Note]bool{}
	for _, n := range s.Notes {
		if !n.Warning || seen[n] {
			continue
		}
		seen[n] = true
		if i := slices.IndexFunc(all, func(w warning) bool { return w.code == n.Code }); i >= 0 {
			all[i].Texts = append(all[i].Texts, n.title())
			continue
		}
		w, at := warning{Texts: []string{n.title()}, code: n.Code, topic: n.Topic, listing: n.Listing}, len(all)
		for i := range all {
			if n.Topic != "" && all[i].topic == n.Topic {
				w.continues, at = true, i+1
			}
		}
		all = slices.Insert(all, at, w)
	}
	return all
}

// details returns the distinct texts of the other notes.
func (s *Sheet) details() (all []string) {
	seen := map[string]bool{}
	for _, n := range s.Notes {
		if !n.Warning && !seen[n.Text] {
			seen[n.Text], all = true, append(all, n.Text)
		}
	}
	return all
}

// facts returns the facts that have a text, after one with everything that the finding affects.
func (f *Finding) facts() []Fact {
	return filled(append([]Fact{{Label: affects, Text: strings.Join(f.Affects, ", ")}}, f.Facts...))
}

const affects = "affects"

func filled(facts []Fact) []Fact {
	return slices.DeleteFunc(slices.Clone(facts), func(f Fact) bool { return f.Text == "" })
}
