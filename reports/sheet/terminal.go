package sheet

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Screen describes the terminal and the amount of detail.
type Screen struct {
	Width int // in columns
	// Color enables colours, which are only used for verdicts.
	Color bool
	// Verbose shows everything in full.
	Verbose bool
	// Quiet shows only the verdict, findings and warnings.
	Quiet bool
}

const (
	// Height is the number of lines that a sheet fits without Verbose. Only warnings, which are never left out, can make it longer.
	Height = 40
	// widestText keeps sentences readable in a wide terminal.
	widestText = 120
	unlimited  = 1 << 20
)

// WriteTerminal writes the sheet in lines that fit the screen, except for commands.
func (s *Sheet) WriteTerminal(w io.Writer, screen Screen) error {
	screen.Width = cmp.Or(screen.Width, 100)
	render := func(l limits, measuring bool) *terminal {
		t := &terminal{Screen: screen, limits: l, text: min(screen.Width, widestText), measuring: measuring}
		t.sheet(s)
		return t
	}
	chosen := whole
	if !screen.Verbose {
		chosen = roomiest(func(l limits) bool {
			t := render(l, true)
			return len(t.out)-t.requested <= Height
		})
	}
	_, err := io.WriteString(w, strings.Join(render(chosen, false).out, "\n")+"\n")
	return err
}

// WriteSections writes sections in full for a terminal, for output that has no verdict.
func WriteSections(w io.Writer, sections []Section, screen Screen) error {
	screen.Width = cmp.Or(screen.Width, 100)
	t := terminal{Screen: screen, limits: whole, text: min(screen.Width, widestText)}
	for i := range sections {
		t.section(&sections[i])
	}
	_, err := io.WriteString(w, strings.Join(append(t.out, ""), "\n"))
	return err
}

// terminal collects the lines of a sheet.
type terminal struct {
	Screen
	limits
	text int // the width of sentences
	out  []string
	// requested counts the lines of facts that are shown in full.
	requested int
	// measuring leaves out the sections that are shown in full. They can be long, and do not count toward Height.
	measuring bool
	// apart is true if the next line begins a paragraph, and omitted if --verbose has more to show.
	apart, omitted bool
}

func (t *terminal) sheet(s *Sheet) {
	t.verdict(s)
	findings := s.Findings
	if !t.omitted { // The first line is whole.
		findings = s.unrepeated(findings)
	}
	for i := range findings[:min(len(findings), t.findings)] {
		t.finding(i, &findings[i])
	}
	if more := len(s.Findings) - t.findings; more > 0 {
		t.add("and " + units.Count(more, "more cause"))
		t.omitted = true
	}
	t.apart = true
	for _, same := range s.defects() {
		t.defect(same)
	}
	before := len(t.out)
	for i := range s.Sections {
		t.section(&s.Sections[i])
	}
	t.apart = t.apart || len(t.out) > before
	for _, same := range s.warnings() {
		t.warn(same, "warning: ")
	}
	t.gaps(s)
	if t.Verbose {
		for _, text := range s.details() {
			t.wrap(text, "note: ", "  ", unlimited)
		}
	}
	for _, f := range filled(s.Next) {
		if f.Whole {
			t.fact(f, "", unlimited)
		} else {
			t.fact(f, "", t.first)
		}
	}
	t.foot(s)
}

func (t *terminal) add(lines ...string) {
	if len(lines) == 0 {
		return
	}
	if t.apart {
		t.out = append(t.out, "")
	}
	t.out, t.apart = append(t.out, lines...), false
}

// wrap adds at most n lines.
func (t *terminal) wrap(text, first, others string, n int) {
	if text != "" {
		lines := layout.Wrap(text, first, others, t.text)
		t.omitted = t.omitted || len(lines) > n
		t.add(layout.Limit(lines, n, t.text)...)
	}
}

var colors = map[Status]string{Held: "32", Done: "32", Failed: "31"}

