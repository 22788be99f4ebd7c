package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// overview has the main curves of a sweep, divided into those that matter and those that are flat.
type overview struct {
	*Document
	limits []*limit
	// changing are the scenario's own measures, and then the curves that change or show a harm, the most important first.
	changing []*baseline.Curve
	// flat has one curve of each family in which all are flat.
	flat []*baseline.Curve
}

func (d *Document) overview() *overview {
	o := &overview{Document: d, limits: d.limits()}
	for _, c := range d.Curves {
		if !c.Main {
			continue
		}
		switch rank := o.rank(c); {
		case isOwn(c), rank < 0, rank < len(o.limits) && !isZero(c), curves.IsShown(c) && !isFlatCurve(c):
			o.changing = append(o.changing, c)
		case curves.IsShown(c), slices.ContainsFunc(d.flows, func(f *flow) bool { return f.things == ofRequests && f.showsLosses(c) }):
			o.flat = append(o.flat, c)
		}
	}
	slices.SortStableFunc(o.changing, func(a, b *baseline.Curve) int {
		if isOwn(a) != isOwn(b) {
			return map[bool]int{true: -1, false: 1}[isOwn(a)]
		}
		return cmp.Or(cmp.Compare(o.rank(a), o.rank(b)), cmp.Compare(o.position(a), o.position(b)))
	})
	o.flat = inText(slices.DeleteFunc(o.flat, o.isDrawn))
	return o
}

// isOwn reports whether a curve is one of the scenario's measures. Even one without a threshold has a Bound.
func isOwn(c *baseline.Curve) bool { return c.Bound() != "" }

// ownMeasures counts the scenario's measures, with which changing begins.
func (o *overview) ownMeasures() int {
	return len(slices.DeleteFunc(slices.Clone(o.changing), func(c *baseline.Curve) bool { return !isOwn(c) }))
}

// inText is like curves.InText, but keeps the order, and curves whose intervals are zero.
func inText(all []*baseline.Curve) []*baseline.Curve {
	chosen := curves.InText(all)
	return slices.DeleteFunc(slices.Clone(all), func(c *baseline.Curve) bool { return curves.IsShown(c) && !slices.Contains(chosen, c) })
}

// isZero reports whether every run has the value 0. With many seeds, an interval leaves out the highest values.
func isZero(c *baseline.Curve) bool {
	return !slices.ContainsFunc(c.Points, func(p *baseline.Point) bool { return p != nil && highestSample(p) > 0 })
}

func highestSample(p *baseline.Point) baseline.Amount {
	return slices.MaxFunc(p.Samples, func(a, b baseline.Sample) int { return cmp.Compare(a.Value, b.Value) }).Value
}

// fails reports whether a curve shows a failure at a value: it goes beyond its bound, or something never happens in a run that fails.
func (o *overview) fails(c *baseline.Curve, value int) bool {
	p := c.Points[value]
	return p != nil && (p.Limit != nil || p.Median.Never() && o.Whole.Results[value].Verdict == reports.Failed)
}

// rank is -1 for a curve that shows a failure, else the index of the limit that it shows, else the number of limits.
func (o *overview) rank(c *baseline.Curve) int {
	for value := range c.Points {
		if o.fails(c, value) {
			return -1
		}
	}
	if i := slices.IndexFunc(o.limits, func(l *limit) bool { return l.throughput == c || l.showsLosses(c) }); i >= 0 {
		return i
	}
	return len(o.limits)
}

// position puts throughputs before the other curves of one rank.
func (o *overview) position(c *baseline.Curve) int {
	if o.isThroughput(c) {
		return 0
	}
	return 1
}

// isDrawn reports whether a curve is in the chart of one that changes.
func (o *overview) isDrawn(c *baseline.Curve) bool {
	return slices.ContainsFunc(o.changing, func(other *baseline.Curve) bool { return other.Family == c.Family && other.Unit == c.Unit })
}

// flatWithin is the share of the largest median by which those of a flat curve may differ.
const flatWithin = .1

func isFlatCurve(c *baseline.Curve) bool {
	low, high := math.Inf(1), math.Inf(-1)
	for _, p := range c.Points {
		if p == nil || p.High.Never() || p.AtLeast || p.Seeds != c.Points[0].Seeds {
			return false
		}
		low, high = min(low, float64(p.Median)), max(high, float64(p.Median))
	}
	return high-low <= flatWithin*max(math.Abs(low), math.Abs(high))
}

