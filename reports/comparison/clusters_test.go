package comparison

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// manyMetrics returns a comparison of complete clusters. It has several metrics, of which the scenario selects one, a
// percentile, and time series without fixed times.
func manyMetrics(seeds int) *Document {
	p99 := 99.0
	h := Header{
		Binary: "test", Subject: "made up", Ties: "name", Schedulers: []string{"spread", "pack"},
		Scenarios: []Scenario{{Name: "small", About: "8 nodes", Hash: "1", Decides: "cost"}},
		Details:   []Detail{{Name: "spread", About: "spreads"}, {Name: "pack", About: "packs", AssumedCost: true}},
	}
	list := []Metric{
		{Name: "balance", Title: "imbalance", Unit: "points of deviation", Difference: "points", Better: catalogue.Lower, Digits: 1},
		{Name: "cost", Title: "cost", Unit: "$ an hour", Difference: "$ an hour", Better: catalogue.Lower, Digits: 2},
		{Name: "used", Title: "nodes", Difference: "nodes", Better: catalogue.Lower, Axis: "seconds", Chart: true},
		{Name: "lost", Title: "lost pods", Difference: "pods", Better: catalogue.Lower},
		{Name: "near", Title: "near thing", Difference: "things", Better: catalogue.Lower, Digits: 1},
		{
			Name: "latency", Title: "latency", Unit: "ms", Difference: "ms", Better: catalogue.Lower,
			At: []float64{50, 99}, Axis: "th percentile", JudgedAt: &p99, Simulated: true,
		},
	}
	var runs []Run
	for seed := range uint64(seeds) {
		h.Seeds = append(h.Seeds, seed)
		for i, scheduler := range h.Schedulers {
			pack, noise := float64(i), float64(seed)/100
			r := Run{Scheduler: scheduler, Scenario: "small", Seed: seed, Measures: []catalogue.Measure{
				{Metric: "balance", Value: 5 + 10*pack + noise}, {Metric: "cost", Value: 8 - 4*pack + noise},
				{Metric: "used", Value: 8 - 3*pack}, {Metric: "lost", Value: 0},
				{Metric: "near", Value: 7 + pack/500}, {Metric: "latency", At: &p99, Value: 20 + noise},
			}}
			for second := 0.0; second < 50+10*float64(seed); second += 10 {
				r.Measures = append(r.Measures, catalogue.Measure{Metric: "used", At: &second, Value: 8 - 3*pack})
			}
			runs = append(runs, r)
		}
	}
	return New(h, list, runs)
}

// The conclusion is based on the metric that the scenario selects. The other metrics show the costs.
func TestScenarioSaysWhatDecides(t *testing.T) {
	d := manyMetrics(6)
	leading := append(viewOf(d).conclusions("small"), viewOf(d).evidence("small")...)
	if want := "pack is better than spread in cost: 4.00 $ an hour less (50 %)."; leading[0] != want {
		t.Errorf("it says\n%s, want\n%s", leading[0], want)
	}
	want := "pack against spread elsewhere (medians): better in nodes (5 against 8); worse in imbalance (15.0 against 5.0 points of deviation); in 3 other metrics they are about equal, or the data can't tell."
	if len(leading) != 4 || leading[1] != "In other metrics, pack is worse than spread in: imbalance." || leading[3] != want {
		t.Errorf("it says\n%s\nwant\n%s", strings.Join(leading, "\n"), want)
	}
	d.Scenarios[0].Decides = ""
	if got := viewOf(d).conclusion("small"); !strings.HasPrefix(got, "spread is best in imbalance") {
		t.Errorf("without a name the first metric decides: %s", got)
	}
}

// Latencies that depend on an assumption are marked in all tables.
func TestAssumedCostsAreMarked(t *testing.T) {
	d := manyMetrics(6)
	var b bytes.Buffer
	if err := d.Sheet().WriteMarkdown(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`\| latency, p99, ms \| 20 assumed \| 20 \|`, `(?m)^- spread: spreads.$`,
		`- pack: packs. The duration of its scheduling attempts is an assumed cost`,
	} {
		if !regexp.MustCompile(want).Match(b.Bytes()) {
			t.Errorf("no %s in\n%s", want, b.String())
		}
	}
}

// Time series are shown up to the end of the shortest run. The chart of all metrics shows values relative to the
// second-best scheduler.
func TestChartsOfWholeClusters(t *testing.T) {
	d := manyMetrics(6)
	if points := plots(viewOf(d)).curvePoints("small", &d.Metrics[2]); len(points) != 5 || points[4] != 40 {
		t.Errorf("drawn at %v", points)
	}
	var b bytes.Buffer
	if err := d.Page().WriteHTML(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"pack against spread in every metric", ">-50 %<", "plot-middle plot-c0\" cx=\"74.92%", "plot-ring plot-c1\" cx=\"0.00%", "Nodes, by seconds: medians"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the page has no %q", want)
		}
	}
}

func TestIntervalsOfMediansAreDetails(t *testing.T) {
	s := made(10, "good", "bad", "noisy", "twin", "other", "another").Sheet()
	for _, verbose := range []bool{false, true} {
		var b strings.Builder
		if err := s.WriteTerminal(&b, sheet.Screen{Verbose: verbose}); err != nil || strings.Contains(b.String(), "90.2  [") != verbose {
			t.Errorf("%v:\n%s", err, &b)
		}
	}
}
