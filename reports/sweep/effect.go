package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/internal/setup"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// Effect is the largest clear change of a main figure.
type Effect struct {
	// Metric is the name of the curve. From and To are the values with its lowest and highest median, in the order of the sweep.
	Metric string `json:"metric"`
	From   string `json:"from"`
	To     string `json:"to"`
	// Changed is nil unless the figure is a time whose splits explain the change.
	Changed *baseline.PartChanges `json:"changed,omitempty"`
}

// spread is a curve with the indexes of the values that have its lowest and its highest median.
type spread struct {
	curve     *baseline.Curve
	low, high int
}

// spreads returns those of the main curves whose lowest median is known to be below their highest.
func (d *Document) spreads() (all []spread) {
	for _, c := range d.Curves {
		if !curves.IsShown(c) || slices.ContainsFunc(d.flows, func(f *flow) bool { return f.offered == c }) {
			continue
		}
		byMedian := func(a, b int) int { return cmp.Compare(c.Points[a].Median, c.Points[b].Median) }
		values := measuredValues(c)
		if len(values) == 0 {
			continue
		}
		high := slices.MaxFunc(values, byMedian)
		lower := slices.DeleteFunc(values, func(value int) bool {
			return c.Points[value].Range().Below(c.Points[high].Range()) != known.Yes
		})
		if len(lower) > 0 {
			all = append(all, spread{c, slices.MinFunc(lower, byMedian), high})
		}
	}
	return all
}

// share returns the difference as a share of the larger median plus an allowance, from 0 to 1 for positive figures.
func (s spread) share(allowance float64) float64 {
	low, high := s.curve.Points[s.low].Median, s.curve.Points[s.high].Median
	switch {
	case low == high:
		return 0
	case high.Never():
		return 1
	}
	return float64(high-low) / (max(math.Abs(float64(low)), math.Abs(float64(high))) + allowance)
}

// shortTime is added to times before they are compared. Percentiles of some milliseconds differ by half between seeds, and must not
// outrank a smaller share of a long time.
const shortTime = .1 // seconds

// size orders effects.
func (s spread) size() float64 {
	if s.curve.Unit == "s" {
		return s.share(shortTime)
	}
	return s.share(0)
}

// matters reports whether the difference is large enough to be worth more seeds. That of a short time is if the time doubles.
func (s spread) matters() bool {
	return (s.size() > flatWithin || s.share(0) >= .5) && s.curve.Matters(s.low, s.high)
}

// isClear reports whether the difference matters, and is more than that between seeds. With enough seeds for a test, a short time
// gets no allowance.
func (s spread) isClear() bool {
	low, high := s.curve.Points[s.low], s.curve.Points[s.high]
	apart := low.High < high.Low
	if min(low.Seeds, high.Seeds) < statistics.LeastForInterval {
		return apart && s.matters()
	}
	return s.share(0) > flatWithin && s.curve.Matters(s.low, s.high) && (apart || seedsAgree(low, high))
}

// seedsAgree tests the differences between the runs of each seed.
func seedsAgree(low, high *baseline.Point) bool {
	var differences []float64
	for _, a := range low.Samples {
		i := slices.IndexFunc(high.Samples, func(b baseline.Sample) bool { return b.Seed == a.Seed })
		if i >= 0 && high.Samples[i].Value != a.Value {
			differences = append(differences, float64(high.Samples[i].Value-a.Value))
		}
	}
	if len(differences) < statistics.LeastForInterval {
		return false
	}
	return statistics.Median(differences) > 0 && statistics.SignedRank(differences).P <= 1-statistics.Confidence
}

// largestEffect returns nil if no main figure changes clearly. A throughput is only chosen if no other figure changes, because it
// follows from the load or from a time. The scenario's own measures come before other figures.
func (d *Document) largestEffect() *Effect {
	all := slices.DeleteFunc(d.spreads(), func(s spread) bool { return !s.isClear() })
	if others := slices.DeleteFunc(slices.Clone(all), func(s spread) bool { return d.isThroughput(s.curve) }); len(others) > 0 {
		all = others
	}
	if own := slices.DeleteFunc(slices.Clone(all), func(s spread) bool { return !isOwn(s.curve) }); len(own) > 0 {
		all = own
	}
	if len(all) == 0 {
		return nil
	}
	s := slices.MaxFunc(all, func(a, b spread) int { return cmp.Compare(a.size(), b.size()) })
	from, to := min(s.low, s.high), max(s.low, s.high)
	return &Effect{Metric: s.curve.Name, From: d.Values[from], To: d.Values[to], Changed: s.curve.ChangedParts(from, to)}
}

