package sheet

import (
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// WriteMarkdown writes the sheet for a pull request or a job's summary. Defects and warnings come first, since a long summary may be cut.
func (s *Sheet) WriteMarkdown(w io.Writer) error {
	var m markdown
	m.block("## "+string(s.Status)+": %s", s.headline())
	m.section(&Section{Lines: Lines(s.otherSentences()...)})
	m.block("> %s", s.Question)
	m.warnings(s)
	for i, f := range s.unrepeated(s.Findings) {
		m.block(fmt.Sprintf("### %d. %%s", i+1), f.title())
		for _, link := range f.Chain {
			m.block("%s", link)
		}
		m.facts(f.facts())
		m.code(strings.Join(f.Details, "\n"))
	}
	for i := range s.Sections {
		switch part := &s.Sections[i]; {
		case !part.hasText(), part.Shown == InPage:
		case part.Shown == Folded:
			m.folded(*part)
		default:
			m.section(part)
		}
	}
	m.facts(filled(s.Next))
	if details := s.details(); len(details) > 0 {
		m.folded(Section{Title: units.Count(len(details), "detail"), Lines: Lines(details...)})
	}
	m.block("%s", s.extent())
	_, err := io.WriteString(w, m.String())
	return err
}

// markdown collects blocks, each of which ends with an empty line.
type markdown struct{ strings.Builder }

func (m *markdown) block(format, text string) {
	if text != "" {
		fmt.Fprintf(m, format+"\n\n", layout.Markdown(text))
	}
}

func (m *markdown) warnings(s *Sheet) {
	for _, n := range s.withRole(Defect) {
		m.block("**Defect:** %s", n.title())
	}
	for _, same := range s.warnings() {
		m.block("**Warning:** %s", strings.Join(same.Texts, "; "))
	}
	if gaps := s.gaps(); len(gaps) > 0 {
		m.folded(Section{Title: s.gapTitle(), Lines: Lines(gaps...)})
	}
}

func (m *markdown) item(indent string, f Fact) {
	text := layout.Markdown(f.Text)
	if f.Command && !strings.ContainsAny(f.Text, "`\n<") {
		text = "`" + layout.Printable(f.Text) + "`"
	}
	if f.Label != "" {
		text = layout.Markdown(f.Label) + ": " + text
	}
	m.WriteString(indent + "- " + text + "\n")
}

func (m *markdown) facts(all []Fact) {
	for _, f := range all {
		m.item("", f)
	}
	if len(all) > 0 {
		m.WriteByte('\n')
	}
}

func (m *markdown) folded(s Section) {
	fmt.Fprintf(m, "<details><summary>%s</summary>\n\n", html.EscapeString(layout.OneLine(s.Title)))
	s.Title = ""
	m.section(&s)
	m.WriteString("</details>\n\n")
}

func (m *markdown) section(s *Section) {
	m.block("### %s", s.Title)
	for _, l := range s.Lines {
		m.item("", Fact{Text: l.Text})
		for _, detail := range l.Details {
			m.item("  ", Fact{Text: detail})
		}
		if l.Command != "" {
			m.item("  ", Repeat(l.Command))
		}
	}
	if len(s.Lines) > 0 {
		m.WriteByte('\n')
	}
	for i, row := range s.Table {
		for _, c := range row {
			fmt.Fprintf(m, "| %s ", layout.Markdown(c.Text))
		}
		if m.WriteString("|\n"); i == 0 {
			m.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	if len(s.Table) > 0 {
		m.WriteByte('\n')
	}
	m.code(s.Code)
}

// code adds a block whose fence is longer than any in the text.
func (m *markdown) code(text string) {
	if text == "" {
		return
	}
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	m.WriteString(fence + "\n" + layout.Printable(strings.TrimRight(text, "\n")) + "\n" + fence + "\n\n")
}
