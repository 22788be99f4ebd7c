package comparison

import (
	"fmt"
	"html/template"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// plots draws the metrics of a document.
type plots struct{ prose }

// charts returns the charts for a scenario: the ranking, the differences, scheduling latency, and the curves.
func (d plots) charts(scenario string) []template.HTML {
	order, latency := d.Ranked(scenario), d.latencyCharts(scenario, "", d.latencyAxis(scenario))
	if len(order) == 0 {
		return latency
	}
	charts := []template.HTML{d.intervalChart(scenario, d.listed(scenario))}
	if len(order) > 1 {
		charts = append(charts, d.differenceChart(scenario))
	}
	charts = append(charts, latency...)
	if d.Reference == Recording {
		order = append(order, Recording)
	}
	for _, m := range d.Shown(scenario) {
		if m.Chart {
			charts = append(charts, d.curveChart(scenario, order, m))
		}
	}
	return charts
}

// overviews returns a chart of all metrics for each candidate, if there are many metrics.
func (d plots) overviews(scenario string) (charts []template.HTML) {
	if len(d.judged(scenario)) <= glanceFrom {
		return nil
	}
	for _, s := range d.challengers(scenario) {
		charts = append(charts, d.glanceChart(scenario, s, d.baseline(scenario)))
	}
	return charts
}

func (d plots) color(scheduler string) chart.Color {
	return chart.Nth(slices.Index(d.Schedulers, scheduler))
}

// intervalChart shows each scheduler's values, their median, and its confidence interval.
func (d plots) intervalChart(scenario string, order []string) template.HTML {
	m := d.Deciding(scenario)
	c := chart.Rows{Caption: fmt.Sprintf("%s%s: %s is better. Small dots are seeds, large ones medians%s.",
		capital(m.Title), m.where(), m.Better, d.samples[scenario].ifInterval(", bars their 95 % intervals"))}
	var all []float64
	for _, name := range order {
		s := d.Summary(scenario, name, m.Name, m.JudgedAt)
		if s == nil {
			continue
		}
		row := chart.Row{
			Name: d.label(scenario, name), Note: m.Figure(s.Median), Color: d.color(name), Low: s.Low, Middle: s.Median, High: s.High,
			Tip: fmt.Sprintf("%s: median %s%s", name, m.value(s.Median), d.samples[scenario].ifInterval(", 95 % interval "+m.value(s.Low)+" to "+m.value(s.High))),
		}
		for j, x := range d.values(scenario, name, m.Name, m.JudgedAt) {
			all = append(all, x)
			row.Dots = append(row.Dots, chart.Dot{At: x, Tip: fmt.Sprintf("%s, seed %d: %s", name, d.complete(scenario)[j], m.value(x))})
		}
		c.Rows = append(c.Rows, row)
	}
	c.X = chart.Around(slices.Min(all), slices.Max(all), m.axisTitle())
	return c.HTML()
}

// differenceChart shows the differences between each candidate and the baseline for the same seed.
func (d plots) differenceChart(scenario string) template.HTML {
	m, baseline := d.Deciding(scenario), d.baseline(scenario)
	c := chart.Rows{
		Caption: fmt.Sprintf("%s on the same seed: each minus %s.", capital(m.Title), baseline) +
			d.samples[scenario].ifInterval(" A difference counts only if its bar misses the line at zero and the tests agree."),
		Rules: []chart.Rule{{Color: chart.Faint}},
	}
	low, high := 0.0, 0.0
	base := d.values(scenario, baseline, m.Name, m.JudgedAt)
	for _, name := range d.challengers(scenario) {
		v := d.pair(scenario, m.Name, name, baseline)
		row := chart.Row{Name: d.label(scenario, name), Note: m.signed(v.Difference), Color: d.color(name), Low: v.Low, Middle: v.Difference, High: v.High, Tip: v.Sentence}
		for j, x := range d.values(scenario, name, m.Name, m.JudgedAt) {
			difference := x - base[j]
			low, high = min(low, difference), max(high, difference)
			row.Dots = append(row.Dots, chart.Dot{At: difference, Tip: fmt.Sprintf("%s minus %s, seed %d: %s", name, baseline, d.complete(scenario)[j], m.signed(difference))})
		}
		c.Rows = append(c.Rows, row)
	}
	c.X = chart.Around(low, high, m.Difference)
	return c.HTML()
}

// axisTitle returns the title of a metric with its unit.
func (m *Metric) axisTitle() string {
	if m.Unit == "" {
		return m.Title
	}
	return m.Title + ", " + m.Unit
}

// curveStep is the distance between the points of a curve if the metric has tables.
const curveStep = 2

// curvePoints returns the points at which a curve is drawn. If the metric has tables, they start a little before the
// first point in the tables. Otherwise, these are all points for which every run has a value.
func (d plots) curvePoints(scenario string, m *Metric) []float64 {
	var points []float64
	if len(m.At) > 0 {
		for at := max(0, m.At[0]-10); at <= m.At[len(m.At)-1]; at += curveStep {
			points = append(points, at)
		}
		return points
	}
	runs, count := 0, map[float64]int{}
	for i := range d.runs {
		if r := &d.runs[i]; r.Scenario == scenario && slices.Contains(d.complete(scenario), r.Seed) {
			runs++
			for _, x := range r.Measures {
				if x.Metric == m.Name && x.At != nil {
					count[*x.At]++
				}
			}
		}
	}
	for at, n := range count {
		if n == runs {
			points = append(points, at)
		}
	}
	slices.Sort(points)
	return points
}

// curveChart shows a metric along its axis.
func (d plots) curveChart(scenario string, order []string, m *Metric) template.HTML {
	c := chart.Lines{Caption: fmt.Sprintf("%s, by %s: medians%s.", capital(m.axisTitle()), m.Axis, d.samples[scenario].ifInterval(", with 95 % intervals"))}
	points := d.curvePoints(scenario, m)
	low, high, first, last := math.Inf(1), math.Inf(-1), math.Inf(1), math.Inf(-1)
	for _, name := range order {
		s := chart.Series{Name: name, Color: d.color(name)}
		for _, at := range points {
			if values := d.values(scenario, name, m.Name, &at); len(values) > 0 {
				p := chart.Point{X: at, Y: statistics.Median(values)}
				p.Low, p.High = d.samples[scenario].interval(values)
				low, high, first, last = min(low, p.Low), max(high, p.High), min(first, at), max(last, at)
				s.Points = append(s.Points, p)
			}
		}
		if len(s.Points) > 1 {
			c.Series = append(c.Series, s)
		}
	}
	if len(c.Series) == 0 || low == 0 && high == 0 {
		return ""
	}
	c.X, c.Y = chart.Axis{From: first, To: last, Title: m.Axis}, chart.Around(low, high, "")
	return c.HTML()
}
