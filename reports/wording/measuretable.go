package wording

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// The tables of a scenario's own measures have one of these as their first cell.
const (
	measuresOfRuns = "measure"
	measuresOfRun  = "measured, without a threshold"
)

// HasMeasures reports whether a section of a sheet is the table of the scenarios' own measures.
func HasMeasures(s sheet.Section) bool {
	//wording:allow It only decides where a page shows the table.
	return len(s.Table) > 0 && slices.Contains([]string{measuresOfRuns, measuresOfRun}, s.Table[0][0].Text)
}

// keptMeasures is the number of rows that a terminal keeps, even if it has no room for other tables.
const keptMeasures = 6

// measureSamples is one measure in the runs of a scenario.
type measureSamples struct {
	// first has the metric and the bound.
	first *reports.Measure
	label string
	// failed says that it has failed with some seed.
	failed bool
	// values are the measured ones. highest has the same, but is infinite for those that are only lower bounds.
	values, highest []float64
	// unfinished is the largest Measure.Unfinished, and remark describes it.
	unfinished int64
	remark     string
}

// measures returns the scenario's measures in their order. Runs that ended early give no values, because they cover only a part of it.
func (g *group) measures() (all []*measureSamples) {
	index := map[[2]string]*measureSamples{}
	for _, r := range g.runs {
		for i := range r.Measures {
			m := &r.Measures[i]
			key := [2]string{m.ID, m.Metric}
			s := index[key]
			if s == nil {
				s = &measureSamples{first: m, label: r.LabelOf(m)}
				index[key], all = s, append(all, s)
			}
			if s.failed = s.failed || m.Verdict == reports.Failed; m.Value == nil || r.Partial != "" {
				continue
			}
			if m.Unfinished > s.unfinished {
				s.unfinished, s.remark = m.Unfinished, fmt.Sprintf("seed %d: %s", r.Seed, m.Remark)
			}
			highest := *m.Value
			if m.AtLeast {
				highest = math.Inf(1)
			}
			s.values, s.highest = append(s.values, *m.Value), append(s.highest, highest)
		}
	}
	return all
}

// write returns a statistic of the values. It is only a lower bound if it could be higher with their true values.
func (s *measureSamples) write(statistic func([]float64) float64) string {
	value := statistic(s.values)
	text := amountOf(&reports.Measure{Metric: s.first.Metric, Bound: s.first.Bound, Value: &value})
	if statistic(s.highest) > value {
		return "at least " + text
	}
	return text
}

// medianAndRange returns the cells of a row. The range is empty if all seeds agree.
func (s *measureSamples) medianAndRange(seeds int) (median, span string) {
	if len(s.values) == 0 {
		return "not measured", ""
	}
	if low, high := s.write(slices.Min), s.write(slices.Max); low != high {
		span = low + " to " + high
	}
	if median = s.write(statistics.Median); len(s.values) < seeds {
		median += fmt.Sprintf(" [%d of %d seeds]", len(s.values), seeds)
	}
	return median, span
}

// measuresOfSuite adds a row for each measure of each scenario, with its median and its range over the seeds.
func (t *tables) measuresOfSuite(all []*group) {
	several := slices.ContainsFunc(all, func(g *group) bool { return len(g.runs) > 1 && len(g.measures()) > 0 })
	table := [][]sheet.Cell{sheet.Cells(measuresOfRuns, "value", "wanted")}
	if several {
		table[0] = sheet.Cells(measuresOfRuns, "median", "range", "wanted")
	}
	var remarks []string
	for _, g := range all {
		for _, s := range g.measures() {
			label, wanted := s.label, s.first.Bound
			if len(all) > 1 {
				label = g.name + ": " + label
			}
			if s.first.IsUnbounded() {
				wanted = "-"
			}
			median, span := s.medianAndRange(countRuns(g.runs).all)
			row := sheet.Cells(label, median, wanted)
			if several {
				row = sheet.Cells(label, median, cmp.Or(span, "-"), wanted)
			}
			if s.failed {
				row[1].Status = sheet.Failed
			}
			if table = append(table, row); s.remark != "" {
				remarks = append(remarks, label+", "+s.remark)
			}
		}
	}
	if len(table) > 1 {
		t.sections = append(t.sections, sheet.Section{Table: table, LeastRows: keptMeasures})
	}
	t.sentences("", sheet.Everywhere, remarks...)
}

// measureCell is the value in a table. A finding or a warning says how a convergence has ended.
func measureCell(m *reports.Measure) string {
	switch {
	case m.LastEpisode.IsUncertain():
		return amountOf(m) + ", uncertain"
	case m.LastEpisode != nil:
		return amountOf(m)
	}
	return amountOf(m) + m.RemarkSuffix()
}
