// Package sheet is the result of a command as people read it. A command builds one Sheet, and the terminal, Markdown, HTML and CSV are
// renderings of it.
//
// Every sheet has the same order: the verdict with its reason, the findings by harm, the defects, further sections, the other
// warnings, and what to do next.
// Builders pass whole texts and all rows. The terminal shortens them until they fit one screen, and leaves out the least harmful
// first. Markdown is shortened if it would not fit a comment, or one screen if the sheet asks for that. HTML and CSV are never shortened.
// All strings are plain text, which each rendering escapes.
package sheet

import (
	"html/template"
	"slices"
	"strings"
)

// Sheet is a result for people.
type Sheet struct {
	// The first line has the Status, the Subject that was tried, and the Reason for the status.
	Status          Status
	Subject, Reason string
	// Also has further sentences, each of which gets a line of its own.
	Also []string
	// Harms are the bad things that have happened, in any order. The Summary names the worst ones.
	Harms []Harm
	// HarmFirst says that the Reason only counts what has held. The worst harm or defect then takes the first line.
	HarmFirst bool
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
	// OneScreen limits Markdown to Height lines, apart from what is folded, and leaves the tables to the page.
	OneScreen bool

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
	// Chain leads from the origin, which Text names, to the failure.
	Chain []string
	// Place is the file and line of what is to blame, or empty.
	Place string
	// Affects names the objects, steps or expectations that suffer from it.
	Affects []string
	// Facts are in order of importance, except that a command is never left out.
	Facts []Fact
	// Details are not in the short form.
	Details []string
}

// The labels of advice.
const (
	Try      = "try"      // a change with which a run was better
	NotTried = "may help" // a change that no run has tested
	Hint     = "hint"     // a way to find out more
)

// Cause is the label of the fact that says why there is a finding.
const Cause = "cause"

// Fact is a sentence or a command with a short label, such as "change" or "repeat with". A command is never wrapped or cut.
type Fact struct {
	Label, Text string
	Command     bool
	// Whole keeps a terminal from shortening a fact or leaving it out. That of a finding does not count towards Height.
	Whole bool
}

// Repeat returns the fact with the command that shows something again.
func Repeat(command string) Fact { return Fact{Label: "repeat with", Text: command, Command: true} }

// Section has sentences, a table, preformatted text and drawings, in this order. Each part may be missing.
type Section struct {
	Title string
	Shown Shown
	Lines []Line
	// Table has a header in its first row. The first column names the rows, of which the most important come first.
	Table [][]Cell
	// LeastRows is the number of lines, and of rows, that a terminal keeps when it shortens the other sections.
	LeastRows int
	Code      string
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

// Cell is a cell of a table. Only pages show its status and its link. A terminal leaves out rows that are Failed, Undecided or Harmed last.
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

// facts returns the facts that have a text, after one with everything that the finding affects.
func (f *Finding) facts() []Fact {
	return filled(append([]Fact{{Label: affects, Text: strings.Join(f.Affects, ", ")}}, f.Facts...))
}

const affects = "affects"

func filled(facts []Fact) []Fact {
	return slices.DeleteFunc(slices.Clone(facts), func(f Fact) bool { return f.Text == "" })
}
