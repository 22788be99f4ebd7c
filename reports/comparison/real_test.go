package comparison

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestFreeComputationWinsNothing(t *testing.T) {
	waiting, slowdown := Metric{Name: "waiting_seconds_mean", Unit: "s"}, Metric{Name: "bounded_slowdown_mean"}
	latency := Metric{Name: "pod_startup", Unit: "ms", Simulated: true}
	const forkLeads = "no winner: fork may lead default in it only because "
	const defaultLeads = "no winner: default may lead fork in it only because "
	const isFree, wins = forkLeads + freeComputation, "fork is better"
	for _, c := range []struct {
		name              string
		metric            Metric
		fork, model       float64
		ofFork, ofDefault timing
		want              string
	}{
		{"a latency", latency, 1, 900, free, modelled, isFree},
		{"a latency of two programs", latency, 1, 900, free, free, isFree},
		{"a latency in which the model leads", latency, 9, 1, free, modelled, "default is better"},
		{"a latency of two metered programs", latency, 1, 900, metered, metered, wins},
		{"a metered program leads a model", latency, 1, 900, metered, modelled, forkLeads + otherBasis},
		{"a model leads a metered program", latency, 900, 1, metered, modelled, defaultLeads + otherBasis},
		{"a program leads a metered one", latency, 1, 900, free, metered, isFree},
		{"a wait within the model's computation", waiting, 10, 11, free, modelled, isFree},
		{"a wait beyond it", waiting, 10, 13, free, modelled, wins},
		{"a slowdown within it", slowdown, 1, 1.1, free, modelled, isFree},
		{"a slowdown beyond it", slowdown, 1, 1.3, free, modelled, wins},
		{"no time", Metric{Name: "nodes_used"}, 10, 11, free, modelled, wins},
	} {
		h := Header{Schedulers: []string{"default", "fork"}, Scenarios: []Scenario{{Name: "shop"}}, Seeds: []uint64{1, 2, 3, 4, 5, 6}}
		h.Details = []Detail{
			{Name: "default", Real: c.ofDefault != modelled, Metered: c.ofDefault == metered},
			{Name: "fork", Real: true, Metered: c.ofFork == metered},
		}
		m := c.metric
		m.Title, m.Better, m.Digits = "it", catalogue.Lower, 2
		var runs []Run
		for _, seed := range h.Seeds {
			noise := float64(seed)
			ofModel := []catalogue.Measure{{Metric: m.Name, Value: c.model + noise}, {Metric: MetricDeciding, Value: 2}}
			runs = append(runs,
				Run{Scheduler: "default", Scenario: "shop", Seed: seed, Measures: ofModel},
				Run{
					Scheduler: "fork", Scenario: "shop", Seed: seed,
					Measures: []catalogue.Measure{{Metric: m.Name, Value: c.fork + noise}},
				})
		}
		d, err := Decode(bytes.NewReader(New(h, []Metric{m, {Name: MetricDeciding}}, runs).JSON()))
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := d.Sheet().WriteTerminal(&out, sheet.Screen{Width: 200}); err != nil {
			t.Fatal(err)
		}
		text := regexp.MustCompile(`\d+ % better`).ReplaceAllString(strings.Join(strings.Fields(out.String()), " "), "better")
		if !strings.Contains(text, "shop: "+c.want) || strings.Contains(text, "do not count") != strings.HasPrefix(c.want, "no winner") {
			t.Errorf("%s: want %q in\n%s", c.name, c.want, text)
		}
		if strings.Contains(text, "--seeds") {
			t.Errorf("%s: more seeds would not help:\n%s", c.name, text)
		}
	}
}
