package reports

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Screen describes the terminal and the amount of detail.
type Screen struct {
	Width int // in columns
	// Color enables colours, which are only used for verdicts.
	Color bool
	// Verbose adds all measurements. Without it, a report has at most 20 lines, or 23 with a question or an answer.
	Verbose bool
	// Quiet omits everything that succeeded.
	Quiet bool
}

// text returns the width for sentences, which is limited for readability.
func (s Screen) text() int { return min(s.Width, 120) }

// maxLines is the maximum length of a report without Verbose.
const maxLines = 20

// answerLines are the further lines that question and answer may take. With the prompt, that fills a screen of 24 lines.
const answerLines = 3

// WriteTerminal writes the report for a terminal: the verdict, the answer, the findings, and the command for repeating the run.
func (r *Report) WriteTerminal(w io.Writer, s Screen) error {
	p := &printer{w: w, screen: s}
	if s.Quiet && r.Held() {
		for _, line := range notMeasuredLines(r.NotMeasured(), "", s.text(), false) {
			p.printf("%s\n", line)
		}
		p.printf("digest: %s\n", r.Digest)
		return p.err
	}
	verdict := r.Verdict()
	p.printf("%s  %s\n", s.colored(string(verdict), verdict), r.headline(s.text()-len(verdict)-2))
	lines := maxLines - 3 - p.opening(r) // One line for the headline and two empty lines.
	crowded := len(r.Saturation) > 0 || !r.Held() && lines < maxLines-3
	notes := shownNotes
	for r.Held() && notes < lines && len(r.foot(s, notes+1, shortNote)) <= lines-leastBody {
		notes++ // What was assumed or skipped matters more than a list of what held.
	}
	for notes > 1 && crowded && len(r.foot(s, notes, shortNote)) > lines-firstBlock-2 {
		notes--
	}
	room := lines - len(r.foot(s, notes, shortNote))
	if crowded {
		room = max(room, firstBlock+2) // The first finding is shown even if the report gets too long.
	}
	if s.Verbose {
		room = everything
	}
	body := r.body(room, s)
	noteLength := longNote // Notes get the lines that the body leaves.
	for noteLength > shortNote && len(r.foot(s, notes, noteLength)) > lines-len(body) {
		noteLength--
	}
	p.lines(body)
	p.lines(r.trafficLines(s))
	p.lines(notMeasuredLines(r.NotMeasured(), "", s.text(), s.Verbose))
	p.decisions(r.Decisions)
	if s.Verbose {
		p.details(r)
	}
	p.lines(r.foot(s, notes, noteLength))
	return p.err
}

// opening prints the question, what was saturated, and the answer. It returns how many of maxLines that has taken.
func (p *printer) opening(r *Report) (taken int) {
	question, answer := r.questionLines("", p.screen), r.Answer()
	for _, line := range question {
		p.printf("%s\n", line)
	}
	if saturation := saturationLines(r.Saturated(), "  ", p.screen); len(saturation) > 0 {
		p.lines(saturation)
		taken = len(saturation) + 1
	}
	extra := len(question)
	if lines := answer.Lines("  ", p.screen); len(lines) > 0 {
		p.lines(lines)
		extra += len(lines) + 1
		if traffic := r.trafficLines(p.screen); len(traffic) > 0 { // They come later, and must not push the answer off the screen.
			extra += len(traffic) + 1
		}
	}
	return taken + max(extra-answerLines, 0)
}

// Without Verbose, a note is limited to between shortNote and longNote lines.
const shortNote, longNote = 2, 5

// leastBody is the number of lines that notes leave for what held.
const leastBody = 3

// minName is the minimum width for names, enough for most of them.
const minName = 50

// shownObjects is the maximum number of objects to list, so that there is room for expectations.
const shownObjects = 2

// everything is larger than any number of lines.
const everything = 1 << 30

// headline returns the name of the scenario, the verdict, and the number of findings.
func (r *Report) headline(width int) string {
	text := fmt.Sprintf(", seed %d: %s", r.Seed, r.extent())
	return layout.Shorten(layout.OneLine(r.Scenario.Name), max(width-layout.Width(text), 8)) + text
}

// extent returns the number of findings, or of successful checks if there are none.
func (r *Report) extent() string {
	if n := len(r.Findings()); n > 0 {
		return layout.Count(n, "finding")
	}
	var parts []string
	if n := len(r.Expectations); n > 0 {
		parts = append(parts, layout.Count(n, "expectation"))
	}
	if n := len(r.Measures); n > 0 {
		parts = append(parts, layout.Count(n, "measure"))
	}
	if len(parts) == 0 {
		parts = append(parts, layout.Count(len(r.Timeline), "step"))
	}
	if n := len(r.NotMeasured()); n > 0 {
		parts = append(parts, fmt.Sprintf("%d not measured", n))
	}
	return strings.Join(parts, ", ")
}

