package chart

import (
	_ "embed"
	"fmt"
	"html"
	"html/template"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Style is the CSS of all charts. Several charts side by side belong into an element of the class plots.
//
//go:embed style.css
var Style template.CSS

// Color is a colour that has a shade for light and one for dark screens.
type Color string

// Colours with a meaning. The zero value is Nth(0).
const (
	Good  Color = "good"
	Bad   Color = "bad"
	Mild  Color = "mild"
	Faint Color = "faint"
	Ink   Color = "ink"
)

// palette is the number of colours in Style that have no meaning. Colour-blind readers can tell the first seven apart (Okabe and Ito 2008).
const palette = 12

// Nth returns the colour of the i-th series.
func Nth(i int) Color { return Color(fmt.Sprint(i % palette)) }

// Rule is a line across a chart, such as a bound.
type Rule struct {
	At    float64
	Color Color
	// Name is shown below the chart, once for all rules that have it. Tip is shown when the pointer is over the line.
	Name, Tip string
}

// drawing collects the HTML of a chart.
type drawing struct {
	strings.Builder
	keys []key
}

// key is an entry of the legend.
type key struct {
	shape string
	color Color
	name  string
}

func text(s string) string { return html.EscapeString(layout.OneLine(s)) }

func (g *drawing) add(format string, args ...any) { fmt.Fprintf(g, format, args...) }

func (g *drawing) begin(caption string) {
	g.add(`<figure class="plot"><figcaption>%s</figcaption>`, text(caption))
}

// shape draws an element. Its tip is shown when the pointer is over it.
func (g *drawing) shape(element, class string, color Color, tip, attributes string) {
	if tip != "" {
		tip = "<title>" + text(tip) + "</title>"
	}
	g.add(`<%s class="plot-%s plot-c%s" %s>%s</%[1]s>`, element, class, color, attributes, tip)
}

func (g *drawing) line(x1, y1, x2, y2 float64, class string, color Color, tip string) {
	g.shape("line", class, color, tip, fmt.Sprintf(`x1="%.2f%%" y1="%.2f%%" x2="%.2f%%" y2="%.2f%%"`, x1, y1, x2, y2))
}

func (g *drawing) dot(x, y, radius float64, class string, color Color, tip string) {
	g.shape("circle", class, color, tip, fmt.Sprintf(`cx="%.2f%%" cy="%.2f%%" r="%.3g"`, x, y, radius))
}

// horizontals writes the labels of a vertical axis, opens the plot, and draws the grid of that axis.
func (g *drawing) horizontals(y *Axis, class, caption string) {
	ticks, letters := y.ticks(), 1
	for _, t := range ticks {
		letters = max(letters, layout.Width(t.Label))
	}
	g.add(`<div class="plot-lines"><div class="plot-y" style="width:%.0fpx">`, letterWidth*float64(letters))
	for _, t := range ticks {
		g.add(`<span style="top:%.2f%%">%s</span>`, 100-y.Percent(t.At), text(t.Label))
	}
	g.add(`</div><div class="%s"><svg role="img" aria-label="%s">`, class, text(caption))
	for _, t := range ticks {
		top := 100 - y.Percent(t.At)
		g.line(0, top, 100, top, "grid", Faint, "")
	}
}

// verticals draws the grid and the rules of a horizontal axis.
func (g *drawing) verticals(x *Axis, rules []Rule) {
	for _, l := range x.labels() {
		g.line(l.percent, 0, l.percent, 100, "grid", Faint, "")
	}
	g.rules(x, rules)
}

// rules draws vertical lines.
func (g *drawing) rules(x *Axis, rules []Rule) {
	for _, r := range rules {
		g.line(x.Percent(r.At), 0, x.Percent(r.At), 100, "rule", r.Color, r.Tip)
		g.explain("dashes", r.Color, r.Name)
	}
}

// ticks writes the labels and the title of a horizontal axis.
func (g *drawing) ticks(x *Axis) {
	g.add(`<div class="plot-x"><div>`)
	for _, l := range x.labels() {
		class := ""
		if l.wideOnly {
			class = ` class="plot-wide"`
		}
		g.add(`<span%s style="left:%.2f%%;transform:translateX(-%.0f%%)">%s</span>`, class, l.percent, 100*l.shift, text(l.text))
	}
	g.add(`</div>%s</div>`, text(x.Title))
}

// explain adds an entry to the legend, unless it is there or has no name.
func (g *drawing) explain(shape string, color Color, name string) {
	k := key{shape, color, name}
	for _, known := range g.keys {
		if known == k {
			return
		}
	}
	if name != "" {
		g.keys = append(g.keys, k)
	}
}

// end writes the legend and returns the chart.
func (g *drawing) end() template.HTML {
	if len(g.keys) > 0 {
		g.add(`<ul class="plot-keys">`)
		for _, k := range g.keys {
			g.add(`<li><i class="plot-key-%s plot-c%s"></i>%s</li>`, k.shape, k.color, text(k.name))
		}
		g.add(`</ul>`)
	}
	g.add("</figure>\n")
	return template.HTML(g.String()) //nolint:gosec // All text has been escaped.
}
