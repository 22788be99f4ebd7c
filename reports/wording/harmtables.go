package wording

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// harms returns the worst harm of each severity in the runs of a scenario. The reason of the suite is about the run lead, which may be nil.
func (g *group) harms(lead *reports.Report) []sheet.Harm {
	var all []sheet.Harm
	harmed := map[sheet.Severity]int{}
	for _, r := range g.runs {
		for _, h := range sheet.WorstOfEach(Harms(r)) {
			h.InReason = h.InReason && (r == lead || h.Severity == sheet.Degradation) // The reason names saturation in any run.
			all = append(all, h)
			harmed[h.Severity]++
		}
	}
	worst := sheet.WorstOfEach(all)
	for i := range worst {
		switch n := harmed[worst[i].Severity]; {
		case n > 1:
			worst[i].Text += fmt.Sprintf(" (at worst; seen in %d of %d runs)", n, len(g.runs))
		case len(g.runs) > 1:
			worst[i].Text += fmt.Sprintf(" (in 1 of %d runs)", len(g.runs))
		}
	}
	return worst
}

// leadOf returns the run that the summary of a suite is about, or nil. That summary must name the first finding of the run.
func leadOf(all []*group) *reports.Report {
	if len(all) == 0 || countRuns(all[0].runs).verdict() == reports.Held {
		return nil
	}
	c := all[0].causes()[0][0]
	if lead := c.run.Lead(); lead == nil || lead.Key() != c.findings[0].Key() {
		return nil
	}
	return c.run
}

// addHarms adds the harms of scenarios to the sheet of their suite. If there are any, the last table, which has a row for each scenario,
// gets a column with the worst of each severity.
func (t *tables) addHarms(s *sheet.Sheet, all []*group) {
	column, lead := []sheet.Cell{{Text: "harm"}}, leadOf(all)
	for _, g := range all {
		var cell sheet.Cell
		for _, h := range g.harms(lead) {
			cell = sheet.Cell{Text: strings.TrimPrefix(cell.Text+"; "+h.Text, "; "), Status: sheet.Harmed}
			if len(all) > 1 {
				h.Text = "in “" + g.name + "”, " + h.Text
			}
			s.Harms = append(s.Harms, h)
		}
		column = append(column, cell)
	}
	if len(s.Harms) == 0 || len(all) == 1 { // The heading has the worst of a single scenario.
		return
	}
	table := t.sections[len(t.sections)-1].Table
	for i, cell := range column {
		if verdict := &table[i][1]; verdict.Status == sheet.Held && cell.Status == sheet.Harmed {
			verdict.Status = sheet.Harmed
		}
		table[i] = append(table[i], cell)
	}
}

// outages lists those of a run, the longest first.
func (t *tables) outages(r *reports.Report) {
	var lines []sheet.Line
	if s := r.APISilence; s != nil {
		lines = append(lines, sheet.Line{Text: s.String() + ", from " + units.Moment(s.From), Status: sheet.Harmed})
	}
	for _, o := range r.Outages {
		lines = append(lines, sheet.Line{Text: o.String() + ", from " + units.Moment(o.From), Status: sheet.Harmed})
	}
	t.lines("Outages", lines)
}
