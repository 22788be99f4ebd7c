package comparison

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// drawn compares candidates a, b, ... whose values have some means and the standard deviation 1, on workloads that differ much more.
func drawn(trial, seeds uint64, means ...float64) *Document {
	r := rand.New(rand.NewPCG(trial, 7))
	h := Header{Schedulers: strings.Split("abcdefghijkl"[:len(means)], ""), Scenarios: []Scenario{{Name: "small"}}}
	var runs []Run
	for seed := range seeds {
		h.Seeds = append(h.Seeds, seed)
		workload := 100 + 5*r.NormFloat64()
		for i, name := range h.Schedulers {
			runs = append(runs, Run{Scheduler: name, Scenario: "small", Seed: seed,
				Measures: []catalogue.Measure{{Metric: "score", Value: workload + means[i] + r.NormFloat64()}}})
		}
	}
	return New(h, []Metric{{Name: "score", Title: "score", Better: catalogue.Higher, Digits: 2}}, runs)
}

// Any verdict between two of the six counts, whether or not the headline has it. A bad seventh must not help the others to one.
func TestEqualCandidatesRarelyHaveAWinner(t *testing.T) {
	for _, means := range [][]float64{{0, 0, 0, 0, 0, 0}, {0, 0, 0, 0, 0, 0, -20}} {
		winners := 0
		for trial := range uint64(1000) {
			d := drawn(trial, 10, means...)
			if slices.ContainsFunc(d.Verdicts, func(v Verdict) bool { return v.Decision == Better && v.B != "g" }) ||
				!strings.HasPrefix(viewOf(d).headline("small"), "no winner") {
				winners++
			}
		}
		if t.Logf("%v: a winner in %d of 1000 trials", means, winners); winners > 70 {
			t.Error("want at most 70")
		}
	}
}

func TestTenSeedsFindALeadOfTwoDeviations(t *testing.T) {
	for _, means := range [][]float64{{0, 2}, {0, 2, 0, 0, 0, 0}} {
		found := 0
		for trial := range uint64(1000) {
			if v := drawn(trial, 10, means...).pair("small", "score", "b", "a"); v.word() == "better" {
				found++
			}
		}
		if t.Logf("%v: found in %d of 1000 trials", means, found); found < 800 {
			t.Error("want at least 800")
		}
	}
}

func TestTheAdvisedSeedsCanDecideAmongManyCandidates(t *testing.T) {
	means := []float64{0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110}
	if text := allFormats(t, drawn(1, 5, means...)); !strings.Contains(text, "it takes at least 6") || strings.Contains(text, "is better than") {
		t.Error(text)
	}
	if got := drawn(1, 6, means...).Sheet().Heading(); !strings.HasPrefix(got, "l is ") || !strings.Contains(got, "it also beats") {
		t.Error(got)
	}
}

func allFormats(t *testing.T, d *Document) string {
	t.Helper()
	b := bytes.NewBuffer(append(d.JSON(), d.Brief()...))
	if err := errors.Join(d.Sheet().WriteTerminal(b, sheet.Screen{Width: 200, Verbose: true}), d.Sheet().WriteMarkdown(b),
		d.Sheet().WriteCSV(b), d.Page().WriteHTML(b)); err != nil {
		t.Fatal(err)
	}
	text, _, _ := strings.Cut(b.String(), "</main>")
	return text
}

func TestOneObservationHasNoIntervalAndNoP(t *testing.T) {
	exact := func(seeds int) *Document {
		d := manyMetrics(seeds)
		d.Scenarios[0].Exact = true
		return d
	}
	repeated := manyMetrics(10)
	for i := range repeated.runs {
		repeated.runs[i].Measures = repeated.runs[i%2].Measures
	}
	for _, d := range []*Document{exact(1), exact(10), repeated} {
		d = New(d.Header, d.Metrics, d.runs)
		if got := d.Sheet().Heading(); !strings.HasPrefix(got, "pack is 50 % cheaper") || !strings.Contains(got, "one observation") {
			t.Error(got)
		}
		if found := regexp.MustCompile(`interval|"(low|high|p|p_corrected)": [^n]| p |\bcorrected|signed-rank|--seeds`).FindString(allFormats(t, d)); found != "" {
			t.Errorf("%d seeds: a report has %q", len(d.Seeds), found)
		}
	}
}

func TestIntervalsTakeSixSeeds(t *testing.T) {
	for seeds := 1; seeds <= 6; seeds++ {
		d := manyMetrics(seeds)
		d.Scenarios[0].Level, d.Scenarios[0].Varies = "whole cluster", "the order"
		text := allFormats(t, d)
		for _, word := range []string{"interval", `"low": [^n]`} {
			if regexp.MustCompile(word).MatchString(text) != (seeds == 6) || !strings.Contains(text, "Level of detail: whole cluster. Seeds vary the order.") {
				t.Fatalf("%d seeds, %s:\n%s", seeds, word, text)
			}
		}
	}
}

func TestAnUndecidedIntervalWithoutZeroIsExplained(t *testing.T) {
	seen := map[bool]bool{}
	for trial := range uint64(30) {
		d := drawn(trial, 10, 0, 1, 1)
		want := slices.ContainsFunc(d.Against("small", "a", "score"), func(v Verdict) bool { return v.Decision == Undecided && v.Low*v.High > 0 })
		if seen[want] = true; strings.Contains(fmt.Sprint(viewOf(d).remarks("small")), "number of candidates") != want {
			t.Errorf("trial %d: want a remark: %v", trial, want)
		}
	}
	if len(seen) != 2 {
		t.Error(seen)
	}
}

func TestIdenticalLeadersNeedNoMoreSeeds(t *testing.T) {
	d := drawn(1, 3, 20, 20, 0)
	if viewOf(d).next() == nil {
		t.Error("no advice for different leaders")
	}
	for i, r := range d.runsOf("small", "b") {
		r.Measures[0].Value = d.runsOf("small", "a")[i].Measures[0].Value
	}
	if next := viewOf(New(d.Header, d.Metrics, d.runs)).next(); next != nil {
		t.Error(next)
	}
}

func TestALeadingBaselineShowsWhereItIsWorse(t *testing.T) {
	h := Header{Schedulers: []string{"a", "b"}, Scenarios: []Scenario{{Name: "s", Exact: true}}, Seeds: []uint64{0}}
	d := New(h, []Metric{{Name: "x", Better: catalogue.Lower}, {Name: "y", Title: "cost", Better: catalogue.Lower}}, []Run{
		{Scheduler: "a", Scenario: "s", Measures: []catalogue.Measure{{Metric: "x", Value: 1}, {Metric: "y", Value: 2}}},
		{Scheduler: "b", Scenario: "s", Measures: []catalogue.Measure{{Metric: "x", Value: 2}, {Metric: "y", Value: 1}}},
	})
	if got := fmt.Sprint(viewOf(d).remarks("s")); !strings.Contains(got, "a is worse than b in: cost") {
		t.Error(got)
	}
}
