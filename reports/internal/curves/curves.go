// Package curves selects and draws the curves of sweeps and trends.
package curves

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
)

// Family has curves that share a chart: the percentiles of one latency, or a single curve.
type Family []*baseline.Curve

// Families groups the selected curves, and keeps their order.
func Families(curves []*baseline.Curve, selected func(*baseline.Curve) bool) (all []Family) {
	for _, c := range curves {
		if !selected(c) {
			continue
		}
		if i := slices.IndexFunc(all, func(f Family) bool { return f[0].Family == c.Family && f[0].Unit == c.Unit }); i >= 0 {
			all[i] = append(all[i], c)
		} else {
			all = append(all, Family{c})
		}
	}
	for _, f := range all {
		slices.SortFunc(f, func(a, b *baseline.Curve) int { return strings.Compare(a.Name, b.Name) }) // p50 comes before p99.
	}
	return all
}

// IsShown selects the curves that are always drawn.
func IsShown(c *baseline.Curve) bool { return c.Main && (c.Bound() != "" || !c.AlwaysZero()) }

// InText returns the shown curves for outputs without charts: of a latency only the highest percentile, and those with a bound.
func InText(curves []*baseline.Curve) (all []*baseline.Curve) {
	for _, f := range Families(curves, IsShown) {
		for i, c := range f {
			if c.Bound() != "" || i == len(f)-1 && !slices.ContainsFunc(f, func(c *baseline.Curve) bool { return c.Bound() != "" }) {
				all = append(all, c)
			}
		}
	}
	return all
}

// Place describes the position of a curve's point.
type Place struct {
	At    float64
	Label string
	// Failed says that a run has failed there.
	Failed bool
}

// Chart returns the curves over an axis. The caller may add marks.
func (f Family) Chart(x chart.Axis, places []Place) *chart.Lines {
	c := &chart.Lines{X: x}
	var unit string
	c.Y, unit = f.axis()
	shared, own := f.titles()
	if c.Caption = shared; unit != "" {
		c.Caption += ", in " + unit
	}
	for i, curve := range f {
		s := chart.Series{Name: own[i], Color: chart.Nth(seriesColors[i%len(seriesColors)])}
		for j, p := range curve.Points {
			s.Points = append(s.Points, point(curve, p, places[j]))
		}
		c.Series = append(c.Series, s)
		wanted := strings.TrimSpace(own[i] + " wanted: " + curve.Bound())
		if limit, found := limitOf(curve); found {
			c.Levels = append(c.Levels, chart.Rule{At: limit, Color: chart.Bad, Name: wanted})
		} else if curve.Bound() != "" && reports.IsThreshold(curve.Bound()) {
			c.Caption += " (" + wanted + ")"
		}
	}
	return c
}

// Unit returns the unit of the labels of the chart's vertical axis.
func (f Family) Unit() string {
	_, unit := f.axis()
	return unit
}

// seriesColors leaves out those that resemble chart.Bad.
var seriesColors = []int{0, 2, 3, 5, 6}

// titles returns the words that all curves have in their titles, and the others of each, such as p99.
func (f Family) titles() (shared string, own []string) {
	common := slices.DeleteFunc(strings.Fields(f[0].Title), func(word string) bool {
		return slices.ContainsFunc(f, func(c *baseline.Curve) bool { return !slices.Contains(strings.Fields(c.Title), word) })
	})
	for _, c := range f {
		own = append(own, strings.Join(slices.DeleteFunc(strings.Fields(c.Title), func(word string) bool { return slices.Contains(common, word) }), " "))
	}
	return strings.Join(common, " "), own
}

// limitOf returns the bound of a curve if a run has gone beyond it, and if it is the same at all points.
func limitOf(c *baseline.Curve) (limit float64, found bool) {
	for _, p := range c.Points {
		if p != nil && p.Limit != nil && p.Bound == c.Bound() {
			return *p.Limit, true
		}
	}
	return 0, false
}

func point(c *baseline.Curve, p *baseline.Point, at Place) chart.Point {
	if p == nil {
		return chart.Point{X: at.At, Y: math.NaN()}
	}
	drawn := chart.Point{X: at.At, Y: float64(p.Median), Low: float64(p.Low), High: float64(p.High), Tip: at.Label + ": " + WithInterval(c, p)}
	switch {
	case p.Median.Never() && !at.Failed:
		drawn.Ring, drawn.Meaning = chart.Bad, "never"
	case p.AtLeast && !p.Median.Never():
		drawn.Ring, drawn.Meaning = chart.Mild, "at least: the true value may be higher"
	case at.Failed:
		drawn.Ring, drawn.Meaning = chart.Bad, "runs fail here"
	}
	return drawn
}

// WithInterval writes the median of a point, which may be nil, and its interval.
func WithInterval(c *baseline.Curve, p *baseline.Point) string {
	if interval := c.Interval(p); interval != "" {
		return fmt.Sprintf("%s (%s)", c.Median(p), interval)
	}
	return c.Median(p)
}

// logFrom is the ratio of the largest value to the smallest from which an axis is logarithmic.
const logFrom = 100

// axis returns a vertical axis for all finite values and bounds, and the unit of its labels.
func (f Family) axis() (y chart.Axis, unit string) {
	low, high, never := math.Inf(1), 0.0, false
	include := func(values ...baseline.Amount) {
		for _, v := range values {
			if never = never || v.Never(); !v.Never() {
				low, high = min(low, float64(v)), max(high, float64(v))
			}
		}
	}
	for _, c := range f {
		if limit, found := limitOf(c); found {
			include(baseline.Amount(limit))
		}
		for _, p := range c.Points {
			if p != nil {
				include(p.Low, p.Median, p.High)
			}
		}
	}
	switch unit, y = f[0].Unit, chart.FromZero(high, ""); {
	case low < 0:
		y = chart.Around(low, high, "")
	case low > 0 && high >= logFrom*low:
		y = chart.LogAround(low, high, "")
	}
	if unit == "s" && high > 0 && high < 1 {
		unit, y.Format = "ms", func(seconds float64) string { return chart.Number(1000 * seconds) }
	}
	if never {
		y = y.WithInfinite("never")
	}
	if y.Log && unit != "" {
		unit += " (logarithmic)"
	}
	return y, unit
}

// Highest returns the largest finite median of a curve, or 0.
func Highest(c *baseline.Curve) (most float64) {
	for _, p := range c.Points {
		if p != nil && !p.Median.Never() {
			most = max(most, float64(p.Median))
		}
	}
	return most
}
