package baseline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// PartChanges are the parts of a time that account for most of its change.
type PartChanges struct {
	// OfSlowest says that the parts are those of the slowest sample, and the time is a high percentile.
	OfSlowest bool `json:"ofSlowest,omitempty"`
	// Parts has at least one entry, and begins with the largest change. The last may be a change in the other direction.
	Parts []reports.PartChange `json:"parts"`
}

// A sentence names up to mostParts parts. Each but the first must account for leastShare of the change.
const (
	mostParts  = 3
	leastShare = .15
)

// slowest is the percentile of the split of a latency's slowest sample.
const slowest = 100

// changedParts explains a difference of a time. It returns nil if a side has no split, or if the splits have changed in the other
// direction, as the slowest sample can when a percentile changes.
func changedParts(before, after []*reports.Split, difference float64) *PartChanges {
	all, whole := reports.ChangedParts(before, after), 0.0
	for _, c := range all {
		whole += c.After - c.Before
	}
	if agrees := whole*difference > 0; !agrees {
		return nil
	}
	n := 1
	for n < min(len(all), mostParts) && (all[n].After-all[n].Before)/whole >= leastShare {
		n++
	}
	parts := slices.Clone(all[:n])
	if opposite := all[len(all)-1]; (opposite.Before-opposite.After)/whole >= leastShare {
		parts = append(parts, opposite)
	}
	return &PartChanges{OfSlowest: slices.ContainsFunc(after, isOfSlowest), Parts: parts}
}

func isOfSlowest(s *reports.Split) bool { return s != nil && s.Percentile == slowest }

// String returns a clause, or "" if p is nil.
func (p *PartChanges) String() string {
	if p == nil {
		return ""
	}
	var clauses []string
	for _, c := range p.Parts {
		verb := "grew"
		if c.After < c.Before {
			verb = "shrank"
		}
		before, after := units.Seconds(c.Before), units.Seconds(c.After)
		clauses = append(clauses, fmt.Sprintf("the time for %s %s from %s to %s", c.Wait, verb, before, after))
	}
	if p.OfSlowest {
		return "in the slowest sample, " + strings.Join(clauses, "; ")
	}
	return strings.Join(clauses, "; ")
}

// splitsOf returns the splits of a run by the names of their metrics.
func splitsOf(r *reports.Report) map[string]*reports.Split {
	if len(r.Splits) == 0 {
		return nil
	}
	all := map[string]*reports.Split{}
	add := func(metric string, s *reports.Split) {
		if s != nil {
			all[metric] = s
		}
	}
	for i := range r.Splits {
		if s := &r.Splits[i]; s.Step != "" && s.Measure == "" {
			add(catalogue.Figure{Metric: s.Metric, Step: s.Step}.String(), s)
		}
	}
	for i := range r.Latencies {
		l := &r.Latencies[i]
		name := reports.LatencyName(l.Name, l.Labels)
		add(name+" p50", r.SplitOf(l.Name, l.Labels, 50))
		add(name+" p99", r.SplitOf(l.Name, l.Labels, slowest))
	}
	for i := range r.Measures {
		add(r.Measures[i].Metric, r.SplitOfMeasure(r.Measures[i].ID))
	}
	return all
}

// findParts explains the clear changes. It uses the seeds that a change describes, if both of their runs have the split.
func findParts(changes []*Change, pairs []pair) {
	before, after := map[*Change][]*reports.Split{}, map[*Change][]*reports.Split{}
	for _, p := range pairs {
		earlier, later := splitsOf(p.before), splitsOf(p.after)
		for _, c := range changes {
			was, is := earlier[c.Name], later[c.Name]
			if c.Clear && was != nil && is != nil && (c.Some == nil || slices.Contains(c.Some, p.after.Seed)) {
				before[c], after[c] = append(before[c], was), append(after[c], is)
			}
		}
	}
	for _, c := range changes {
		c.Parts = changedParts(before[c], after[c], c.Difference)
	}
}

// Splits returns those of the point's runs that have one. p may be nil.
func (p *Point) Splits() []*reports.Split { return p.splitsWith(nil) }

// splitsWith returns the splits of some seeds, or of all if seeds is nil.
func (p *Point) splitsWith(seeds []uint64) (all []*reports.Split) {
	if p == nil {
		return nil
	}
	for _, s := range p.splits {
		if seeds == nil || slices.Contains(seeds, s.seed) {
			all = append(all, s.split)
		}
	}
	return all
}

// seedSplit is the split of a metric in one run.
type seedSplit struct {
	seed  uint64
	split *reports.Split
}

// ChangedParts explains the difference between the medians of two points. It returns nil if their splits don't.
func (c *Curve) ChangedParts(from, to int) *PartChanges {
	before, after := c.Points[from], c.Points[to]
	if before == nil || after == nil || before.Median.Never() || after.Median.Never() {
		return nil
	}
	return changedParts(before.Splits(), after.Splits(), float64(after.Median-before.Median))
}

// withParts returns the clear changes whose parts are known, also those of runs that failed.
func (s *Scenario) withParts() []*Change {
	return slices.DeleteFunc(slices.Concat(s.Changes, s.ofFailed), func(c *Change) bool { return c.Parts == nil })
}

// partTable has the part that changed most for each time. If a finding names a part, the table is only a detail.
func (r *Result) partTable() sheet.Section {
	s := sheet.Section{Title: "The part of each time that changed most", LeastRows: 1}
	var rows [][]string
	for _, c := range r.collect((*Scenario).withParts, worstFirst) {
		name, part := c.ShownName(), c.Parts.Parts[0]
		if c.Parts.OfSlowest {
			name += " (slowest sample)"
		}
		if len(r.Scenarios) > 1 {
			name = r.label(c.scenario) + ": " + name
		}
		if c.Regression {
			s.Shown = sheet.Verbose
		}
		rows = append(rows, []string{name, part.Wait.String(), units.Seconds(part.Before), units.Seconds(part.After)})
	}
	s.Table = sheet.Table([]string{"metric", "part", "was", "is"}, rows)
	return s
}