func (t *terminal) verdict(s *Sheet) {
	short, word := *s, string(cmp.Or(s.Status, Undecided))
	if !t.Verbose {
		short.Subject = layout.Shorten(layout.OneLine(s.Subject), t.text/2)
	}
	lines := t.first
	if s.firstSentence() != s.Reason || slices.ContainsFunc(s.Harms, func(h Harm) bool { return h.InReason }) {
		lines = unlimited // A harm is never cut.
	}
	t.wrap(cmp.Or(short.headline(), "no result"), word+"  ", "  ", lines)
	if t.Color {
		t.out[0] = "\x1b[" + cmp.Or(colors[s.Tone()], "33") + "m" + word + "\x1b[0m" + strings.TrimPrefix(t.out[0], word)
	}
	for _, text := range s.otherSentences() {
		t.wrap(text, "  - ", "    ", unlimited)
	}
	if t.Verbose || !t.Quiet && len(s.Findings) == 0 {
		t.wrap(s.Question, "", "", t.lines)
	}
}

func (t *terminal) finding(i int, f *Finding) {
	const indent = "   "
	title, lines, room := t.title, t.lines, t.facts
	if i == 0 {
		title, lines, room = max(t.first, t.lead), t.first, max(room, 6)
	}
	t.apart = i == 0 || t.spaced
	t.wrap(f.Text, fmt.Sprintf("%d. ", i+1), indent, title)
	t.addPlace(f, indent)
	chain := f.Chain[max(len(f.Chain)-room, 0):]
	t.omitted = t.omitted || len(chain) < len(f.Chain)
	for _, link := range chain {
		t.wrap(link, indent+"- ", indent+"  ", title)
	}
	for _, fact := range f.facts() {
		if fact.Label == affects && !t.Verbose && len(f.Affects) > 0 {
			fact.Text = t.some(f.Affects, t.text-len(indent+affects+": "))
		}
		if fact.Whole {
			before := len(t.out)
			t.fact(fact, indent, unlimited)
			t.requested += len(t.out) - before
			continue
		}
		if !fact.Command {
			if fact.Label != affects || room == 0 {
				room--
			}
			if room < 0 {
				t.omitted = true
				continue
			}
		}
		t.fact(fact, indent, lines)
	}
	t.omitted = t.omitted || len(f.Details) > 0
	for _, detail := range f.Details {
		if t.Verbose {
			t.wrap(detail, indent+"  ", indent+"    ", unlimited)
		}
	}
}

// some lists as many names as fit a width, and counts the others.
func (t *terminal) some(names []string, width int) string {
	for n := mostNames(names, width); ; n-- {
		text, rest := layout.OneLine(strings.Join(names[:n], ", ")), ""
		if n < len(names) {
			t.omitted, rest = true, fmt.Sprintf(" and %d more", len(names)-n)
			if strings.HasSuffix(text, " more") { //wording:allow It only keeps two counts apart.
				rest = fmt.Sprintf(", and %s", units.Count(len(names)-n, "other"))
			}
		}
		if n <= 1 || layout.Width(text+rest) <= width {
			return layout.Cut(text, width-len(rest)) + rest
		}
	}
}

// mostNames returns a number of names beyond which no list fits a width.
func mostNames(names []string, width int) int {
	n := 0
	for used := 0; n < min(len(names), width) && used <= width; n++ {
		used += layout.Width(layout.OneLine(names[n]))
	}
	return n
}

func (t *terminal) fact(f Fact, indent string, lines int) {
	label := indent
	if f.Label != "" {
		label += layout.OneLine(f.Label) + ": "
	}
	if f.Command {
		t.add(label + layout.Printable(f.Text))
	} else {
		t.wrap(f.Text, label, indent+"  ", lines)
	}
}

