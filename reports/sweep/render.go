package sweep

import (
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/internal/sheet"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteTerminal writes the answer, what breaks where, and the main curves as tables.
func (d *Document) WriteTerminal(w io.Writer, s reports.Screen) error {
	return d.sheet().WriteTerminal(w, s)
}

// WriteMarkdown writes the same as WriteTerminal.
func (d *Document) WriteMarkdown(w io.Writer) error { return d.sheet().WriteMarkdown(w) }

// WriteHTML writes a self-contained page with charts.
func (d *Document) WriteHTML(w io.Writer) error { return d.sheet().WriteHTML(w) }

func (d *Document) sheet() *sheet.Sheet {
	s := &sheet.Sheet{
		Heading: fmt.Sprintf("%s with %s=%s; %s each", d.Scenario, d.Name, strings.Join(d.Values, ", "), layout.Count(len(d.Seeds), "seed")),
		Answer:  d.Scenario + " " + d.describeRange(d.Whole) + ".", Verdict: d.Verdict,
	}
	s.Question = d.Question
	if d.VariesNothing {
		s.Answer = d.flatText()
	}
	saturation, notes := d.noteLines()
	broken := d.brokenLines()
	shown := min(len(broken), linesBeforeCharts)
	s.Sections = []sheet.Section{{Shown: sheet.EvenQuiet, Lines: slices.Concat(broken[:shown], saturation)}}
	if !d.VariesNothing {
		s.Sections = append(s.Sections, sheet.Section{Shown: sheet.InPage, Charts: d.charts(sheet.IsShown)})
	}
	s.Sections = append(s.Sections, sheet.Section{Title: "What else does not hold", Shown: sheet.EvenQuiet, Lines: broken[shown:]}, d.checkTable(), d.heldChecks())
	for _, c := range sheet.InText(d.Curves) {
		if !d.VariesNothing {
			s.Sections = append(s.Sections, d.curveTable(c))
		}
	}
	s.Sections = append(s.Sections, sheet.Section{Title: "Notes", Lines: append(notes, sheet.Line{Text: method})}, d.findings(), d.allCurves())
	return s
}

// linesBeforeCharts leaves room for charts on the first screen.
const linesBeforeCharts = 2

const method = "Figures are medians over the seeds, with their intervals. A check holds at a value if it holds with every seed. " +
	"Nothing is known between two values."

// brokenLines explains each check that does not always hold. Those that break where the whole run does come first, and of
// these the ones whose cause is known.
func (d *Document) brokenLines() (lines []sheet.Line) {
	first := max(d.valueToExplain(d.Whole), 0)
	rank := func(c *Check) int {
		r := c.Results[first]
		if r.Verdict == reports.Failed && r.Finding != nil && c.Source != reports.SourceObject && r.run.AnswerTo(r.Finding).Established {
			return -1
		}
		return slices.Index([]reports.Verdict{reports.Failed, reports.NotSeen, reports.Held}, r.Verdict)
	}
	broken := slices.DeleteFunc(slices.Clone(d.Checks), func(c *Check) bool { return d.valueToExplain(c) < 0 })
	slices.SortStableFunc(broken, func(a, b *Check) int { return rank(a) - rank(b) })
	repeated := ""
	for _, c := range broken {
		i := d.valueToExplain(c)
		r := c.Results[i]
		line := sheet.Line{Text: c.Title + ": " + d.describeRange(c), Verdict: r.Verdict}
		if r.Finding != nil {
			line.Details = resultAndCause(fmt.Sprintf("at %s=%s it %s; seed %d: ", d.Name, d.Values[i], d.seeds(r), r.run.Seed), c.Title, r.run.AnswerTo(r.Finding))
		}
		if r.Repeat != repeated {
			line.Command, repeated = r.Repeat, r.Repeat
		}
		lines = append(lines, line)
	}
	return lines
}

// resultAndCause says what a run has seen, and why.
func resultAndCause(prefix, title string, a reports.Answer) []string {
	a.Text = strings.TrimPrefix(a.Text, title+": ") //wording:allow The line above has the title.
	if a.Cause == "" {
		return []string{prefix + a.Text}
	}
	return []string{prefix + a.Text, "cause: " + a.Cause}
}

func (d *Document) checkTable() sheet.Section {
	s := sheet.Section{Title: "Checks", Shown: sheet.InPage, Table: [][]sheet.Cell{sheet.Cells(append([]string{d.Name}, d.Values...)...)}}
	for _, c := range append(slices.Clone(d.Checks), d.Whole) {
		row := sheet.Cells(c.Title)
		for _, r := range c.Results {
			row = append(row, sheet.Cell{Text: d.seeds(r), Verdict: r.Verdict})
		}
		s.Table = append(s.Table, row)
	}
	return s
}

func (d *Document) heldChecks() sheet.Section {
	s := sheet.Section{Title: "What holds at every value", Shown: sheet.AsText}
	for _, c := range d.Checks {
		if d.valueToExplain(c) < 0 {
			s.Lines = append(s.Lines, sheet.Line{Text: c.Title})
		}
	}
	return s
}

// barWidth is the length of the longest bar in a table.
const barWidth = 16

func (d *Document) curveTable(c *baseline.Curve) sheet.Section {
	s := sheet.Section{Title: c.Title, Shown: sheet.AsText, Table: [][]sheet.Cell{sheet.Cells("value", "median", "interval", "")}}
	if bound := c.Bound(); bound != "" {
		s.Title += " (wanted: " + bound + ")"
	}
	highest := sheet.Highest(c)
	for i, p := range c.Points {
		bar := ""
		if p != nil && p.Median > 0 && !p.Median.Never() {
			bar = strings.Repeat("█", int(math.Round(float64(p.Median)/highest*barWidth)))
		}
		s.Table = append(s.Table, sheet.Cells(d.Values[i], c.Median(p)+d.share(p), c.Interval(p), bar))
	}
	return s
}

// share says how many seeds have a metric, unless all or none have.
func (d *Document) share(p *baseline.Point) string {
	if p == nil || p.Seeds == len(d.Seeds) {
		return ""
	}
	return fmt.Sprintf(" [%d of %d seeds]", p.Seeds, len(d.Seeds))
}

func (d *Document) allCurves() sheet.Section {
	s := sheet.Section{Title: "All figures", Shown: sheet.Folded, Table: [][]sheet.Cell{sheet.Cells(append([]string{d.Name}, d.Values...)...)}}
	for _, c := range d.Curves {
		row := sheet.Cells(c.Title)
		for _, p := range c.Points {
			row = append(row, sheet.Cell{Text: sheet.WithInterval(c, p) + d.share(p)})
		}
		s.Table = append(s.Table, row)
	}
	return s
}

func (d *Document) findings() sheet.Section {
	s := sheet.Section{Title: "All findings", Shown: sheet.Folded}
	for i, t := range d.Tallies {
		for _, f := range t.Findings {
			text := fmt.Sprintf("%s=%s, seeds %s: %s", d.Name, d.Values[i], layout.Numbers(f.Seeds), f.Finding)
			s.Lines = append(s.Lines, sheet.Line{Text: text, Details: f.Details, Command: f.Repeat})
		}
	}
	return s
}

// noteLines returns each note once, with the values that have it. Its text is that at the value at which the scenario breaks, if
// that value has it.
func (d *Document) noteLines() (saturation, others []sheet.Line) {
	type key struct {
		code    reports.Code
		subject string
	}
	var keys []key
	values, texts := map[key][]string{}, map[key][]string{}
	for i, t := range d.Tallies {
		for _, n := range t.Notes {
			k := key{n.Code, n.Subject}
			if values[k] == nil {
				keys = append(keys, k)
			}
			values[k], texts[k] = append(values[k], d.Values[i]), append(texts[k], n.Message)
		}
	}
	for _, n := range d.Notes {
		others = append(others, sheet.Line{Text: n.Message})
	}
	for _, k := range keys {
		i := max(slices.Index(values[k], d.Values[max(d.valueToExplain(d.Whole), 0)]), 0)
		line := sheet.Line{Text: texts[k][i]}
		if len(slices.Compact(slices.Clone(texts[k]))) > 1 {
			line.Text = fmt.Sprintf("at %s=%s: %s; similarly at %s",
				d.Name, values[k][i], line.Text, strings.Join(slices.Delete(slices.Clone(values[k]), i, i+1), ", "))
		} else if len(values[k]) < len(d.Values) {
			line.Text = fmt.Sprintf("at %s=%s: %s", d.Name, strings.Join(values[k], ", "), line.Text)
		}
		if k.code == reports.CodeSaturated {
			saturation = append(saturation, line)
		} else {
			others = append(others, line)
		}
	}
	return saturation, others
}

func (d *Document) charts(selected func(*baseline.Curve) bool) (all []template.HTML) {
	x, places := d.axis()
	for _, family := range sheet.Families(d.Curves, selected) {
		c := family.Chart(x, places)
		c.Unordered = d.Numbers == nil
		all = append(all, c.HTML())
	}
	return all
}

const (
	// logFrom is the ratio of the largest value to the smallest from which the axis is logarithmic.
	logFrom = 20
	// longestTick is the width of the longest value that is written at an axis. Longer ones are numbered.
	longestTick = 10
)

func (d *Document) axis() (x chart.Axis, places []sheet.Place) {
	last := len(d.Values) - 1
	switch {
	case d.Numbers == nil:
		x = chart.Axis{From: -.5, To: float64(last) + .5, Title: d.Name}
	case d.Numbers[0] > 0 && d.Numbers[last] >= logFrom*d.Numbers[0]:
		x = chart.LogAround(d.Numbers[0], d.Numbers[last], d.Name+" (logarithmic)")
	default:
		x = chart.Around(d.Numbers[0], d.Numbers[last], d.Name)
	}
	numbered := slices.ContainsFunc(d.Values, func(v string) bool { return layout.Width(v) > longestTick }) || d.Numbers == nil && last > 2
	for i, v := range d.Values {
		p := sheet.Place{At: float64(i), Label: d.Name + "=" + v, Failed: d.Whole.Results[i].Verdict == reports.Failed}
		if d.Numbers != nil {
			p.At = d.Numbers[i]
		}
		if numbered {
			x.Title += fmt.Sprintf(" (%d) %s", i+1, v)
			v = fmt.Sprintf("(%d)", i+1)
		}
		places, x.Ticks = append(places, p), append(x.Ticks, chart.Tick{At: p.At, Label: v})
	}
	return x, places
}