func (d *Document) isThroughput(c *baseline.Curve) bool {
	return slices.ContainsFunc(d.flows, func(f *flow) bool { return f.throughput == c })
}

// curve returns the curve with a name, or nil.
func (d *Document) curve(name string) *baseline.Curve {
	if i := slices.IndexFunc(d.Curves, func(c *baseline.Curve) bool { return c.Name == name }); i >= 0 {
		return d.Curves[i]
	}
	return nil
}

// effectText describes Effect, which must not be nil.
func (d *Document) effectText() string {
	e := d.Effect
	c := d.curve(e.Metric)
	from, to := c.Points[slices.Index(d.Values, e.From)], c.Points[slices.Index(d.Values, e.To)]
	format := "%s rises from %s at %s to %s at %s"
	switch {
	case d.Numbers == nil, from.Median.Never(), to.Median.Never():
		format = "%s is %s at %s and %s at %s"
	case to.Median < from.Median:
		format = "%s falls from %s at %s to %s at %s"
	}
	return fmt.Sprintf(format, c.Title, c.Median(from), d.prefix()+e.From, c.Median(to), e.To)
}

// stateEffect adds the largest effect to a sheet's first lines, and reports whether it has.
func (o *overview) stateEffect(s *sheet.Sheet) bool {
	worst, harmed := s.WorstHarm()
	switch {
	case o.VariesNothing, o.hasLargerEffect():
		return false
	case o.Effect == nil:
		if s.Status == sheet.Held && !harmed && o.knowsAllFigures() {
			s.Also = append(s.Also, "no main figure changes clearly")
		}
		return false
	case s.Status != sheet.Held, harmed && worst.Severity > sheet.Degradation:
		s.Also = append(s.Also, o.effectText())
	default:
		s.Lead(o.effectText())
	}
	return true
}

// hasLargerEffect reports whether the first line has a verdict, a loss or a limit that depends on the value.
func (o *overview) hasLargerEffect() bool {
	first := o.Whole.Results[0].Verdict
	return slices.ContainsFunc(o.Whole.Results, func(r *Result) bool { return r.Verdict != first }) || len(o.slowValues()) > 0 ||
		slices.ContainsFunc(o.limits, func(l *limit) bool { return l.plateau != nil || len(l.losing) < len(o.Values) })
}

// knowsAllFigures reports whether the sweep would have seen a change of any main figure.
func (o *overview) knowsAllFigures() bool {
	isUnknown := func(p *baseline.Point) bool { return p == nil || p.AtLeast }
	return !slices.ContainsFunc(o.Notes, func(n reports.Note) bool { return n.Code == setup.CodeVersionSpeed }) &&
		!slices.ContainsFunc(o.changing, func(c *baseline.Curve) bool { return slices.ContainsFunc(c.Points, isUnknown) })
}

// effectSection says which parts of the largest effect have changed, and which settings have changed together with the varied one.
// stated says that the first line has the effect.
func (d *Document) effectSection(stated bool) (s sheet.Section) {
	e := d.Effect
	if e == nil {
		return s
	}
	if e.Changed != nil && stated {
		s.Lines = sheet.Lines(fmt.Sprintf("from %s to %s: %s", d.prefix()+e.From, e.To, e.Changed))
	} else if e.Changed != nil {
		s.Lines = sheet.Lines(d.effectText() + ": " + e.Changed.String())
	}
	from, to := d.runsAt(slices.Index(d.Values, e.From)), d.runsAt(slices.Index(d.Values, e.To))
	if len(from) > 0 && len(to) > 0 {
		if all := setup.Differences(&from[0].Cluster, &to[0].Cluster); len(all) > max(1, len(d.Axes)) { // Each axis may be one.
			s.Lines = append(s.Lines, sheet.Line{Text: fmt.Sprintf("several settings differ at %s: %s", d.prefix()+e.To, setup.Text(all))})
		}
	}
	s.LeastRows = len(s.Lines)
	return s
}
