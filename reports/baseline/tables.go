package baseline

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// changes returns tables with every change. Each begins with the largest.
func (r *Result) changes() []sheet.Section {
	worse := r.table("Worse than in the baseline", (*Scenario).worse)
	suspects := r.table("Worse with too few seeds to tell it from chance", (*Scenario).suspects)
	failed := r.table("Changes in runs that failed, which are not judged", (*Scenario).unjudged)
	large := r.table("Other clear changes, which do not fail the comparison", (*Scenario).clear)
	if slices.ContainsFunc(r.collect((*Scenario).clear, largestFirst), func(c changeIn) bool { return c.fewSeeds }) {
		large = r.table("Other changes beyond the threshold, which may be chance", (*Scenario).clear)
	}
	excused := r.table("Increases that are no regressions", (*Scenario).excused)
	small := r.table("Changes within the threshold or within chance", (*Scenario).small)
	if !r.isNamed() || len(worse.Table)+len(suspects.Table)+len(failed.Table)+len(large.Table)+len(excused.Table) > 0 {
		small.Shown = sheet.Folded
	}
	all := []sheet.Section{
		r.settingTable(), worse, suspects, r.clearedTable(), failed, excused, large, r.partTable(), small, r.figureTable(),
	}
	return slices.DeleteFunc(all, func(s sheet.Section) bool { return len(s.Table) == 0 })
}

func (r *Result) table(title string, some func(*Scenario) []*Change) sheet.Section {
	var rows [][]sheet.Cell
	for _, c := range r.collect(some, largestFirst) {
		was, is := c.amounts()
		row := sheet.Cells(c.ShownName(), r.label(c.scenario), was, is, c.amountOfChange(), c.remark())
		row[3].Status, row[4].Status = c.status(), c.status()
		rows = append(rows, row)
	}
	return r.section(title, rows)
}

// section adds the header, and leaves out the columns that say nothing. A note that all rows have goes into the title.
func (r *Result) section(title string, rows [][]sheet.Cell) sheet.Section {
	if len(rows) == 0 {
		return sheet.Section{}
	}
	header := sheet.Cells("metric", "scenario", "was", "is", "change", "note")
	if r.Scenarios[0].candidate != "" {
		header[1].Text = "candidate"
	}
	last := len(header) - 1
	notesDiffer := slices.ContainsFunc(rows, func(row []sheet.Cell) bool { return row[last] != rows[0][last] })
	if note := rows[0][last].Text; note != "" && !notesDiffer {
		title += " (" + note + ")"
	}
	rows = slices.Insert(rows, 0, header)
	for i, row := range rows {
		if !notesDiffer {
			row = row[:last]
		}
		if len(r.Scenarios) == 1 {
			row = slices.Delete(row, 1, 2)
		}
		rows[i] = row
	}
	return sheet.Section{Title: title, Table: rows}
}

// label names a scenario, or only its candidate if all have the same scenario.
func (r *Result) label(s *Scenario) string {
	if s.candidate != "" && !slices.ContainsFunc(r.Scenarios, func(other *Scenario) bool { return other.group != s.group }) {
		return s.candidate
	}
	return s.Name
}

// status is Failed for a regression, and Harmed for a clear worsening that nothing excuses, although it does not fail the comparison.
func (c *Change) status() sheet.Status {
	switch {
	case c.Regression:
		return sheet.Failed
	case c.Clear && c.isWorse(c.Difference) && c.excuse == "":
		return sheet.Harmed
	}
	return ""
}

// remark says why a worsening is no regression, or that only some seeds have changed.
func (c *Change) remark() string {
	if c.excuse == "" && c.Some != nil {
		return seedList(c.Some)
	}
	return c.excuse
}

// amountOfChange is the relative change, or else the difference.
func (c *Change) amountOfChange() string {
	size := math.Abs(c.Difference)
	if text := c.relative(); text != "" || size == 0 || math.IsInf(size, 0) || math.IsNaN(size) {
		return text
	}
	if c.isPercentage() {
		return units.Number(size) + " points " + c.direction()
	}
	return c.amount(size) + " " + c.direction()
}

// figureTable has all figures that differ, whether or not a metric is derived from them.
func (r *Result) figureTable() sheet.Section {
	var all []figureChange
	for _, s := range r.Scenarios {
		all = append(all, s.figures...)
	}
	slices.SortStableFunc(all, func(a, b figureChange) int { return largestFirst(&a.change, &b.change) })
	var rows [][]sheet.Cell
	for i := range all {
		f := &all[i]
		rows = append(rows, sheet.Cells(f.name, f.scenario, f.before, f.after, f.change.relative(), seedList([]uint64{f.seed})))
	}
	s := r.section("All figures that differ, each in one run", rows)
	s.Shown = sheet.Folded
	return s
}
