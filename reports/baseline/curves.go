package baseline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// Curve is a metric in several groups of runs, such as the values of a sweep.
type Curve struct {
	// Name is that of the Metric. Title is for people, and never has the hash of a step.
	Name   string              `json:"name"`
	Title  string              `json:"title"`
	Unit   string              `json:"unit"`
	Better catalogue.Direction `json:"better"`
	// Main is true for the scenario's measures, convergence, lost requests and the most important latencies.
	Main bool `json:"main"`
	// Family is equal for the percentiles of one latency.
	Family string `json:"-"`
	// Points has an entry for each group. It is nil if no run of the group has the metric.
	Points []*Point `json:"points"`

	metric Metric
}

// Point sums up a metric over the seeds of a group.
type Point struct {
	Seeds  int    `json:"seeds"`
	Median Amount `json:"median"`
	// Low and High are the limits of statistics.MedianInterval.
	Low  Amount `json:"low"`
	High Amount `json:"high"`
	// AtLeast says that some samples are only lower bounds, and so are Median, Low and High.
	AtLeast bool `json:"atLeast,omitempty"`
	// Bound is that of the scenario's measure, in words. Limit is the number that a run has gone beyond, if one has.
	Bound   string   `json:"bound,omitempty"`
	Limit   *float64 `json:"-"`
	Samples []Sample `json:"samples,omitempty"`

	// definitions is that of the runs.
	definitions int
	// work has that of each seed.
	work map[uint64]*work
	// splits has those of the seeds that have one.
	splits []seedSplit
}

// Sample is the value of one run.
type Sample struct {
	Seed  uint64 `json:"seed"`
	Value Amount `json:"value"`
	// AtLeast says that Value is only a lower bound.
	AtLeast bool `json:"atLeast,omitempty"`
}

// Amount is a value of a metric. It is infinite if something never happened, which is the string "never" in JSON.
type Amount float64

const neverJSON = `"never"`

// Never reports whether the amount is infinite.
func (a Amount) Never() bool { return math.IsInf(float64(a), 0) }

// MarshalJSON implements json.Marshaler.
func (a Amount) MarshalJSON() ([]byte, error) {
	if a.Never() {
		return []byte(neverJSON), nil
	}
	return json.Marshal(float64(a))
}

// UnmarshalJSON implements json.Unmarshaler.
func (a *Amount) UnmarshalJSON(data []byte) error {
	if string(data) == neverJSON {
		*a = Amount(math.Inf(1))
		return nil
	}
	return json.Unmarshal(data, (*float64)(a))
}

// Curves returns a curve with one point for each metric of some runs. Runs that ended early are left out, because their metrics cover
// only a part of the scenario. Join makes longer curves of the results.
func Curves(runs []*reports.Report) (all []*Curve) {
	index, works := map[string]*Curve{}, map[uint64]*work{}
	for _, r := range runs {
		if r.Partial != "" {
			continue
		}
		works[r.Seed] = workOf(r)
		splits := splitsOf(r)
		for _, m := range metricsOf(r, figures.Curves) {
			if math.IsInf(m.Value, 0) && !m.Main { // Nothing converges after a wait.
				continue
			}
			c := index[m.Name]
			if c == nil {
				c = newCurve(m)
				index[m.Name], all = c, append(all, c)
			}
			p := c.Points[0]
			p.definitions, p.work = r.Definitions, works
			p.Samples, p.AtLeast = append(p.Samples, Sample{r.Seed, Amount(m.Value), m.AtLeast}), p.AtLeast || m.AtLeast
			if s := splits[m.Name]; s != nil && !m.AtLeast {
				p.splits = append(p.splits, seedSplit{r.Seed, s})
			}
		}
		for i := range r.Measures {
			if c := index[r.Measures[i].Metric]; c != nil {
				c.addBound(&r.Measures[i])
			}
		}
	}
	for _, c := range all {
		p := c.Points[0]
		values := p.values()
		low, high := statistics.MedianInterval(values)
		p.Seeds, p.Median, p.Low, p.High = len(values), Amount(statistics.Median(values)), Amount(low), Amount(high)
	}
	return all
}

