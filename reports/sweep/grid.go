package sweep

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// setGrid makes the cells of two axes the document's values.
func (d *Document) setGrid(p Plan) {
	d.Axes = slices.Clone(p)
	for i := range p {
		d.Axes[i].Name = p[i].label()
	}
	d.Name, d.Values, d.Numbers = d.Axes[0].Name+" and "+d.Axes[1].Name, nil, nil
	for cell := range p.Cells() {
		values := map[string]string{}
		for i, a := range d.Axes {
			values[a.Name] = a.Values[p.Value(i, cell)]
		}
		d.Values, d.Cells = append(d.Values, d.Axes.CellName(cell)), append(d.Cells, values)
	}
}

func (d *Document) isGrid() bool { return len(d.Axes) > 1 }

// varies reports whether an axis has a name.
func (d *Document) varies(name string) bool {
	return d.Name == name || slices.ContainsFunc(d.Axes, func(a Axis) bool { return a.Name == name })
}

func (d *Document) gridExtent() string {
	x, y, seeds := d.Axes[0], d.Axes[1], units.SeedRanges(d.Seeds)
	return fmt.Sprintf("%d values of %s by %d of %s, each cell with %s", len(x.Values), x.Name, len(y.Values), y.Name, seeds)
}

// whereInGrid names some cells: as whole columns or rows, one by one if they are few, or by their number.
func (d *Document) whereInGrid(cells []int) string {
	if len(cells) == len(d.Values) {
		return "in every cell"
	}
	for i, a := range d.Axes {
		other := d.Axes[1-i]
		values := slices.DeleteFunc(slices.Clone(a.Values), func(v string) bool {
			return !slices.ContainsFunc(cells, func(cell int) bool { return d.Cells[cell][a.Name] == v })
		})
		if len(values)*len(other.Values) == len(cells) && len(values) <= mostListed {
			return fmt.Sprintf("at %s=%s with every value of %s", a.Name, strings.Join(values, " and "), other.Name)
		}
	}
	switch len(cells) {
	case 1:
		return "at " + d.Values[cells[0]]
	case 2:
		return "at " + d.Values[cells[0]] + " and at " + d.Values[cells[1]]
	}
	return fmt.Sprintf("in %d of the %d cells", len(cells), len(d.Values))
}

// describeCells is describeRange for a grid.
func (d *Document) describeCells(c *Check) string {
	cells := map[reports.Verdict][]int{}
	for i, r := range c.Results {
		cells[r.Verdict] = append(cells[r.Verdict], i)
	}
	var clauses []string
	if failed := cells[reports.Failed]; failed != nil {
		clauses = append(clauses, "fails "+d.whereInGrid(failed))
	}
	if undecided := cells[reports.NotSeen]; undecided != nil {
		clauses = append(clauses, "is not decided "+d.whereInGrid(undecided))
	}
	switch held := cells[reports.Held]; {
	case clauses == nil:
		return "holds in every cell"
	case held != nil:
		clauses = append(clauses, "holds in "+units.Count(len(held), "other cell"))
	}
	return strings.Join(clauses, "; ")
}

const (
	// gridsInText is the number of figures that get a grid in a terminal, unless the scenario has more measures.
	gridsInText = 2
	// mostRows is the number of rows of such a grid.
	mostRows = 10
)

// gridTables has a grid of the verdicts, and one for each of the most important figures. The others have folded tables.
func (o *overview) gridTables() []sheet.Section {
	all := []sheet.Section{o.gridTable("verdict", o.verdictCell)}
	shown := inText(o.changing)
	for _, c := range shown[:min(len(shown), max(gridsInText, min(o.ownMeasures(), mostOwn)))] {
		all = append(all, o.gridTable(titleWithBound(c), func(cell int) sheet.Cell { return o.cell(c, cell) }))
	}
	if rest := shown[len(all)-1:]; len(rest) > 0 {
		var titles []string
		for _, c := range rest {
			titles = append(titles, c.Title)
		}
		all = append(all, sheet.Section{Shown: sheet.AsText, Lines: sheet.Lines("further figures: " + strings.Join(titles, ", "))})
	}
	return all
}

