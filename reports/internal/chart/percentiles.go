package chart

import (
	"fmt"
	"html/template"
	"slices"
)

// Percentiles is a chart with a bar for each name, which changes its colour at each percentile.
type Percentiles struct {
	Caption string
	X       Axis
	// Keys name the percentiles, in ascending order.
	Keys []Key
	Bars []PercentileBar
}

// PercentileBar has a value for each key.
type PercentileBar struct {
	// Name is shown before the bar, and Note after it.
	Name, Note string
	Values     []float64
	Rules      []Rule
}

// HTML returns the chart as a figure.
func (c *Percentiles) HTML() template.HTML {
	g := &drawing{}
	g.begin(c.Caption)
	for _, k := range c.Keys {
		g.explain("solid", k.Color, k.Name)
	}
	g.add(`<div class="plot-rows">`)
	for _, b := range c.Bars {
		g.add(`<span class="plot-name">%s</span>`, text(b.Name))
		g.add(`<div class="plot-lane"><svg role="img" aria-label="%s">`, text(b.Name+". "+b.Note))
		g.verticals(&c.X, nil)
		for i, value := range slices.Backward(b.Values) {
			tip := c.Keys[i].Name + ": " + c.X.Format(value)
			g.shape("rect", "point", c.Keys[i].Color, tip, fmt.Sprintf(`y="22%%" height="56%%" width="%.2f%%"`, c.X.Percent(value)))
		}
		g.rules(&c.X, b.Rules)
		g.add(`</svg></div><span class="plot-note">%s</span>`, text(b.Note))
	}
	g.ticks(&c.X)
	g.add(`</div>`)
	return g.end()
}