func newCurve(m Metric) *Curve {
	c := &Curve{
		Name: m.Name, Title: m.ShownName(), Unit: m.Unit, Better: m.Better, Main: m.Main, Family: m.Name, Points: []*Point{{}}, metric: m,
	}
	if m.Total != "" && m.Unit == figures.Seconds {
		c.Family = m.Total
	}
	return c
}

func (c *Curve) addBound(m *reports.Measure) {
	p := c.Points[0]
	c.Main, p.Bound = true, m.Bound
	if m.AtLeast && m.Value != nil {
		p.AtLeast, p.Samples[len(p.Samples)-1].AtLeast = true, true
	}
	if m.Problem != nil && m.Problem.Value != nil {
		if limit, err := strconv.ParseFloat(m.Problem.Value.Bound, 64); err == nil {
			p.Limit = &limit
		}
	}
}

func (p *Point) values() []float64 {
	all := make([]float64, len(p.Samples))
	for i, s := range p.Samples {
		all[i] = float64(s.Value)
	}
	return all
}

// Join returns curves with a point for each group, from the results of Curves. Those that go beyond their bound come first, then the
// other main ones, the most varying first.
func Join(groups [][]*Curve) []*Curve {
	all, index := []*Curve{}, map[string]*Curve{}
	for i, group := range groups {
		for _, one := range group {
			c := index[one.Name]
			if c == nil {
				joined := *one
				c, joined.Points = &joined, make([]*Point, len(groups))
				index[one.Name], all = c, append(all, c)
			}
			c.Points[i], c.Main = one.Points[0], c.Main || one.Main
		}
	}
	ranks := map[*Curve]float64{}
	for _, c := range all {
		switch {
		case slices.ContainsFunc(c.Points, func(p *Point) bool { return p != nil && p.Limit != nil }):
			ranks[c] = 3
		case c.Main:
			ranks[c] = 1 + c.variation()
		}
	}
	slices.SortStableFunc(all, func(a, b *Curve) int { return cmp.Compare(ranks[b], ranks[a]) })
	return all
}

// variation returns the range of the medians as a share of the largest, from 0 to 1.
func (c *Curve) variation() float64 {
	low, high := math.Inf(1), 0.0
	for _, p := range c.Points {
		if p != nil {
			low, high = min(low, math.Abs(float64(p.Median))), max(high, math.Abs(float64(p.Median)))
		}
	}
	if low >= high {
		return 0
	}
	return 1 - low/high
}

// Matters reports whether the medians of two points differ by at least the smallest amount that counts for the metric.
func (c *Curve) Matters(a, b int) bool {
	return math.Abs(float64(c.Points[a].Median-c.Points[b].Median)) >= c.metric.Least
}

// Bound returns the bounds that the scenario has for the metric, or "".
func (c *Curve) Bound() string {
	var all []string
	for _, p := range c.Points {
		if p != nil && p.Bound != "" {
			all = appendNew(all, p.Bound)
		}
	}
	return strings.Join(all, ", then ")
}

// AlwaysZero reports whether there is nothing to draw.
func (c *Curve) AlwaysZero() bool {
	return !slices.ContainsFunc(c.Points, func(p *Point) bool { return p != nil && (p.Low != 0 || p.High != 0) })
}

// Format writes a value with the curve's unit.
func (c *Curve) Format(value Amount) string {
	return (&Metric{Unit: c.Unit}).amount(float64(value))
}

// Median writes the median of a point, which may be nil.
func (c *Curve) Median(p *Point) string {
	switch {
	case p == nil:
		return "not measured"
	case p.AtLeast && !p.Median.Never():
		return "at least " + c.Format(p.Median)
	}
	return c.Format(p.Median)
}

// Interval writes the interval of a point, or returns "" if it has none.
func (c *Curve) Interval(p *Point) string {
	if p == nil || c.Format(p.Low) == c.Format(p.High) {
		return ""
	}
	return fmt.Sprintf("%s to %s", c.Format(p.Low), c.Format(p.High))
}
