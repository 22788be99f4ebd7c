package trend

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the result for people, without charts.
func (d *Document) Sheet() *sheet.Sheet { return d.sheet(false) }

// Page returns the Sheet with charts.
func (d *Document) Page() *sheet.Sheet { return d.sheet(true) }

// shownScenarios is the number of scenarios whose figures fit one screen.
const shownScenarios = 2

// firstCharts is the number of charts beside the findings.
const firstCharts = 2

func (d *Document) sheet(drawn bool) *sheet.Sheet {
	s := &sheet.Sheet{Status: wording.Status(d.Verdict), Reason: d.answer(), Findings: d.findings()}
	s.Extent = units.Count(len(d.Scenarios), "scenario") + " in " + units.Count(len(d.Reports), "report")
	// The scenario that has had trouble most recently comes first.
	for i, scenario := range slices.SortedStableFunc(slices.Values(d.Scenarios), func(a, b *Scenario) int { return b.lastTrouble() - a.lastTrouble() }) {
		figures := scenario.figureTable()
		history, all := d.history(scenario, drawn)
		if i >= shownScenarios {
			figures.Shown = sheet.Verbose
		}
		if i >= shownScenarios || len(s.Findings) > 0 {
			history.Shown = sheet.Verbose
		}
		if drawn {
			charts := d.charts(scenario, curves.IsShown)
			if first := min(len(charts), firstCharts); i == 0 && first > 0 && len(s.Findings) > 0 {
				s.Page.Beside, charts = []sheet.Section{{Title: scenario.Name, Charts: charts[:first]}}, charts[first:]
			}
			s.Sections = append(s.Sections, sheet.Section{Title: scenario.Name, Shown: sheet.InPage, Charts: charts})
		}
		s.Sections = append(s.Sections, figures, history, all)
	}
	s.Sections = append(s.Sections, d.reportTable())
	d.addHarms(s)
	if !d.comparesLastReport() {
		s.Next = []sheet.Fact{{Label: "next", Text: "store another report of the same scenarios in the folder"}}
	}
	wording.AddNotes(s, d.Warnings()...)
	for _, text := range d.method() {
		s.Notes = append(s.Notes, sheet.Note{Text: text})
	}
	return s
}

// shortCommit returns the start of a hash. Other names, such as those of builds, often differ only at their end, and keep it.
func shortCommit(commit string) string {
	const hashLength, nameLength = 8, 12
	if len(commit) > nameLength && strings.Trim(commit, "0123456789abcdef") == "" {
		return commit[:hashLength]
	}
	return layout.Shorten(commit, nameLength)
}

const timeLayout = "2006-01-02 15:04"

// title names a report by its number, its file, and what is known of its commit and time.
func (d *Document) title(report int) string {
	r := &d.Reports[report]
	parts := []string{r.File}
	if r.Commit != "" {
		parts = append(parts, "commit "+shortCommit(r.Commit))
	}
	if !r.Time.IsZero() {
		parts = append(parts, r.Time.Format(timeLayout))
	}
	return fmt.Sprintf("%d (%s)", report+1, strings.Join(parts, ", "))
}

// tick labels a report on an axis with its number, and with its commit or else its day.
func (d *Document) tick(report int) string {
	switch r := &d.Reports[report]; {
	case r.Commit != "":
		return fmt.Sprintf("%d: %s", report+1, shortCommit(r.Commit))
	case !r.Time.IsZero():
		return fmt.Sprintf("%d: %s", report+1, r.Time.Format("Jan 2"))
	}
	return fmt.Sprint(report + 1)
}

// lastTrouble returns the index of the last report in which a run failed or a figure became worse, or -1.
func (s *Scenario) lastTrouble() int {
	for _, e := range slices.Backward(s.Entries) {
		if e.isBad() || e.mayBeWorse() {
			return e.Report
		}
	}
	return -1
}

