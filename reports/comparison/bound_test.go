package comparison

import (
	"bytes"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

func TestLowerBoundsAreShownOnlyIfTheyHold(t *testing.T) {
	run := func(scheduler string, value, bound float64) Run {
		r := Run{Scheduler: scheduler, Scenario: "s", Seed: 1, Measures: []catalogue.Measure{{Metric: "nodes_used", Value: value}}}
		if bound > 0 {
			r.LowerBounds = []catalogue.Measure{{Metric: "nodes_used", Value: bound}}
		}
		return r
	}
	failing := run("b", 2, 1)
	failing.Findings = []reports.Finding{{Source: reports.SourceRun, Code: "broken"}}
	for name, c := range map[string]struct {
		a, b Run
		want []string
	}{
		"the least counts": {run("a", 12, 11), run("b", 20, 10), []string{"a is 20 % above the bound of 10 for this work at these times"}},
		"reached":          {run("a", 10, 10), run("b", 20, 10), []string{"a reaches the bound of 10 for this work at these times"}},
		"one cannot win":   {run("a", 15, 10), failing, []string{"a is 50 % above the bound of 10 for this work at these times"}},
		"one has none":     {run("a", 12, 10), run("b", 20, 0), nil},
		"beaten":           {run("a", 9, 10), run("b", 20, 10), nil},
	} {
		h := Header{Schedulers: []string{"a", "b"}, Scenarios: []Scenario{{Name: "s"}}, Seeds: []uint64{1}}
		d, err := Decode(bytes.NewReader(New(h, []Metric{MetricOf("nodes_used")}, []Run{c.a, c.b}).JSON()))
		if err != nil {
			t.Fatal(err)
		}
		got, table := viewOf(d).aboveBound("s", &d.Metrics[0]), viewOf(d).ranking("s", "").Table
		if hasRow := table[len(table)-1][0].Text == BoundRow; !slices.Equal(got, c.want) || hasRow != (c.want != nil) {
			t.Errorf("%s: got %q, and the table %v", name, got, table)
		}
		if c.want != nil && !slices.Contains(d.Sheet().Also, c.want[0]) {
			t.Errorf("%s: the first lines are %q", name, d.Sheet().Also)
		}
	}
}
