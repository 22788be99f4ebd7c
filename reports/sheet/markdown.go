package sheet

import (
	"fmt"
	"html"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// markdown collects blocks, each of which ends with an empty line.
type markdown struct {
	strings.Builder
	room
	// height counts the lines that are not hidden, which those of a folded block are.
	height int
	hidden bool
	// shortened is true if a list or a text is not whole.
	shortened bool
}

func (s *Sheet) markdown(r room) *markdown {
	m := &markdown{room: r}
	m.block("## "+string(s.Status)+": %s", s.headline())
	m.lines(Lines(s.otherSentences()...), m.warnings)
	m.block("> %s", s.Question)
	m.notes(s)
	findings := first(s.unrepeated(s.Findings), m.findings)
	for i := range findings {
		m.finding(i, &findings[i], s.OneScreen)
	}
	m.rest("%s\n\n", len(s.Findings)-m.findings, "more finding")
	sections, tables := s.markdownSections()
	for _, part := range first(sections, m.sections) {
		if part.Shown == Folded {
			m.fold(part)
		} else {
			m.section(&part)
		}
	}
	m.rest("%s\n\n", len(sections)-m.sections, "more section")
	m.facts(filled(s.Next))
	if details := s.details(); len(details) > 0 {
		m.fold(Section{Title: units.Count(len(details), "detail"), Lines: Lines(details...)})
	}
	m.block("%s", s.extent())
	if tables > 0 {
		m.add("This summary leaves out " + units.Count(tables, "table") + ". The page that `--html` writes has everything.\n\n")
	} else if m.shortened {
		m.add("This summary is shortened. The page that `--html` writes has everything.\n\n")
	}
	return m
}

// markdownSections returns the sections that Markdown has, and the number of tables that it leaves to the page.
func (s *Sheet) markdownSections() (all []Section, tables int) {
	for _, part := range s.Sections {
		if part.Shown == InPage {
			continue
		}
		if s.OneScreen && len(part.Table) > 0 {
			part.Table, tables = nil, tables+1
		}
		if part.hasText() {
			all = append(all, part)
		}
	}
	return all, tables
}

func first[T any](all []T, n int) []T { return all[:min(len(all), n)] }

// add appends whole lines.
func (m *markdown) add(lines string) {
	m.WriteString(lines)
	if !m.hidden {
		for line := range strings.Lines(lines) {
			m.height += 1 + layout.Width(line)/widestText
		}
	}
}

// rest counts what a list lacks, if n is positive.
func (m *markdown) rest(format string, n int, noun string) {
	if n > 0 {
		m.shortened = true
		m.add(fmt.Sprintf(format, "and "+units.Count(n, noun)))
	}
}

// cut shortens plain text. It counts letters, because some take no column.
func (m *markdown) cut(text string) string {
	letters := []rune(text)
	if len(letters) <= m.letters {
		return text
	}
	m.shortened = true
	return string(letters[:m.letters]) + "…"
}

// join lists the first texts, and counts the others.
func (m *markdown) join(texts []string, separator string) string {
	text := strings.Join(first(texts, m.items), separator)
	if rest := len(texts) - m.items; rest > 0 {
		m.shortened, text = true, text+separator+"and "+units.Count(rest, "other")
	}
	return text
}

func (m *markdown) block(format, text string) {
	if text != "" {
		m.add(fmt.Sprintf(format+"\n\n", layout.Markdown(m.cut(text))))
	}
}

func (m *markdown) notes(s *Sheet) {
	defects, warnings := s.withRole(Defect), s.warnings()
	for _, n := range first(defects, m.warnings) {
		m.block("**Defect:** %s", n.title())
	}
	m.rest("%s\n\n", len(defects)-m.warnings, "more defect")
	for _, same := range first(warnings, m.warnings) {
		m.block("**Warning:** %s", m.join(same.Texts, "; "))
	}
	m.rest("%s\n\n", len(warnings)-m.warnings, "more warning")
	if gaps := s.gaps(); len(gaps) > 0 {
		m.fold(Section{Title: s.gapTitle(), Lines: Lines(gaps...)})
	}
}

func (m *markdown) finding(i int, f *Finding, foldDetails bool) {
	m.block(fmt.Sprintf("### %d. %%s", i+1), f.title())
	for _, link := range first(f.Chain, m.items) {
		m.block("%s", link)
	}
	m.rest("%s\n\n", len(f.Chain)-m.items, "more line")
	m.facts(filled(append([]Fact{{Label: affects, Text: m.join(f.Affects, ", ")}}, f.Facts...)))
	if details := strings.Join(f.Details, "\n"); foldDetails && details != "" {
		m.fold(Section{Title: "Details", Code: details})
	} else {
		m.code(details)
	}
}

func (m *markdown) item(indent string, f Fact) {
	text := layout.Markdown(m.cut(f.Text))
	switch {
	case f.Command && m.cut(f.Text) != f.Text: // A part of a command would do something else.
		text = "a command that is too long for this summary"
	case f.Command && !strings.ContainsAny(f.Text, "`\n<"):
		text = "`" + layout.Printable(f.Text) + "`"
	}
	if f.Label != "" {
		text = layout.Markdown(m.cut(f.Label)) + ": " + text
	}
	m.add(indent + "- " + text + "\n")
}

// facts leaves out commands last.
func (m *markdown) facts(all []Fact) {
	weight := func(f Fact) int {
		if f.Command || f.Whole {
			return 1
		}
		return 0
	}
	kept := heaviest(all, min(len(all), m.items+1), weight)
	for _, f := range kept {
		m.item("", f)
	}
	if m.rest("- %s\n", len(all)-len(kept), "more line"); len(all) > 0 {
		m.add("\n")
	}
}

func (m *markdown) fold(s Section) {
	m.add("<details><summary>" + html.EscapeString(layout.OneLine(m.cut(s.Title))) + "</summary>\n\n")
	rows := m.rows
	s.Title, m.rows, m.hidden = "", m.folded, true
	m.section(&s)
	m.add("</details>\n\n")
	m.rows, m.hidden = rows, false
}

func (m *markdown) section(s *Section) {
	m.block("### %s", s.Title)
	m.lines(s.Lines, m.rows)
	m.table(s.Table)
	m.code(s.Code)
}

func (m *markdown) lines(all []Line, most int) {
	for _, l := range heaviest(all, min(len(all), most), lineWeight) {
		m.item("", Fact{Text: l.Text})
		for _, detail := range first(l.Details, m.items) {
			m.item("  ", Fact{Text: detail})
		}
		if m.rest("  - %s\n", len(l.Details)-m.items, "more line"); l.Command != "" {
			m.item("  ", Repeat(l.Command))
		}
	}
	if m.rest("- %s\n", len(all)-most, "more line"); len(all) > 0 {
		m.add("\n")
	}
}

func (m *markdown) table(all [][]Cell) {
	if len(all) == 0 {
		return
	}
	body := all[1:]
	for i, row := range slices.Concat(all[:1], heaviest(body, min(len(body), m.rows), rowWeight)) {
		var line strings.Builder
		for _, c := range row {
			line.WriteString("| " + layout.Markdown(m.cut(c.Text)) + " ")
		}
		if m.add(line.String() + "|\n"); i == 0 {
			m.add(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	m.add("\n")
	m.rest("%s\n\n", len(body)-m.rows, "more row")
}

// code adds a block whose fence is longer than any in the text.
func (m *markdown) code(text string) {
	if text == "" {
		return
	}
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	var kept []string
	for _, line := range first(lines, m.rows) {
		kept = append(kept, m.cut(line))
	}
	text, fence := strings.Join(kept, "\n"), "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	m.add(fence + "\n" + layout.Printable(text) + "\n" + fence + "\n\n")
	m.rest("%s\n\n", len(lines)-m.rows, "more line")
}