// answer returns the headline.
func (d *Document) answer() string {
	var bad, lost, suspect, unknown []string
	for _, s := range d.Scenarios {
		if s.last().isBad() {
			bad = append(bad, s.Name)
		} else if s.hasJustLost() {
			lost = append(lost, s.Name)
		} else if s.last().mayBeWorse() {
			suspect = append(suspect, s.Name)
		} else if s.unknown != "" {
			unknown = append(unknown, s.Name)
		}
	}
	old, stillWorse := d.worst((*Scenario).oldShifts)
	switch unusable := len(d.unusable()); {
	case len(bad) > 0:
		return "the last report of " + abridge(bad) + " " + d.trouble()
	case len(lost) > 0:
		return "the last report lacks some or all figures of " + abridge(lost)
	case unusable > 0:
		return fmt.Sprintf("the trend is incomplete: %s cannot be used", units.Count(unusable, "file"))
	case !d.comparesLastReport():
		return "no trend yet for the last report: none of its scenarios is in an earlier one"
	case len(suspect) > 0:
		return "the last report of " + abridge(suspect) + " may be worse than before, but has too few seeds to tell that from chance"
	case len(unknown) > 0:
		return "a lower bound cannot tell whether the last report of " + abridge(unknown) + " is worse than before"
	case stillWorse && old.FewSeeds:
		return fmt.Sprintf("“%s” may be worse than in its first report, but has too few seeds to tell that from chance", old.scenario.Name)
	case stillWorse:
		since := old.scenario.firstWorsening(old.curve).Report + 1
		return fmt.Sprintf("“%s” has not recovered since it became worse in report %d", old.scenario.Name, since)
	case slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool { return s.last().has(codeRedefined) }):
		return "some figures of the last report were not compared, because their definitions differ; no other has become worse"
	case d.lastTrouble() >= 0:
		const format = "the failed runs or worse figures of report %d of %d are gone in the last one"
		return fmt.Sprintf(format, d.lastTrouble()+1, len(d.Reports))
	}
	return fmt.Sprintf("no run has failed, and no figure has become worse by more than %s", d.threshold())
}

// firstWorsening returns the entry since which a figure has been worse than in the first one, according to its marks. If it has none,
// that is the last entry.
func (s *Scenario) firstWorsening(c *baseline.Curve) *Entry {
	var found *Entry
	var first *Shift
	for _, e := range s.Entries {
		i := slices.IndexFunc(e.Shifts, func(shift Shift) bool { return shift.curve == c })
		if i < 0 {
			continue
		}
		shift := &e.Shifts[i]
		first = cmp.Or(first, shift)
		excess := float64(shift.After - first.Before)
		if c.Better == catalogue.Higher {
			excess = -excess
		}
		if excess <= s.threshold*math.Abs(float64(first.Before)) {
			found = nil // It has recovered.
		} else if found == nil {
			found = e
		}
	}
	return cmp.Or(found, s.last())
}

func (d *Document) lastTrouble() int {
	latest := -1
	for _, s := range d.Scenarios {
		latest = max(latest, s.lastTrouble())
	}
	return latest
}

// trouble continues a sentence about the last reports.
func (d *Document) trouble() string {
	var clauses []string
	if slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool { return len(s.last().Failed) > 0 }) {
		clauses = append(clauses, "has runs that did not hold")
	}
	if slices.ContainsFunc(d.Scenarios, func(s *Scenario) bool { return s.last().isWorse() }) {
		clauses = append(clauses, "is worse than before")
	}
	return strings.Join(clauses, ", and ")
}

func (d *Document) threshold() string { return chart.Number(100*d.Threshold) + " %" }

// How many shifts of an entry are told in the answer, and in the list of a scenario.
const shiftsInLead, shiftsInList = 2, 4

// entryLine tells the first shifts and all events of an entry.
func (d *Document) entryLine(s *Scenario, e *Entry, shifts int) sheet.Line {
	line := sheet.Line{Text: "report " + d.title(e.Report)}
	if e.isBad() {
		line.Status = sheet.Failed
	}
	line.Details = s.sentences(e.Shifts, shifts)
	for _, event := range e.Events {
		line.Details = append(line.Details, event.Message)
	}
	return line
}

