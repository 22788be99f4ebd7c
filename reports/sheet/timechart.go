package sheet

import (
	"html/template"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
)

// TimeChart shows counts over time, for Section.Charts. The time axis begins shortly before zero, to show the first values.
type TimeChart struct {
	// Caption says what is counted, and Since from when the time counts.
	Caption, Since string
	// End is the time that the axis must include, in seconds. Each curve keeps its last value to the end of the axis.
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
	const steps = 6
	x, most := chart.Durations.Axis(0, c.End, steps), 1.0
	x.From, x.Title = -x.To/20, "time since "+c.Since
	lines := chart.Lines{Caption: c.Caption, X: x, Jagged: true}
	for _, curve := range c.Curves {
		series := chart.Series{Name: curve.Name, Color: curveColors[curve.Status]}
		for _, p := range extended(curve.Points, x.From, x.To) {
			series.Points = append(series.Points, chart.Point{X: p.Seconds, Y: p.Count, Low: p.Count, High: p.Count})
			most = max(most, p.Count)
		}
		lines.Series = append(lines.Series, series)
	}
	lines.Y = chart.Counts.Axis(0, most, steps)
	return lines.HTML()
}

// extended returns the points with one more at each end of a time.
func extended(points []Point, from, to float64) []Point {
	if len(points) == 0 {
		return nil
	}
	return slices.Concat([]Point{{from, points[0].Count}}, points, []Point{{to, points[len(points)-1].Count}})
}
