package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

func isInPhases(r *reports.Report, m *reports.Measure) bool {
	return slices.ContainsFunc(r.Phases, func(p reports.Phase) bool { return p.Has(m) })
}

// phases adds a table with a row for each phase. Values beyond their thresholds are marked, and their rows come first.
func (t *tables) phases(r *reports.Report) {
	var failed, others [][]sheet.Cell
	for i := range r.Phases {
		row := rowOf(r, &r.Phases[i])
		if slices.ContainsFunc(row, func(c sheet.Cell) bool { return c.Status == sheet.Failed }) {
			failed = append(failed, row)
		} else {
			others = append(others, row)
		}
	}
	if len(r.Phases) > 0 {
		header := sheet.Cells(append([]string{"latency by phase", "count"}, reports.PhaseStatistics...)...)
		t.sections = append(t.sections, sheet.Section{Table: slices.Concat([][]sheet.Cell{header}, failed, others)})
	}
}

func rowOf(r *reports.Report, p *reports.Phase) []sheet.Cell {
	var cells []sheet.Cell
	for _, seconds := range p.Values() {
		cells = append(cells, sheet.Cell{Text: units.Seconds(seconds)})
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == reports.Failed && p.Has(m) {
			cells[p.Column(m)] = sheet.Cell{Text: amountOf(m), Status: sheet.Failed}
		}
	}
	return append(sheet.Cells(p.Group+": "+p.Name, units.Count(p.Count, p.Noun)), cells...)
}