// sentences tells the first shifts, and counts the others.
func (s *Scenario) sentences(shifts []Shift, most int) (all []string) {
	for i := range shifts[:min(len(shifts), most)] {
		text := s.sentence(&shifts[i])
		if parts := shifts[i].Changed; parts != nil {
			text += "; " + parts.String()
		}
		all = append(all, text)
	}
	if more := len(shifts) - most; more > 0 {
		all = append(all, "and "+units.Count(more, "more figure"))
	}
	return all
}

func (s *Scenario) sentence(shift *Shift) string {
	c := shift.curve
	text := fmt.Sprintf("%s: %s is %s, and was %s in report %d", shift.Direction, c.Title, c.Format(shift.After), c.Format(shift.Before), s.Entries[shift.Since].Report+1)
	switch size := shift.size(); {
	case math.IsInf(size, 0) || math.IsNaN(size) || shift.After == 0:
	case size >= 2:
		text += " (" + units.Number(float64(shift.After/shift.Before)) + " times)"
	default:
		text += " (" + units.SignedPercent(math.Copysign(size, float64(shift.After-shift.Before))) + ")"
	}
	if shift.MoreWork != "" {
		text += ", for " + shift.MoreWork
	}
	if shift.Seeds != nil {
		text += ", with the seeds " + units.Numbers(shift.Seeds)
	}
	if shift.FewSeeds {
		text += ", which may be chance"
	}
	return text
}

// history returns the main changes of a scenario, and all of them.
func (d *Document) history(s *Scenario, drawn bool) (history, all sheet.Section) {
	history = sheet.Section{Title: s.Name + ": what has changed, the newest first"}
	all = sheet.Section{Title: s.Name + ": all changed figures", Shown: sheet.Folded}
	shifted := map[*baseline.Curve]bool{}
	var edited []string
	for _, e := range slices.Backward(s.Entries) {
		if len(e.Shifts) == 0 && len(e.Events) == 1 && e.has(CodeOtherInputs) {
			edited = append(edited, fmt.Sprint(e.Report+1))
		} else if len(e.Shifts)+len(e.Events) > 0 {
			history.Lines = append(history.Lines, d.entryLine(s, e, shiftsInList))
		}
		if len(e.Shifts) > shiftsInList {
			all.Lines = append(all.Lines, d.entryLine(s, e, len(e.Shifts)))
		}
		for _, shift := range e.Shifts {
			shifted[shift.curve] = true
		}
	}
	if len(edited) > 0 {
		history.Lines = append(history.Lines, sheet.Line{Text: "other inputs, but no figure is marked: report " + strings.Join(edited, ", ")})
	}
	if len(history.Lines) == 0 {
		history.Lines = sheet.Lines("nothing, in " + units.Count(len(s.Entries), "report"))
	}
	if drawn {
		all.Charts = d.charts(s, func(c *baseline.Curve) bool { return shifted[c] && !curves.IsShown(c) })
	}
	return history, all
}

// sparkLength is the number of reports that a table draws.
const sparkLength = 20

func (s *Scenario) figureTable() sheet.Section {
	table := sheet.Section{Title: s.Name, Shown: sheet.AsText}
	shown := curves.InText(s.Curves)
	slices.SortStableFunc(shown, func(a, b *baseline.Curve) int { return s.harmOf(curves.Family{b}) - s.harmOf(curves.Family{a}) })
	for _, c := range shown {
		if table.Table == nil {
			table.Table = [][]sheet.Cell{sheet.Cells("figure", "course", "last")}
		}
		levels, spark, highest := []rune("▁▂▃▄▅▆▇█"), "", curves.Highest(c)
		for _, p := range c.Points[max(len(c.Points)-sparkLength, 0):] {
			switch {
			case p == nil:
				spark += "·"
			case p.Median.Never():
				spark += "∞"
			case p.Median <= 0:
				spark += string(levels[0])
			default:
				spark += string(levels[int(math.Round(float64(p.Median)/highest*float64(len(levels)-1)))])
			}
		}
		last := sheet.Cell{Text: c.Median(c.Points[len(c.Points)-1]), Status: s.status(c)}
		table.Table = append(table.Table, append(sheet.Cells(c.Title, spark), last))
	}
	return table
}

