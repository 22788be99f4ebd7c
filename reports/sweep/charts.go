package sweep

import (
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// The first screen has room for some charts beside the findings, and for a table with some values below the findings.
const (
	chartsBeside = 2
	valuesBelow  = 4
)

// draw adds what only a page has: the table with all values, and the charts.
func (o *overview) draw(s *sheet.Sheet) {
	var charts []template.HTML
	var table [][]sheet.Cell
	if o.isGrid() {
		charts = o.heatMaps()
	} else {
		charts, table = o.charts(), o.table(o.columns(len(o.Values)))
	}
	if len(s.Findings) > 0 && len(charts) > 0 {
		n := min(len(charts), chartsBeside)
		s.Page.Beside, charts = []sheet.Section{{Charts: charts[:n]}}, charts[n:]
		if len(o.Values) <= valuesBelow {
			s.Page.Overview, table = []sheet.Section{{Table: table}}, nil
		}
	}
	s.Sections = append(s.Sections, sheet.Section{Shown: sheet.InPage, Table: table, Charts: charts})
}

// charts draws the family of each changing curve.
func (o *overview) charts() (all []template.HTML) {
	x, places := o.axis()
	others := slices.DeleteFunc(slices.Clone(o.Curves), func(c *baseline.Curve) bool { return slices.Contains(o.changing, c) })
	isDrawn := func(c *baseline.Curve) bool {
		return slices.Contains(o.changing, c) || curves.IsShown(c) && o.isDrawn(c)
	}
	for _, family := range curves.Families(slices.Concat(o.changing, others), isDrawn) {
		c := family.Chart(x, places)
		c.Unordered, c.Marks = o.Numbers == nil, o.marks(family, places)
		if i := slices.IndexFunc(o.flows, func(f *flow) bool { return f.offered == family[0] }); i >= 0 && len(family) > 1 {
			c.Caption = "throughput " + c.Caption // The caption has only the words that both curves share.
			c.Series[0].Color, c.Series[1].Color = chart.Faint, chart.Nth(0)
		}
		all = append(all, c.HTML())
	}
	return all
}

// marks returns a rule for the value at which a family's throughput stops growing, or at which its losses begin.
func (o *overview) marks(family curves.Family, places []curves.Place) (all []chart.Rule) {
	for _, l := range o.limits {
		if l.plateau != nil && l.plateau.grew && slices.Contains(family, l.throughput) {
			knee := places[l.plateau.values[0]]
			all = append(all, chart.Rule{At: knee.At, Color: chart.Mild, Name: "stops growing at " + knee.Label})
		}
		if o.Numbers != nil && len(l.losing) > 0 && len(l.losing) < len(places) && l.showsLosses(family[0]) {
			edge := places[o.edge(l, l.losing)]
			all = append(all, chart.Rule{At: edge.At, Color: chart.Mild, Name: "losses begin at " + edge.Label})
		}
	}
	return all
}

const (
	// logFrom is the ratio of the largest value to the smallest from which the axis is logarithmic.
	logFrom = 20
	// longestTick is the width of the longest value that is written at an axis. Longer ones are numbered.
	longestTick = 10
)

func (d *Document) axis() (x chart.Axis, places []curves.Place) {
	last, title := len(d.Values)-1, d.Name
	if name, _, _ := strings.Cut(d.Name, "."); name == "rate" {
		title += ", per second"
	}
	switch {
	case d.Numbers == nil:
		x = chart.Axis{From: -.5, To: float64(last) + .5, Title: title}
	case d.Numbers[0] > 0 && d.Numbers[last] >= logFrom*d.Numbers[0]:
		x = chart.LogAround(d.Numbers[0], d.Numbers[last], title+" (logarithmic)")
	default:
		x = chart.Around(d.Numbers[0], d.Numbers[last], title)
	}
	numbered := slices.ContainsFunc(d.Values, func(v string) bool { return layout.Width(v) > longestTick }) || d.Numbers == nil && last > 2
	for i, v := range d.Values {
		p := curves.Place{At: float64(i), Label: d.Name + "=" + v, Failed: d.Whole.Results[i].Verdict == reports.Failed}
		if d.Numbers != nil {
			p.At = d.Numbers[i]
		}
		if numbered {
			x.Title += fmt.Sprintf(" (%d) %s", i+1, v)
			v = fmt.Sprintf("(%d)", i+1)
		}
		places, x.Ticks = append(places, p), append(x.Ticks, chart.Tick{At: p.At, Label: v})
	}
	return x, places
}