// body lists the findings, or what succeeded and when.
func (r *Report) body(room int, s Screen) []string {
	if all := r.Findings(); len(all) == 1 && all[0].Code == CodeNotChecked && !s.Verbose { // What was measured is still the result.
		lines := r.failure("  ", room, s.text())
		return append(lines, r.success(max(room-len(lines), leastBody), s.text())...)
	} else if len(all) > 0 {
		return r.failure("  ", room, s.text())
	}
	if s.Verbose {
		return nil // The tables contain this information.
	}
	return r.success(room, s.text())
}

// success lists what succeeded, and since when.
func (r *Report) success(room, width int) []string {
	var rows [][]string
	notes := map[int]string{}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		when := e.Kind
		if e.Kind == "eventually" {
			when = at(e.At)
		} else if e.Reading != nil && e.Reading.Number != nil {
			when = e.Reading.Value
		}
		if e.Message != "" {
			notes[len(rows)] = e.Message
		}
		rows = append(rows, []string{" ", when, e.Title()})
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == Held {
			rows = append(rows, []string{" ", figure(m.Value), m.Metric + ", " + m.Bound})
		}
	}
	if len(rows) == 0 {
		for i := range r.Timeline {
			s := &r.Timeline[i]
			text := s.What
			if !s.Unnamed {
				text = s.ID + ": " + text
			}
			rows = append(rows, []string{" ", at(s.Ended), text})
		}
	}
	var blocks [][]string
	for i, line := range layout.Table(rows, func(column int) bool { return column == 1 }, width) {
		block := []string{line}
		if notes[i] != "" {
			block = append(block, layout.Wrap(notes[i], "      ", "      ", width)...)
		}
		blocks = append(blocks, block)
	}
	return fit(blocks, room, "  ", width)
}

// failure lists the findings. Undecided ones are only counted, unless Verbose is set.
func (r *Report) failure(indent string, room, width int) []string {
	var blocks [][]string
	undecided, objects := map[Source]int{}, 0
	all := r.Findings()
	for i := range all {
		f := &all[i]
		if i > 0 && all[i-1].rank() != f.rank() {
			objects = 0
		}
		if f.Source == SourceObject {
			objects++
		}
		if room < everything && f.Undecided && f.Source != SourceRun && f.Source != SourceObject && f.Code != CodeNotChecked && !all[0].Undecided {
			undecided[f.Source]++
			continue
		}
		if room < everything && f.Source == SourceObject && objects > shownObjects {
			if i+1 == len(all) || all[i+1].Source != SourceObject {
				blocks = append(blocks, []string{layout.Cut(indent+"and "+layout.Count(objects-shownObjects, "more object")+showsAll, width)})
			}
			continue
		}
		text := f.String()
		if room < everything {
			text = f.called(layout.Shorten(layout.OneLine(f.name()), max(width/2, minName)))
		}
		block := layout.Wrap(text, indent, indent+"  ", width)
		for _, detail := range f.Details {
			block = append(block, layout.Wrap(detail, indent+"    ", indent+"      ", width)...)
		}
		blocks = append(blocks, block)
	}
	var counts []string
	for _, source := range []Source{SourceStep, SourceExpectation, SourceMeasure} {
		if n := undecided[source]; n > 0 {
			counts = append(counts, layout.Count(n, string(source)))
		}
	}
	if len(counts) == 0 {
		return fit(blocks, room, indent, width)
	}
	return append(fit(blocks, room-1, indent, width), layout.Cut(indent+"not decided because of that: "+strings.Join(counts, ", "), width))
}

// showsAll ends a line that stands for omitted ones.
const showsAll = "; --verbose shows all"

// fit truncates blocks, longest first, until they fit into room lines. If that is not enough, it omits the last blocks
// and adds a note.
func fit(blocks [][]string, room int, indent string, width int) []string {
	longest := 0
	for _, b := range blocks {
		longest = max(longest, len(b))
	}
	for longest > 2 && linesOf(blocks, longest) > room {
		longest--
	}
	var lines []string
	for i, b := range blocks {
		b = layout.Limit(b, limit(i, longest), width)
		left := room - len(lines) - len(b)
		if left < 0 || left == 0 && i < len(blocks)-1 {
			if n := len(lines); n > 0 && strings.HasSuffix(lines[n-1], showsAll) { // One such line is enough.
				lines = lines[:n-1]
			}
			return append(lines, indent+"and more"+showsAll)
		}
		lines = append(lines, b...)
	}
	return lines
}

