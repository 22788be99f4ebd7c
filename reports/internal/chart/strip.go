package chart

import (
	"fmt"
	"html/template"
	"math"
	"strings"
)

// Strip is a low chart of values that are constant within intervals. Strips are stacked above a time axis that their owner draws, and
// need a left margin for their labels.
type Strip struct {
	// Name and Summary stand above the chart.
	Name, Summary string
	Y             Axis
	// Tall makes room for a label at each tick. Otherwise only the ends of the axis have one.
	Tall bool
	// Edges are where each interval begins and where the last one ends, in percent of the width.
	Edges  []float64
	Tracks []Track
}

// Track has a value for each interval of a Strip. NaN is a gap.
type Track struct {
	// Name is shown in the legend unless it is empty.
	Name   string
	Color  Color
	Values []float64
	// Filled shades the area below the line. Dashed is for what the other tracks are compared with.
	Filled, Dashed bool
}

// HTML returns the strip as a part of a figure.
func (c *Strip) HTML() template.HTML {
	g := &drawing{}
	g.add(`<p class="plot-head"><b>%s</b><span>%s</span>`, text(c.Name), text(c.Summary))
	for _, t := range c.Tracks {
		if shape := map[bool]string{true: "dashes", false: "line"}[t.Dashed]; t.Name != "" {
			g.add(`<small><i class="plot-key-%s plot-c%s"></i>%s</small>`, shape, t.Color, text(t.Name))
		}
	}
	g.add(`</p><div class="plot-strip%s">`, map[bool]string{true: " plot-high"}[c.Tall])
	ticks, grid := c.Y.ticks(), ""
	for i, t := range ticks {
		if c.Tall || i == 0 || i == len(ticks)-1 {
			g.add(`<span style="top:%.0f%%">%s</span>`, c.top(t.At), text(t.Label))
			grid += fmt.Sprintf("M0 %.1fH1000", c.top(t.At))
		}
	}
	g.add(`<svg viewBox="0 0 1000 100" preserveAspectRatio="none" aria-hidden="true"><path class="plot-grid" d="%s"/>`, grid)
	for _, t := range c.Tracks {
		c.track(g, t)
	}
	g.add(`</svg></div>`)
	return template.HTML(g.String()) //nolint:gosec // All text has been escaped.
}

func (c *Strip) top(value float64) float64 { return 100 - c.Y.Percent(value) }

func (c *Strip) track(g *drawing, t Track) {
	var line, area strings.Builder
	for from := 0; from < len(t.Values); from++ {
		to := from
		for to < len(t.Values) && !math.IsNaN(t.Values[to]) {
			to++
		}
		if to > from {
			path := c.stairs(t.Values[from:to], c.Edges[from:])
			line.WriteString(path)
			fmt.Fprintf(&area, "%sV100H%.1fZ", path, 10*c.Edges[from])
		}
		from = to
	}
	if t.Filled {
		g.shape("path", "band", t.Color, "", `d="`+area.String()+`"`)
	}
	g.shape("path", map[bool]string{true: "dashed", false: "stairs"}[t.Dashed], t.Color, "", `d="`+line.String()+`"`)
}

// stairs returns the path of values without a gap.
func (c *Strip) stairs(values, edges []float64) string {
	var b strings.Builder
	fmt.Fprintf(&b, "M%.1f %.1f", 10*edges[0], c.top(values[0]))
	for i := 1; i < len(values); i++ {
		if values[i] != values[i-1] {
			fmt.Fprintf(&b, "H%.1fV%.1f", 10*edges[i], c.top(values[i]))
		}
	}
	fmt.Fprintf(&b, "H%.1f", 10*edges[len(values)])
	return b.String()
}