// gridTable has a column for each value of the first axis. Of a large grid, it has the part around the cell that is explained.
func (o *overview) gridTable(title string, cellAt func(int) sheet.Cell) sheet.Section {
	x, y := o.Axes[0], o.Axes[1]
	center := o.valueToExplain(o.Whole)
	if center < 0 {
		center = len(o.Values) - 1
	}
	left, right := window(o.Axes.Value(0, center), mostColumns, len(x.Values))
	top, bottom := window(o.Axes.Value(1, center), mostRows, len(y.Values))
	if n := (right - left) * (bottom - top); n < len(o.Values) {
		title += fmt.Sprintf(", in %d of the %d cells", n, len(o.Values))
	}
	table := [][]sheet.Cell{sheet.Cells(append([]string{x.Name}, x.Values[left:right]...)...)}
	for row := top; row < bottom; row++ {
		cells := sheet.Cells(y.Name + "=" + y.Values[row])
		for column := left; column < right; column++ {
			cells = append(cells, cellAt(row*len(x.Values)+column))
		}
		table = append(table, cells)
	}
	return sheet.Section{Title: title, Shown: sheet.AsText, Table: table, LeastRows: mostRows}
}

// window returns the limits of up to n neighbouring indexes out of all, around one of them.
func window(center, n, all int) (from, to int) {
	from = max(0, min(center-n/2, all-n))
	return from, min(from+n, all)
}

// heatMaps draws the verdicts unless all cells hold, and then the scenario's measures and the main figures.
func (o *overview) heatMaps() (all []template.HTML) {
	if o.valueToExplain(o.Whole) >= 0 {
		colors := map[reports.Verdict]chart.Color{reports.Held: chart.Good, reports.Failed: chart.Bad, reports.NotSeen: chart.Mild}
		all = append(all, o.heatMap("verdict", func(cell int) chart.Square {
			r := o.Whole.Results[cell]
			return chart.Square{Text: string(wording.Status(r.Verdict)), Tip: o.seeds(r), Color: colors[r.Verdict], Shade: .6}
		}))
	}
	for _, c := range slices.Concat(o.changing, o.flat) {
		shade, scale := shadesOf(c)
		all = append(all, o.heatMap(titleWithBound(c)+scale, func(cell int) chart.Square {
			p, shown := c.Points[cell], o.cell(c, cell)
			s := chart.Square{Text: shown.Text, Tip: curves.WithInterval(c, p)}
			if p != nil {
				s.Shade = shade(float64(p.Median))
			}
			if p != nil && p.Median.Never() {
				s.Color = chart.Bad
			}
			if shown.Status == sheet.Failed {
				s.Frame = "runs fail here"
			}
			return s
		}))
	}
	return all
}

func (d *Document) heatMap(caption string, squareAt func(cell int) chart.Square) template.HTML {
	x, y := d.Axes[0], d.Axes[1]
	g := chart.Grid{Caption: caption, XName: x.Name, YName: y.Name, Columns: x.Values, Rows: y.Values}
	for cell, name := range d.Values {
		s := squareAt(cell)
		s.Tip = name + ": " + s.Tip
		g.Squares = append(g.Squares, s)
	}
	return g.HTML()
}

// shadesOf returns the shade of a median, from 0 to 1, and what a caption says about it. Shades begin at 0, so that a small difference
// looks small. They are logarithmic if the largest median is a hundred times the smallest.
func shadesOf(c *baseline.Curve) (shade func(float64) float64, scale string) {
	low, high := math.Inf(1), curves.Highest(c)
	for _, value := range measuredValues(c) {
		low = min(low, float64(c.Points[value].Median))
	}
	if low > 0 && high >= 100*low {
		return func(x float64) float64 { return min(1, math.Log(2*x/low)/math.Log(2*high/low)) }, ", in logarithmic shades"
	}
	return func(x float64) float64 { return max(0, min(1, x/max(high, math.SmallestNonzeroFloat64))) }, ""
}
