// Package sheet writes an answer with its sections for a terminal, as Markdown, and as a self-contained page. Sweeps and trends use it.
package sheet

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// Sheet is a result for people.
type Sheet struct {
	// Heading says what was done, and Answer what came of it.
	Heading, Answer string
	// Question stands before the answer, except in a quiet terminal. It may be empty.
	Question string
	// Verdict gives the answer its colour. It may be empty.
	Verdict  reports.Verdict
	Sections []Section
}

// Section has sentences, a table and charts, in this order. Each part may be missing.
type Section struct {
	Title string
	Shown Shown
	Lines []Line
	// Table has a header in its first row. The first column names the rows.
	Table [][]Cell
	// Charts are only in pages.
	Charts []template.HTML
}

// Shown says which outputs have a section.
type Shown int

// Values of Shown.
const (
	Everywhere Shown = iota
	EvenQuiet        // also in a quiet terminal
	AsText           // in a terminal and in Markdown, in place of charts
	InPage           // only in a page
	Folded           // closed in a page, and in a terminal only if that is verbose
)

// Line is a sentence with what explains it.
type Line struct {
	Text    string
	Verdict reports.Verdict
	Details []string
	// Command is never wrapped.
	Command string
}

// Cell is a cell of a table. Only pages show its verdict.
type Cell struct {
	Text    string
	Verdict reports.Verdict
}

// Cells returns a row without verdicts.
func Cells(texts ...string) (row []Cell) {
	for _, text := range texts {
		row = append(row, Cell{Text: text})
	}
	return row
}

// Lines returns lines without details.
func Lines(texts ...string) (lines []Line) {
	for _, text := range texts {
		lines = append(lines, Line{Text: text})
	}
	return lines
}

func (s *Section) hasText() bool { return len(s.Lines)+len(s.Table) > 0 }

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"style":   func() template.CSS { return layout.Style + chart.Style },
	"text":    layout.OneLine,
	"inPage":  func(s Section) bool { return s.Shown != AsText && (s.hasText() || len(s.Charts) > 0) },
	"folded":  func(s Section) bool { return s.Shown == Folded },
	"classOf": func(v reports.Verdict) string { return strings.ReplaceAll(string(v), " ", "-") },
}).Parse(pageText))

// WriteHTML writes the sheet as a page that loads nothing.
func (s *Sheet) WriteHTML(w io.Writer) error { return page.Execute(w, s) }

// widestText keeps sentences readable in a wide terminal.
const widestText = 120

// WriteTerminal writes the sheet in lines that fit the screen, except for commands.
func (s *Sheet) WriteTerminal(w io.Writer, screen reports.Screen) error {
	width := min(screen.Width, widestText)
	lines := layout.Wrap(s.Heading, "", "  ", width)
	if s.Question != "" && !screen.Quiet {
		lines = append(lines, layout.Wrap(s.Question, "", "  ", width)...)
	}
	for _, line := range layout.Wrap(s.Answer, "", "  ", width) {
		if screen.Color {
			line = "\x1b[1m" + line + "\x1b[0m"
		}
		lines = append(lines, line)
	}
	for i := range s.Sections {
		part := &s.Sections[i]
		if !part.hasText() || part.Shown == InPage || part.Shown == Folded && !screen.Verbose || screen.Quiet && part.Shown != EvenQuiet {
			continue
		}
		if lines = append(lines, ""); part.Title != "" {
			lines = append(lines, layout.Wrap(part.Title, "", "", width)...)
		}
		for _, l := range part.Lines {
			lines = append(lines, layout.Wrap(l.Text, "  ", "    ", width)...)
			for _, detail := range l.Details {
				lines = append(lines, layout.Wrap(detail, "    ", "      ", width)...)
			}
			if l.Command != "" {
				lines = append(lines, "    repeat with: "+layout.Printable(l.Command))
			}
		}
		for _, line := range layout.Table(texts(part.Table), nil, screen.Width-2) {
			lines = append(lines, "  "+line)
		}
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
	return err
}

func texts(table [][]Cell) [][]string {
	rows := make([][]string, len(table))
	for i, row := range table {
		for _, c := range row {
			rows[i] = append(rows[i], c.Text)
		}
	}
	return rows
}

// WriteMarkdown writes the sheet for a pull request or a job's summary.
func (s *Sheet) WriteMarkdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n\n%s\n", layout.Markdown(s.Answer), layout.Markdown(s.Heading))
	if s.Question != "" {
		fmt.Fprintf(&b, "\n> %s\n", layout.Markdown(s.Question))
	}
	for i := range s.Sections {
		part := &s.Sections[i]
		if !part.hasText() || part.Shown == InPage || part.Shown == Folded {
			continue
		}
		if part.Title != "" {
			fmt.Fprintf(&b, "\n### %s\n", layout.Markdown(part.Title))
		}
		for j, l := range part.Lines {
			if j == 0 {
				b.WriteByte('\n')
			}
			fmt.Fprintf(&b, "- %s\n", layout.Markdown(l.Text))
			for _, detail := range l.Details {
				fmt.Fprintf(&b, "  - %s\n", layout.Markdown(detail))
			}
			if l.Command != "" {
				fmt.Fprintf(&b, "  - repeat with: %s\n", layout.Markdown(l.Command))
			}
		}
		markdownTable(&b, part.Table)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func markdownTable(b *strings.Builder, table [][]Cell) {
	for i, row := range table {
		if i == 0 {
			b.WriteByte('\n')
		}
		for _, c := range row {
			fmt.Fprintf(b, "| %s ", layout.Markdown(c.Text))
		}
		if b.WriteString("|\n"); i == 0 {
			b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
}