// namedMarks is how many marks a legend names: the last ones. The list below the charts has all.
const namedMarks = 6

// charts draws the selected curves. The most harmful come first, and then those with the most recent shift.
func (d *Document) charts(s *Scenario, selected func(*baseline.Curve) bool) []template.HTML {
	x := chart.Around(float64(s.Entries[0].Report+1), float64(s.last().Report+1), "report")
	var places []curves.Place
	for _, e := range s.Entries {
		at := float64(e.Report + 1)
		places = append(places, curves.Place{At: at, Label: "report " + d.title(e.Report), Failed: len(e.Failed) > 0})
		x.Ticks = append(x.Ticks, chart.Tick{At: at, Label: d.tick(e.Report)})
	}
	var charts []*chart.Lines
	latest, harm := map[*chart.Lines]int{}, map[*chart.Lines]int{}
	for _, family := range curves.Families(s.Curves, selected) {
		c := family.Chart(x, places)
		for i, e := range s.Entries {
			j := slices.IndexFunc(e.Shifts, func(shift Shift) bool { return slices.Contains(family, shift.curve) })
			if j >= 0 {
				color := map[Direction]chart.Color{Worse: chart.Bad, Better: chart.Good, Changed: chart.Mild}[e.Shifts[j].Direction]
				name := fmt.Sprintf("%s in report %s", e.Shifts[j].Direction, d.tick(e.Report))
				c.Marks, latest[c] = append(c.Marks, chart.Rule{At: places[i].At, Color: color, Name: name, Tip: s.sentence(&e.Shifts[j])}), i
			} else if e.has(CodeOtherCosts) {
				c.Marks = append(c.Marks, chart.Rule{At: places[i].At, Color: chart.Faint, Name: "another cost table", Tip: places[i].Label})
			}
		}
		for i := range max(len(c.Marks)-namedMarks, 0) {
			c.Marks[i].Name = ""
		}
		charts, harm[c] = append(charts, c), s.harmOf(family)
	}
	slices.SortStableFunc(charts, func(a, b *chart.Lines) int { return cmp.Or(harm[b]-harm[a], latest[b]-latest[a]) })
	all := make([]template.HTML, len(charts))
	for i, c := range charts {
		all[i] = c.HTML()
	}
	return all
}

func (d *Document) method() []string {
	order := "Reports are in the order in which they were written. Times are UTC."
	if d.Order == ByName {
		order = "Reports are in the order of their files' names."
	}
	if d.withoutTime > 0 {
		order += fmt.Sprintf(" Those that do not say when they were written (%d) come first, by name.", d.withoutTime)
	}
	notes := []string{order, fmt.Sprintf("Figures are medians over the seeds. One is marked if it differs from the report of its last mark, or else from "+
		"the first report, by more than %s and by more than chance explains.", d.threshold())}
	var skipped []string
	for _, l := range d.LeftOut {
		if !l.Unusable {
			skipped = append(skipped, l.File+" ("+l.Why+")")
		}
	}
	if len(skipped) > 0 {
		notes = append(notes, "Skipped: "+abridge(skipped)+".")
	}
	return notes
}

func (s *Scenario) hasFewSeeds() bool {
	return slices.ContainsFunc(s.Entries, func(e *Entry) bool { return e.Runs > 0 && e.Runs < baseline.MinSeeds })
}

func (d *Document) reportTable() sheet.Section {
	s := sheet.Section{Title: "All reports", Shown: sheet.Folded, Table: [][]sheet.Cell{sheet.Cells("file", "report", "written", "commit")}}
	for i, r := range d.Reports {
		written := ""
		if !r.Time.IsZero() {
			written = r.Time.Format(timeLayout)
		}
		s.Table = append(s.Table, sheet.Cells(r.File, fmt.Sprint(i+1), written, r.Commit))
	}
	return s
}
