package sheet

import (
	"html/template"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// TimeChart shows counts over time, for Section.Charts. The time axis begins shortly before zero, to show the first values.
type TimeChart struct {
	// Caption says what is counted, and Since from when the time counts.
	Caption, Since string
	// End is the end of the time axis, in seconds. Each curve keeps its last value until then.
	End    float64
	Curves []Curve
}

// Curve is a line through points, which are in the order of time. Its Status gives the colour.
type Curve struct {
	Name   string
	Status Status
	Points []Point
}

// Point is a count at a time.
type Point struct{ Seconds, Count float64 }

var curveColors = map[Status]chart.Color{Failed: chart.Bad, Harmed: chart.Mild, Held: chart.Good}

// HTML returns the chart as a figure.
func (c *TimeChart) HTML() template.HTML {
	lines, most := chart.Lines{Caption: c.Caption, X: timeAxis(c.End, "time since "+c.Since), Jagged: true}, 1.0
	for _, curve := range c.Curves {
		series := chart.Series{Name: curve.Name, Color: curveColors[curve.Status]}
		for _, p := range extended(curve.Points, lines.X.From, c.End) {
			series.Points = append(series.Points, chart.Point{X: p.Seconds, Y: p.Count, Low: p.Count, High: p.Count})
			most = max(most, p.Count)
		}
		lines.Series = append(lines.Series, series)
	}
	lines.Y = countAxis(most)
	return lines.HTML()
}

// extended returns the points with one more at each end of a time.
func extended(points []Point, from, to float64) []Point {
	if len(points) == 0 {
		return nil
	}
	return slices.Concat([]Point{{from, points[0].Count}}, points, []Point{{to, points[len(points)-1].Count}})
}

// countAxis has ticks at whole numbers only.
func countAxis(most float64) chart.Axis {
	const few = 5
	a := chart.FromZero(most, "")
	a.Format = func(n float64) string { return layout.Grouped(int64(math.Round(n))) }
	for n := 0.0; n <= most && most <= few; n++ {
		a.Ticks = append(a.Ticks, chart.Tick{At: n, Label: a.Format(n)})
	}
	return a
}

func timeAxis(end float64, title string) chart.Axis {
	a := chart.Axis{From: -end / 20, To: end, Title: title}
	step := 1.0
	for _, s := range []float64{2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600} {
		if end/step > 6 {
			step = s
		}
	}
	for at := 0.0; at <= end; at += step {
		a.Ticks = append(a.Ticks, chart.Tick{At: at, Label: layout.Moment(at)})
	}
	return a
}
