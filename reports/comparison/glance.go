package comparison

import (
	"fmt"
	"html/template"
	"math"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// glanceFrom is the minimum number of metrics for the overview chart.
const glanceFrom = 4

// The range of the overview chart's axis in percent. Longer bars are truncated.
const glanceLeast, glanceMost = 10.0, 100.0

// glanceChart shows the differences between a candidate and the baseline for all metrics, in percent of the baseline's
// median. Better values are always on the right.
func (d plots) glanceChart(scenario, candidate, baseline string) template.HTML {
	c := chart.Rows{
		Caption: fmt.Sprintf("%s against %s in every metric. Blue is better, orange worse, grey what the data can't tell or what is excluded%s.",
			candidate, baseline, d.samples[scenario].ifInterval("; bars are 95 % intervals")),
		Rules: []chart.Rule{{Color: chart.Faint}},
	}
	end := glanceLeast
	for _, m := range d.judged(scenario) {
		if v := d.pair(scenario, m.Name, candidate, baseline); v.Pairs > 0 {
			r := glanceRow(m, &v)
			c.Rows, end = append(c.Rows, r), max(end, min(glanceMost, 1.1*max(-r.Low, r.High)))
		}
	}
	c.X = chart.Axis{From: -end, To: end, Title: "← worse, % better →", Format: func(x float64) string { return chart.Number(math.Abs(x)) }}
	return c.HTML()
}

func glanceRow(m *Metric, v *Verdict) chart.Row {
	r := chart.Row{Name: m.Title + m.point(), Color: chart.Faint, Tip: v.Sentence, Note: v.word()}
	if v.MedianB != 0 {
		scale := 100 / math.Abs(v.MedianB)
		r.Note = units.SignedPercent(v.Difference / math.Abs(v.MedianB))
		if m.Better == catalogue.Lower {
			scale = -scale
		}
		r.Middle, r.Low, r.High = v.Difference*scale, min(v.Low*scale, v.High*scale), max(v.Low*scale, v.High*scale)
	}
	switch v.word() {
	case "better":
		r.Color = chart.Nth(0)
	case "worse":
		r.Color = chart.Nth(1)
	case notCounted:
		if !v.isBlurred() {
			r.Note = "excluded"
		}
	case string(Equal):
		r.Note = "equal"
	}
	return r
}
