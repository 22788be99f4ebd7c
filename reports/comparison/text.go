package comparison

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteTerminal writes the comparison for a terminal, starting with the conclusion. Lines have at most width columns;
// tables that are too wide omit columns where possible. Color affects only the conclusion.
func (d *Document) WriteTerminal(w io.Writer, width int, color bool) error {
	var b strings.Builder
	b.WriteString(wrap(d.heading(), "", width))
	b.WriteString(wrap(d.tieRule(), "", width))
	for _, s := range d.sections() {
		table := aligned(s.header, s.rows)
		if line, _, _ := strings.Cut(table, "\n"); len(s.narrow) > 0 && utf8.RuneCountInString(line) > width {
			table, s.title = aligned(s.header, s.narrow), s.narrowTitle
		}
		fmt.Fprintf(&b, "\n%s\n", layout.OneLine(s.title))
		for j, line := range s.lines {
			text := wrap(line, "  ", width)
			if slices.Contains(s.commands, j) {
				text = "  " + layout.Printable(line) + "\n"
			}
			if color && j < s.bold {
				text = "\x1b[1m" + strings.TrimSuffix(text, "\n") + "\x1b[0m\n"
			}
			b.WriteString(text)
		}
		b.WriteString(table)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// wrap breaks text between words; lines after the first are indented further.
func wrap(text, indent string, width int) string {
	var b strings.Builder
	line := indent
	for i, word := range strings.Fields(layout.Printable(text)) {
		if i > 0 && utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > width {
			b.WriteString(line + "\n")
			line = indent + "  " + word
			continue
		}
		if i > 0 {
			line += " "
		}
		line += word
	}
	return b.String() + line + "\n"
}

// aligned formats a table. Names are left-aligned and all other columns right-aligned.
func aligned(header []string, rows [][]string) string {
	if len(rows) == 0 {
		return ""
	}
	names := nameColumns(header)
	var lines [][]string
	for _, row := range append([][]string{header}, rows...) {
		line := make([]string, len(row))
		for i, cell := range row {
			line[i] = layout.OneLine(cell)
		}
		lines = append(lines, line)
	}
	widths := make([]int, len(header))
	for _, line := range lines {
		for i, cell := range line {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var b strings.Builder
	for _, line := range lines {
		text := " "
		for i, cell := range line {
			padding := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell))
			if names[i] {
				text += " " + cell + padding + " "
			} else {
				text += " " + padding + cell + " "
			}
		}
		b.WriteString(strings.TrimRight(text, " ") + "\n")
	}
	return b.String()
}

// nameColumns reports which columns contain text.
func nameColumns(header []string) []bool {
	words := make([]bool, len(header))
	for i, title := range header {
		words[i] = i == 0 || title == "candidate" || title == "verdict"
	}
	return words
}

// WriteMarkdown writes the comparison in Markdown, for example for a pull request.
func (d *Document) WriteMarkdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n%s.\n", layout.Markdown(d.heading()), layout.Markdown(d.tieRule()))
	for _, s := range d.sections() {
		fmt.Fprintf(&b, "\n## %s\n\n", layout.Markdown(s.title))
		for j, line := range s.lines {
			if j < s.bold {
				fmt.Fprintf(&b, "**%s**\n\n", layout.Markdown(line))
			} else {
				fmt.Fprintf(&b, "- %s\n", layout.Markdown(line))
			}
		}
		if len(s.rows) == 0 {
			continue
		}
		if len(s.lines) > 0 {
			b.WriteByte('\n')
		}
		markdownRow(&b, s.header, nil)
		for i, words := range nameColumns(s.header) {
			if i == 0 {
				b.WriteByte('|')
			}
			if words {
				b.WriteString("---|")
			} else {
				b.WriteString("--:|")
			}
		}
		b.WriteByte('\n')
		for _, row := range s.rows {
			markdownRow(&b, row, nameColumns(s.header))
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// markdownRow writes a row. names says which cells contain text instead of numbers; nil means all.
func markdownRow(b *strings.Builder, cells []string, names []bool) {
	for i, cell := range cells {
		if names == nil || names[i] {
			cell = layout.Markdown(cell)
		}
		fmt.Fprintf(b, "| %s ", cell)
	}
	b.WriteString("|\n")
}

// Brief returns a line for each candidate against the baseline and a conclusion for each scenario, followed by a line for each scheduler
// that cannot win, for what never acted, and for each note. It also works for incomplete comparisons.
func (d *Document) Brief() string {
	var lines []string
	if d.Partial != "" {
		lines = append(lines, fmt.Sprintf("%s; outcome %s", d.Partial, d.Outcome))
	}
	for _, s := range d.Scenarios {
		prefix, texts := "", d.warnings(s.Name)
		if len(d.Scenarios) > 1 {
			prefix = s.Name + ": "
		}
		if d.Partial == "" {
			texts = slices.Concat(d.answer(s.Name), d.reservations(s.Name), d.againstReference(s.Name), texts)
		}
		texts = append(d.saturationSection(s.Name, "").lines, texts...)
		for _, note := range d.noteLines(s.Name, "") {
			texts = append(texts, "note: "+note)
		}
		for _, text := range texts {
			lines = append(lines, layout.OneLine(prefix+text))
		}
	}
	if d.Partial == "" {
		lines = append(lines, "outcome "+d.Outcome)
	}
	return strings.Join(lines, "\n")
}