// flatLine names the flat curves, each with its figure.
func (o *overview) flatLine() sheet.Section {
	var parts []string
	for _, c := range o.flat {
		highest := slices.MaxFunc(c.Points, func(a, b *baseline.Point) int { return cmp.Compare(medianOf(a), medianOf(b)) })
		figure := c.Median(highest)
		if slices.ContainsFunc(c.Points, func(p *baseline.Point) bool { return c.Median(p) != figure }) {
			figure = "up to " + figure
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", c.Title, figure))
	}
	if len(parts) == 0 {
		return sheet.Section{}
	}
	return sheet.Section{Lines: sheet.Lines(fmt.Sprintf("flat within %.0f %%: %s", 100*flatWithin, strings.Join(parts, ", ")))}
}

func medianOf(p *baseline.Point) baseline.Amount {
	if p == nil {
		return -1
	}
	return p.Median
}

const (
	// mostColumns is the number of values that fit side by side in a terminal.
	mostColumns = 6
	// mostOwn is the number of the scenario's measures that a terminal always has.
	mostOwn = 8
)

// textTable has the values that matter most.
func (o *overview) textTable() sheet.Section {
	s := sheet.Section{Shown: sheet.AsText, Table: o.table(o.columns(mostColumns))}
	if n := o.ownMeasures(); n > 0 {
		s.LeastRows = 1 + min(n, mostOwn)
	}
	if len(o.Values) > mostColumns {
		s.Title = fmt.Sprintf("%d of the %d values", mostColumns, len(o.Values))
	}
	return s
}

// columns chooses n values: that at which the scenario breaks, those of the limits, and then the nearest ones.
// If nothing is harmed, they are the last ones.
func (o *overview) columns(n int) []int {
	wanted := []int{o.valueToExplain(o.Whole)}
	for _, l := range o.limits {
		if len(l.losing) > 0 {
			wanted = append(wanted, l.worst, o.edge(l, l.losing))
		}
		if l.plateau != nil {
			wanted = append(wanted, l.plateau.values[0])
		}
	}
	wanted = slices.DeleteFunc(wanted, func(value int) bool { return value < 0 })
	if len(wanted) == 0 {
		wanted = []int{len(o.Values) - 1}
	}
	var chosen []int
	for distance := range o.Values {
		for _, center := range wanted {
			for _, value := range []int{center - distance, center + distance} {
				if value >= 0 && value < len(o.Values) && len(chosen) < n && !slices.Contains(chosen, value) {
					chosen = append(chosen, value)
				}
			}
		}
	}
	slices.Sort(chosen)
	return chosen
}

// table has the verdict and the changing curves at some values.
func (o *overview) table(values []int) [][]sheet.Cell {
	header, verdicts := sheet.Cells(o.Name), sheet.Cells("verdict")
	for _, i := range values {
		header, verdicts = append(header, sheet.Cell{Text: o.Values[i]}), append(verdicts, o.verdictCell(i))
	}
	table := [][]sheet.Cell{header, verdicts}
	shown := inText(o.changing)
	for _, c := range o.changing {
		if isEffect := o.Effect != nil && o.Effect.Metric == c.Name; !isEffect && !slices.Contains(shown, c) {
			continue
		}
		row := sheet.Cells(o.rowName(c))
		for _, i := range values {
			row = append(row, o.cell(c, i))
		}
		table = append(table, row)
	}
	return table
}

// rowName shortens the title of a curve about a step's requests or jobs. It names the step first, and only if there are several.
func (o *overview) rowName(c *baseline.Curve) string {
	steps := slices.DeleteFunc(slices.Clone(o.flows), func(f *flow) bool { return f.step == "" })
	for _, f := range steps {
		figure, found := strings.CutSuffix(c.Title, " of step “"+f.step+"”") //wording:allow It only shortens the title.
		if found && len(steps) > 1 {
			return f.step + ": " + figure
		}
		if found {
			return figure
		}
	}
	return c.Title
}

func (o *overview) verdictCell(value int) sheet.Cell {
	verdict := o.Whole.Results[value].Verdict
	cell := sheet.Cell{Text: string(wording.Status(verdict)), Status: wording.Status(verdict)}
	harmed := slices.ContainsFunc(o.limits, func(l *limit) bool { return slices.Contains(l.losing, value) || l.isCapped(value) })
	down := slices.ContainsFunc(o.runsAt(value), func(r *reports.Report) bool { return len(r.Outages) > 0 })
	if verdict == reports.Held && (harmed || down || len(o.controlPlaneShortages(value)) > 0) {
		cell.Status = sheet.Harmed
	}
	return cell
}

// isCapped reports whether a value is beyond the one at which throughput stops growing.
func (l *limit) isCapped(value int) bool {
	return l.plateau != nil && slices.Contains(l.plateau.values[1:], value)
}

func (o *overview) cell(c *baseline.Curve, value int) sheet.Cell {
	p := c.Points[value]
	cell := sheet.Cell{Text: c.Median(p) + o.share(p)}
	if p == nil {
		return cell
	}
	most := highestSample(p)
	for _, l := range o.limits {
		lost := most > 0 && l.showsLosses(c)
		if lost && p.Median == 0 {
			cell.Text = "up to " + c.Format(most)
		}
		if lost || l.throughput == c && l.isCapped(value) {
			cell.Status = sheet.Harmed
		}
	}
	if o.fails(c, value) {
		cell.Status = sheet.Failed
	}
	return cell
}
