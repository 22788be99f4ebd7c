package reports

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Phase is how long the objects of a benchmark took for a part of their start, in simulated seconds.
type Phase struct {
	// Group is the benchmark's job or measurement. Name is the tool's own, such as PodScheduled.
	Group string `json:"group"`
	Name  string `json:"name"`
	// Metric is the name of the measures of this phase, without their last word, which is the statistic.
	Metric string `json:"metric"`
	// Count is the number of objects, and Noun is what one of them is called.
	Count int     `json:"count"`
	Noun  string  `json:"noun"`
	P50   float64 `json:"p50Seconds"`
	P95   float64 `json:"p95Seconds"`
	P99   float64 `json:"p99Seconds"`
	Max   float64 `json:"maxSeconds"`
	Mean  float64 `json:"meanSeconds"`
}

// statisticsOfPhases are those of kube-burner, in the order of Phase.values.
var statisticsOfPhases = []string{"p50", "p95", "p99", "max", "avg"}

func (p *Phase) values() []float64 { return []float64{p.P50, p.P95, p.P99, p.Max, p.Mean} }

// column returns the index of the value that a measure repeats, or -1. A measure whose name was taken has a number after the statistic.
func (p *Phase) column(m *Measure) int {
	rest, found := strings.CutPrefix(m.Metric, p.Metric+" ")
	statistic, _, _ := strings.Cut(rest, " ")
	i := slices.Index(statisticsOfPhases, strings.ToLower(statistic))
	if !found || i < 0 || m.Value == nil || *m.Value != p.values()[i] {
		return -1
	}
	return i
}

// Has reports whether a measure is one of the phase's values.
func (p *Phase) Has(m *Measure) bool { return p.column(m) >= 0 }

func (r *Report) isInPhases(m *Measure) bool {
	return slices.ContainsFunc(r.Phases, func(p Phase) bool { return p.Has(m) })
}

// phases adds a table with a row for each phase. Values beyond their thresholds are marked, and their rows come first.
func (t *tables) phases(r *Report) {
	var failed, others [][]sheet.Cell
	for i := range r.Phases {
		row := r.rowOf(&r.Phases[i])
		if slices.ContainsFunc(row, func(c sheet.Cell) bool { return c.Status == sheet.Failed }) {
			failed = append(failed, row)
		} else {
			others = append(others, row)
		}
	}
	if len(r.Phases) > 0 {
		header := sheet.Cells(append([]string{"latency by phase", "count"}, statisticsOfPhases...)...)
		t.sections = append(t.sections, sheet.Section{Table: slices.Concat([][]sheet.Cell{header}, failed, others)})
	}
}

func (r *Report) rowOf(p *Phase) []sheet.Cell {
	var cells []sheet.Cell
	for _, seconds := range p.values() {
		cells = append(cells, sheet.Cell{Text: units.Seconds(seconds)})
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == Failed && p.Has(m) {
			cells[p.column(m)] = sheet.Cell{Text: m.amount(), Status: sheet.Failed}
		}
	}
	return append(sheet.Cells(p.Group+": "+p.Name, units.Count(p.Count, p.Noun)), cells...)
}

func (c *figureList) phases() {
	for i := range c.run.Phases {
		p := &c.run.Phases[i]
		c.row("phases", p.Metric, "count", nil, float64(p.Count), "")
		for j, seconds := range p.values() {
			c.row("phases", p.Metric, statisticsOfPhases[j], nil, seconds, "s")
		}
	}
}
