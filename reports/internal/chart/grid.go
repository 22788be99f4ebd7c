package chart

import "html/template"

// Grid is a heat map over two axes, with a value in each square.
type Grid struct {
	Caption string
	// XName is the name of the Columns, and YName that of the Rows.
	XName, YName  string
	Columns, Rows []string
	// Squares has one row after the other.
	Squares []Square
}

// Square is a cell of a Grid.
type Square struct {
	Text, Tip string
	// Shade is the strength of the colour, from 0 to 1.
	Color Color
	Shade float64
	// Frame marks the square as bad, and says why in the legend. It is empty for other squares.
	Frame string
}

// darkest is the opacity of the strongest shade, on which text is still easy to read.
const darkest = .55

// HTML returns the chart as a figure.
func (c *Grid) HTML() template.HTML {
	g := &drawing{}
	g.begin(c.Caption)
	g.add(`<div class="scroll" tabindex="0"><table class="plot-squares">`)
	g.add(`<tr><td></td><th colspan="%d">%s</th></tr><tr><th>%s</th>`, len(c.Columns), text(c.XName), text(c.YName))
	for _, name := range c.Columns {
		g.add(`<th scope="col">%s</th>`, text(name))
	}
	for i, s := range c.Squares {
		if i%len(c.Columns) == 0 {
			g.add("</tr>\n"+`<tr><th scope="row">%s</th>`, text(c.Rows[i/len(c.Columns)]))
		}
		class := ""
		if s.Frame != "" {
			class = ` class="plot-framed"`
			g.explain("frame", Bad, s.Frame)
		}
		g.add(`<td%s title="%s"><i class="plot-c%s" style="opacity:%.2f"></i>`, class, text(s.Tip), s.Color, darkest*s.Shade)
		g.add(`<span>%s</span></td>`, text(s.Text))
	}
	g.add(`</tr></table></div>`)
	return g.end()
}
