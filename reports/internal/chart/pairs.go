package chart

import (
	"fmt"
	"html/template"
)

// Pairs is a chart with two bars for each name, an old value above a new one, on one horizontal axis.
type Pairs struct {
	Caption string
	X       Axis
	// Old names the upper bars in the legend, and Keys the colours of the lower ones.
	Old  string
	Keys []Key
	Rows []Pair
}

// Pair has the values of one row. Name is shown before the bars, and Note after them.
type Pair struct {
	Name, Note string
	Old, New   float64
	// Color is that of the new value.
	Color Color
}

// The upper edges and the height of the bars, in percent of a row.
const oldTop, newTop, barHeight = 14, 52, 34

// HTML returns the chart as a figure.
func (c *Pairs) HTML() template.HTML {
	g := &drawing{}
	g.begin(c.Caption)
	g.explain("box", Faint, c.Old)
	for _, k := range c.Keys {
		g.explain("box", k.Color, k.Name)
	}
	g.add(`<div class="plot-rows">`)
	for _, r := range c.Rows {
		g.add(`<span class="plot-name">%s</span>`, text(r.Name))
		g.add(`<div class="plot-lane"><svg role="img" aria-label="%s">`, text(r.Name+" "+r.Note))
		g.verticals(&c.X, nil)
		c.bar(g, r.Old, oldTop, Faint)
		c.bar(g, r.New, newTop, r.Color)
		g.add(`</svg></div><span class="plot-note">%s</span>`, text(r.Note))
	}
	g.ticks(&c.X)
	g.add(`</div>`)
	return g.end()
}

// thinnestBar keeps a value of zero visible. It is in percent of the axis.
const thinnestBar = .2

func (c *Pairs) bar(g *drawing, value float64, top int, color Color) {
	zero, end := c.X.Percent(0), c.X.Percent(value)
	left, width := min(zero, end), max(end-zero, zero-end, thinnestBar)
	g.shape("rect", "box", color, "", fmt.Sprintf(`x="%.2f%%" y="%d%%" width="%.2f%%" height="%d%%"`, left, top, width, barHeight))
}