func (t *terminal) section(s *Section) {
	if !s.hasText() || s.Shown == InPage || t.Quiet && s.Shown != EvenQuiet && s.Shown != Requested {
		return
	}
	if s.Shown == Requested {
		if t.measuring {
			t.apart = true
			return
		}
		defer func(l limits) { t.limits = l }(t.limits)
		t.limits = whole
	}
	defer func(rows int) { t.rows = rows }(t.rows)
	t.rows = max(t.rows, s.LeastRows, min(t.harmful, s.harmfulRows()))
	if t.rows == 0 || !t.Verbose && (s.Shown == Folded || s.Shown == Verbose) {
		t.omitted = true
		return
	}
	t.apart = true
	t.wrap(s.Title, "", "", t.lines)
	for _, l := range heaviest(s.Lines, t.shown(len(s.Lines)), lineWeight) {
		t.wrap(l.Text, "  ", "    ", t.lines)
		for _, detail := range l.Details[:min(len(l.Details), t.facts)] {
			t.wrap(detail, "    ", "      ", t.lines)
		}
		if t.omitted = t.omitted || len(l.Details) > t.facts; l.Command != "" {
			t.fact(Repeat(l.Command), "    ", 1)
		}
	}
	t.countRest(len(s.Lines))
	if len(s.Table) > 0 {
		table := slices.Concat(s.Table[:1], heaviest(s.Table[1:], t.shown(len(s.Table)-1), rowWeight))
		rows := texts(table)
		if !t.Verbose {
			rows = withNarrowHeader(rows, t.Width-2)
		}
		t.indented(Align(rows, func(column int) bool { return hasFigures(table, column) }, t.Width-2))
		t.countRest(len(s.Table) - 1)
	}
	if s.Code != "" {
		code := strings.Split(layout.Printable(strings.TrimRight(s.Code, "\n")), "\n")
		t.indented(code[:t.shown(len(code))])
		t.countRest(len(code))
	}
}

func (t *terminal) indented(lines []string) {
	for _, line := range lines {
		if !t.Verbose {
			line = layout.Cut(line, t.Width-2)
		}
		t.add("  " + line)
	}
}

// shown returns how many of n rows are shown. A single row takes no more room than the line that would count it.
func (t *terminal) shown(n int) int {
	if n <= t.rows+1 {
		return n
	}
	return t.rows
}

func (t *terminal) countRest(n int) {
	if rest := n - t.shown(n); rest > 0 {
		t.add(fmt.Sprintf("  and %d more", rest))
		t.omitted = true
	}
}

// defect adds the defects of one code one by one, and counts those that have no room.
func (t *terminal) defect(w warning) {
	shown := min(len(w.Texts), t.defects)
	for i := range shown {
		t.warn(warning{Texts: w.Texts[i : i+1]}, "warning: defect: ")
	}
	if rest := len(w.Texts) - shown; rest > 0 {
		t.add(fmt.Sprintf("  and %d more like it", rest))
		t.omitted = true
	}
}

// gaps adds the short form of assumptions, or all of them in full.
func (t *terminal) gaps(s *Sheet) {
	switch texts := s.gaps(); {
	case t.Verbose:
		t.warn(warning{Texts: texts}, "warning: ")
	case len(texts) > 0:
		for _, line := range s.gapLines(t.defects) {
			t.wrap(line, "", "  ", max(t.warning, 2))
		}
		t.omitted = true
	}
}

// warn adds the warnings of one code as one: all their texts if they fit, and otherwise the first.
func (t *terminal) warn(w warning, label string) {
	if w.listing {
		for _, text := range w.Texts {
			lines := strings.Split(text, "\n")
			t.wrap(lines[0], label, "  ", unlimited)
			for _, line := range lines[1:] {
				t.add("      " + layout.Printable(line))
			}
		}
		return
	}
	if t.Verbose {
		for _, text := range w.Texts {
			t.wrap(text, label, "  ", unlimited)
		}
		return
	}
	if w.continues {
		label = "  also: "
	}
	text := strings.Join(w.Texts, "; ")
	if len(w.Texts) > 1 && len(layout.Wrap(text, label, "  ", t.text)) > t.warning {
		t.omitted, text = true, fmt.Sprintf("(1 of %d) %s", len(w.Texts), w.Texts[0])
	}
	if t.warning > 2 && len(layout.Wrap(text, label, "  ", t.text)) > t.warning { // Warnings often end with what they are about.
		t.add(layout.Abridge(text, label, "  ", t.text, t.warning)...)
		t.omitted = true
		return
	}
	t.wrap(text, label, "  ", t.warning)
}

func (t *terminal) foot(s *Sheet) {
	more := ""
	switch n := len(s.details()); {
	case t.Verbose:
	case n > 0 && t.omitted:
		more = "--verbose shows more, and " + units.Count(n, "detail")
	case n > 0:
		more = "--verbose shows " + units.Count(n, "detail")
	case t.omitted:
		more = "--verbose shows more"
	}
	if !t.Quiet {
		t.wrap(clauses(s.extent(), more), "", "  ", t.first)
	}
	if s.Digest != "" {
		t.apart = false
		t.add("digest: " + layout.OneLine(s.Digest))
	}
}