// firstBlock is the minimum number of lines for the first block, because it probably contains the cause.
const firstBlock = 4

func limit(i, longest int) int {
	if i == 0 {
		return max(longest, firstBlock)
	}
	return longest
}

// linesOf returns the total length of blocks if each is limited to longest lines.
func linesOf(blocks [][]string, longest int) (sum int) {
	for i, b := range blocks {
		sum += min(len(b), limit(i, longest))
	}
	return sum
}

// AcceptAll begins the note with the flag that accepts all inactive objects.
const AcceptAll = "to accept all: "

// foot contains the notes, the size of the run, and the command for repeating it. Without Verbose, there are at most room
// notes of at most noteLength lines.
func (r *Report) foot(s Screen, room, noteLength int) []string {
	var lines []string
	if s.Verbose {
		noteLength, room = everything, everything
	}
	// The body has the notes about expectations.
	notes := slices.DeleteFunc(r.AllNotes(), func(n Note) bool { return !isGeneral(n) || n.Code == codeHeldWithNote && !s.Verbose })
	if i := slices.IndexFunc(notes, func(n Note) bool { return n.Code == CodeAcceptAll }); i > 0 {
		notes = slices.Concat(notes[i:i+1], notes[:i], notes[i+1:])
	}
	lines, notes = repeatingLines(notes, "", s.text())
	notes, omitted := shorten(notes, room)
	for _, n := range notes {
		if n.Code == CodeAcceptAll { // The flag is only useful as a whole.
			lines = append(lines, "note: "+n.Message)
			continue
		}
		lines = append(lines, layout.Abridge(n.Message, "note: ", "  ", s.text(), noteLength)...)
	}
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("note: %d more notes; --verbose shows all", omitted))
	}
	lines = append(lines, controllerLines(r.Controllers, "", s.text())...)
	size := fmt.Sprintf("%s simulated in %s, %s", seconds(r.SimulatedSeconds), seconds(r.Host.Seconds), r.Workers("node"))
	if l := r.StoreLoad; l != nil {
		size = fmt.Sprintf("%s simulated in %s, %s, %s and %s of watches checked", seconds(r.SimulatedSeconds), seconds(r.Host.Seconds),
			layout.Count(r.Cluster.EtcdMembers, "store member"), layout.Count(int(l.Answered+l.Failed+l.Refused), "answer"), layout.Count(int(l.Events), "event"))
	}
	if !s.Verbose {
		size += "; --verbose shows more"
	}
	lines = append(lines, layout.Cut(size, s.text()))
	if !r.Held() {
		lines = append(lines, "repeat with: "+r.Repeat)
	}
	return append(lines, "digest: "+r.Digest)
}

// printer stores the first error, so that its callers need not check for errors.
type printer struct {
	w      io.Writer
	screen Screen
	err    error
}

func (p *printer) printf(format string, args ...any) {
	if _, err := fmt.Fprintf(p.w, format, args...); err != nil && p.err == nil {
		p.err = err
	}
}

// lines prints an empty line followed by a paragraph.
func (p *printer) lines(lines []string) {
	if len(lines) > 0 {
		p.printf("\n%s\n", strings.Join(lines, "\n"))
	}
}

// table prints a title followed by a table.
func (p *printer) table(title string, header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	right := func(column int) bool {
		return !slices.ContainsFunc(rows, func(row []string) bool { return !isFigure.MatchString(row[column]) })
	}
	p.lines(append([]string{title}, layout.Table(append([][]string{header}, rows...), right, p.screen.Width)...))
}

// isFigure matches right-aligned cells: numbers, durations, and missing values.
var isFigure = regexp.MustCompile(`^(-|-?\d[\d.]*( %|[hmsµ\d.]*)?)$`)

// colored colours text according to a verdict.
func (s Screen) colored(text string, v Verdict) string {
	if !s.Color {
		return text
	}
	color := map[Verdict]string{Held: "32", Failed: "31"}[v]
	if color == "" {
		color = "33"
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

func figure(value *float64) string {
	if value == nil {
		return "-"
	}
	return fmt.Sprintf("%.4g", *value)
}

func at(s *float64) string {
	if s == nil {
		return "-"
	}
	return seconds(*s)
}

// seconds formats a number of seconds.
func seconds(s float64) string {
	d := time.Duration(s * float64(time.Second))
	switch {
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(10 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}

func ms(v float64) string {
	if v < 10 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}

func thousands(v float64) string {
	switch {
	case v >= 1e6:
		return fmt.Sprintf("%.1f million", v/1e6)
	case v >= 1e3:
		return fmt.Sprintf("%.0f,000", v/1e3)
	}
	return fmt.Sprintf("%.0f", v)
}
