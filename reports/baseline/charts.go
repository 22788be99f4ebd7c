package baseline

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// How many charts are on the first screen and in a page, and how many rows each has. The tables have all changes.
const firstCharts, mostCharts, mostRows = 2, 12, 8

// Page returns the Sheet with charts of the old and the new values, the worst change first.
func (r *Result) Page() *sheet.Sheet {
	s := r.Sheet()
	var charts []template.HTML
	for _, f := range r.families() {
		charts = append(charts, r.chart(f).HTML())
	}
	first := []sheet.Section{{Charts: charts[:min(len(charts), firstCharts)]}}
	if len(s.Findings) > 0 && len(charts) > 0 {
		s.Page.Beside = first
	} else {
		s.Page.Overview = first
	}
	for _, f := range s.Findings {
		f.Affects = nil // The table has them.
		s.Page.Findings = append(s.Page.Findings, f)
	}
	more := sheet.Section{Title: "More metrics, old and new", Shown: sheet.InPage, Charts: charts[len(first[0].Charts):]}
	i := slices.IndexFunc(s.Sections, func(x sheet.Section) bool { return x.Shown != sheet.Everywhere })
	if i < 0 {
		i = len(s.Sections)
	}
	s.Sections = slices.Insert(s.Sections, i, more)
	return s
}

// family has the metrics that share a chart: the percentiles of a latency, the requests of all clients, or a metric of all candidates.
type family []changeIn

// familyKey is equal for the changes of a family.
type familyKey struct{ scenario, metric, unit string }

func (c changeIn) family() familyKey {
	if c.Grows {
		return familyKey{scenario: c.scenario.Name, unit: c.Unit}
	}
	return familyKey{cmp.Or(c.scenario.group, c.scenario.Name), cmp.Or(c.Total, c.Name), c.Unit}
}

// families returns those with a clear change, and then the main ones.
func (r *Result) families() (all []family) {
	changed := r.collect(func(s *Scenario) []*Change {
		return slices.Concat(s.worse(), s.suspects(), s.unjudged(), s.excused(), s.clear())
	}, drawnFirst)
	others := r.collect(func(s *Scenario) []*Change { return slices.Concat(s.small(), s.unchanged) }, largestFirst)
	isMain := func(c changeIn) bool { return c.Main && (c.Before != 0 || c.After != 0) }
	index := map[familyKey]int{}
	for _, c := range slices.Concat(changed, slices.DeleteFunc(slices.Clone(others), func(c changeIn) bool { return !isMain(c) })) {
		if _, known := index[c.family()]; !known && len(all) < mostCharts && c.isDrawable() {
			index[c.family()], all = len(all), append(all, nil)
		}
	}
	for _, c := range slices.Concat(changed, others) {
		i, drawn := index[c.family()]
		if drawn && c.isDrawable() && len(all[i]) < mostRows && !slices.ContainsFunc(all[i], c.isAbout) {
			all[i] = append(all[i], c)
		}
	}
	return all
}

// drawnFirst is worstFirst, except that the inner latencies of the control plane come last if they do no harm.
func drawnFirst(a, b *Change) int {
	rank := func(c *Change) int {
		if c.status() == "" && c.Driver == figures.WithPods {
			return 1
		}
		return 0
	}
	return cmp.Or(rank(a)-rank(b), worstFirst(a, b))
}

func (c changeIn) isAbout(other changeIn) bool {
	return c.scenario == other.scenario && c.Name == other.Name
}

func (c *Change) isDrawable() bool { return !math.IsInf(c.Before, 0) || !math.IsInf(c.After, 0) }

func (r *Result) chart(f family) *chart.Pairs {
	before, after := r.names()
	if !f[0].Grows && f[0].scenario.candidate == "" {
		slices.SortStableFunc(f, func(a, b changeIn) int { return strings.Compare(a.Name, b.Name) }) // p50 comes before p99.
	}
	caption, names := f.titles()
	if where := f[0].family().scenario; r.hasSeveral() {
		caption = where + ": " + caption
	}
	p := &chart.Pairs{Caption: caption, X: f.axis(), Old: "old: " + before}
	for i, c := range f {
		key := c.key("new: " + after)
		if c.Some != nil {
			names[i] += fmt.Sprintf(" (%d of %d seeds)", len(c.Some), c.Seeds)
		}
		p.Keys = append(p.Keys, key)
		p.Rows = append(p.Rows, chart.Pair{Name: names[i], Note: c.note(), Old: c.Before, New: c.After, Color: key.Color})
	}
	return p
}

// hasSeveral reports whether the result is about several scenarios. The candidates of one scenario count once.
func (r *Result) hasSeveral() bool {
	first := r.Scenarios[0]
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return cmp.Or(s.group, s.Name) != cmp.Or(first.group, first.Name) })
}

// note has the two values in a short form, which leaves room for the bars.
func (c *Change) note() string {
	was, is := c.amounts()
	if number, unit, _ := strings.Cut(was, " "); strings.HasSuffix(is, " "+unit) {
		was = number
	}
	switch size := c.size(); {
	case size < .005 || math.IsInf(size, 0):
		return was + " → " + is
	case size >= manyTimes:
		return fmt.Sprintf("%s → %s (%s)", was, is, c.relative())
	default:
		return fmt.Sprintf("%s → %s (%s)", was, is, units.SignedPercent(math.Copysign(size, c.Difference)))
	}
}

// key explains the colour of the new value.
func (c *Change) key(name string) chart.Key {
	switch {
	case c.status() != "":
		return chart.Key{Name: name + ", worse", Color: chart.Bad}
	case c.Clear && c.isWorse(-c.Difference):
		return chart.Key{Name: name + ", better", Color: chart.Good}
	}
	return chart.Key{Name: name, Color: chart.Nth(0)}
}

// titles returns the words that the titles of all rows have, and what tells each row apart.
func (f family) titles() (shared string, own []string) {
	common := slices.DeleteFunc(strings.Fields(f[0].ShownName()), func(word string) bool {
		return slices.ContainsFunc(f, func(c changeIn) bool { return !slices.Contains(strings.Fields(c.ShownName()), word) })
	})
	for _, c := range f {
		words := slices.DeleteFunc(strings.Fields(c.ShownName()), func(word string) bool { return slices.Contains(common, word) })
		own = append(own, cmp.Or(c.scenario.candidate, strings.Join(words, " ")))
	}
	return strings.TrimSuffix(strings.Join(common, " "), " of"), own
}

// axis includes zero and all values. Its title is the unit.
func (f family) axis() chart.Axis {
	low, high, never := 0.0, 0.0, false
	for _, c := range f {
		for _, value := range []float64{c.Before, c.After} {
			if math.IsInf(value, 0) {
				never = true
			} else {
				low, high = min(low, value), max(high, value)
			}
		}
	}
	x := chart.FromZero(high, f[0].Unit)
	if low < 0 {
		x = chart.Around(low, high, f[0].Unit)
	}
	if x.Title == figures.Seconds && high > 0 && high < 1 {
		x.Title, x.Format = "ms", func(seconds float64) string { return chart.Number(1000 * seconds) }
	}
	if x.Title == figures.Seconds {
		x.Title = "seconds"
	}
	if never {
		return x.WithInfinite("never")
	}
	return x
}
