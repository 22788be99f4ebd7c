package comparison

import (
	"fmt"
	"html/template"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
)

// curveCharts draws the scenario's own measures, the deciding metric, the use of GPUs or else of CPUs, and the cost.
func (v pointsView) curveCharts(curve []point) (charts []template.HTML) {
	if !slices.ContainsFunc(curve, func(p point) bool { return p.unfit == 0 && len(v.complete(p.Name)) > 0 }) {
		return nil
	}
	use := v.measured("gpu_use")
	if use == nil {
		use = v.measured("cpu_use")
	}
	var all []*Metric
	for _, m := range v.own(curve[0].Name) {
		all = append(all, v.measured(m.Name))
	}
	all = append(all, v.deciding(), use, v.measured("cost_dollars"))
	for i, m := range all {
		if m != nil && !slices.Contains(all[:i], m) {
			charts = append(charts, v.metricChart(curve, m))
		}
	}
	return charts
}

// measured returns a metric if one of its medians is above zero, and otherwise nil.
func (v pointsView) measured(name string) *Metric {
	i := slices.IndexFunc(v.Metrics, func(m Metric) bool { return m.Name == name })
	if i < 0 || !slices.ContainsFunc(v.Summaries, func(s Summary) bool { return s.Metric == name && s.Median > 0 }) {
		return nil
	}
	return &v.Metrics[i]
}

func (v pointsView) metricChart(curve []point, m *Metric) template.HTML {
	c := chart.Lines{X: curveAxis(curve), Y: v.metricAxis(m)}
	c.Caption = fmt.Sprintf("%s, by %s%s: medians", capital(m.axisTitle()+m.where()), curve[0].Varied, withCurve(curve))
	if slices.ContainsFunc(curve, func(p point) bool { return v.samples[p.Name].hasInterval() }) {
		c.Caption += ", with 95 % intervals"
	}
	c.Caption += "." + c.Y.Title
	if slices.ContainsFunc(curve, func(p point) bool { return p.unfit > 0 }) {
		c.Caption += " Points at which some jobs do not fit are left out."
	}
	for _, name := range v.candidates() {
		s := chart.Series{Name: name, Color: plots{v.prose}.color(name)}
		for _, p := range curve {
			s.Points = append(s.Points, v.dot(p, name, m))
		}
		c.Series = append(c.Series, s)
	}
	return c.HTML()
}

// dot is a gap if the point has no figure that counts.
func (v pointsView) dot(p point, name string, m *Metric) chart.Point {
	x := v.Summary(p.Name, name, m.Name, m.JudgedAt)
	if x == nil || p.unfit > 0 {
		return chart.Point{X: p.Value, Y: math.NaN()}
	}
	dot := chart.Point{X: p.Value, Y: x.Median, Low: x.Low, High: x.High, Tip: name + ", " + p.Name + ": " + m.Amount(x.Median)}
	if v.exclusion(p.Name, name, v.deciding()).Code != "" {
		dot.Ring, dot.Meaning = chart.Bad, "cannot win at this point"
	}
	return dot
}

// logarithmicFrom is the ratio of the largest to the least value from which an axis is logarithmic.
const logarithmicFrom = 100

// curveAxis has a tick for each point.
func curveAxis(curve []point) chart.Axis {
	first, last := curve[0].Value, curve[len(curve)-1].Value
	axis := chart.Around(first, last, curve[0].Varied)
	if first > 0 && last >= logarithmicFrom*first {
		axis = chart.LogAround(first, last, curve[0].Varied+" (logarithmic)")
	}
	for _, p := range curve {
		axis.Ticks = append(axis.Ticks, chart.Tick{At: p.Value, Label: p.label()})
	}
	return axis
}

// metricAxis is the same for all curves. Its title is a sentence for the caption.
func (v pointsView) metricAxis(m *Metric) chart.Axis {
	low, leastAboveZero, high := math.Inf(1), math.Inf(1), 0.0
	for _, p := range slices.Concat(v.byCurve...) {
		for _, name := range v.candidates() {
			dot := v.dot(p, name, m)
			if math.IsNaN(dot.Y) {
				continue
			}
			low, high = min(low, dot.Low), max(high, dot.High)
			for _, y := range []float64{dot.Low, dot.Y} {
				if y > 0 && !m.nothing(y) {
					leastAboveZero = min(leastAboveZero, y)
				}
			}
		}
	}
	switch {
	case low < 0:
		return chart.Around(low, high, "")
	case high < logarithmicFrom*leastAboveZero:
		return chart.FromZero(high, "")
	case low < leastAboveZero:
		return chart.LogAround(leastAboveZero/10, high, " The scale is logarithmic, and 0 is at its lower edge.")
	}
	return chart.LogAround(low, high, " The scale is logarithmic.")
}
