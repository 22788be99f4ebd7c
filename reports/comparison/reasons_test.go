package comparison

import (
	"bytes"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// timed returns a comparison of fast and slow by convergence, with six seeds. fill completes each run and returns its value.
func timed(fill func(r *Run) float64) *Document {
	h := Header{Schedulers: []string{"fast", "slow"}, Scenarios: []Scenario{{Name: "s"}}, Seeds: []uint64{1, 2, 3, 4, 5, 6}}
	var runs []Run
	for _, seed := range h.Seeds {
		for _, name := range h.Schedulers {
			r := Run{Scheduler: name, Scenario: "s", Seed: seed, Placements: "same"}
			value := fill(&r)
			r.Measures = []catalogue.Measure{{Metric: "convergence_seconds", Value: value}}
			runs = append(runs, r)
		}
	}
	return New(h, []Metric{MetricOf("convergence_seconds")}, runs)
}

// shownText returns the terminal's text on one line.
func shownText(t *testing.T, d *Document) string {
	t.Helper()
	var b strings.Builder
	if err := d.Sheet().WriteTerminal(&b, sheet.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestAStoredComparisonSaysWhichPartGrewAndWhichSettingsDiffer(t *testing.T) {
	d := timed(func(r *Run) float64 {
		pull := reports.Part{Wait: reports.Wait{Name: "image pull"}, Seconds: 5 + float64(r.Seed)/10}
		r.Split = &reports.Split{Step: "up", Seconds: pull.Seconds, Parts: []reports.Part{pull}}
		r.Settings = map[string]string{"clientConnection.qps": "50", "parallelism": "16"}
		if r.Scheduler == "slow" {
			limit := reports.Part{Wait: reports.Wait{Name: "the rate limit", Setting: "clientConnection.qps"}, Seconds: 9}
			r.Split.Parts, r.Split.Seconds = append(r.Split.Parts, limit), pull.Seconds+9
			r.Settings["clientConnection.qps"] = "2"
		}
		return r.Split.Seconds
	})
	stored, err := Decode(bytes.NewReader(d.JSON()))
	if err != nil {
		t.Fatal(err)
	}
	text := shownText(t, stored)
	want := "Why slow takes 9 s longer: 9 s more in the rate limit (clientConnection.qps). " +
		"Settings of slow against fast: clientConnection.qps 2, not 50."
	if !strings.Contains(text, want) || strings.Contains(text, "had no effect") {
		t.Errorf("got %s", text)
	}
}

func TestOnlyADifferenceThatMayMatterAsksForSeeds(t *testing.T) {
	for _, c := range []struct {
		value, noise float64
		asks         bool
	}{{value: 8, noise: .1}, {value: 1000, noise: 5}, {value: 8, noise: 3, asks: true}, {value: 1000, noise: 100, asks: true}} {
		text := shownText(t, timed(func(r *Run) float64 {
			if r.Scheduler == "fast" {
				return c.value
			}
			return c.value + c.noise*float64(int(r.Seed%3)-1)
		}))
		if strings.Contains(text, "hint: --seeds") != c.asks || strings.Contains(text, "too small to matter") == c.asks {
			t.Errorf("%+v: %s", c, text)
		}
	}
}

func TestLongTimesHaveMinutes(t *testing.T) {
	text := shownText(t, timed(func(r *Run) float64 { return map[string]float64{"fast": 60, "slow": 966}[r.Scheduler] }))
	for _, want := range []string{"60 s against 16m6s", "Convergence (lower is better)", "fast 60 s reference", "slow 16m6s +15m6s worse"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %s", want, text)
		}
	}
}
