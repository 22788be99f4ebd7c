package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// runs are those of a scenario with n seeds, changed by edit.
func runs(n int, edit func(r *reports.Report)) (all []*reports.Report) {
	for seed := range uint64(n) {
		converged, met := 20+.1*float64(seed), 5.0
		r := &reports.Report{
			Version: reports.Version, Scenario: reports.Scenario{Name: "shop", Hash: "1"}, Seed: seed + 1, Mode: "benchmark", SimulatedSeconds: 100, Digest: "a",
			Timeline:     []reports.Step{{ID: "rollout", Verdict: reports.Held, Convergence: &converged}},
			Expectations: []reports.Expectation{{ID: "it is up", Kind: "eventually", Verdict: reports.Held, At: &met}},
			Latencies:    []reports.Latency{{Name: "scheduling", Count: 10, P50: 5 + float64(seed%3), P99: 10 + float64(seed%3)}},
			Requests:     []reports.Requests{{Client: "kubelet/v1.36.1", Count: 1000}, {Client: "kubectl/v1.36.1", Count: 5}},
			StepTotals: &reports.StepTotals{Steps: []string{"boot", "rollout"}, Totals: []reports.Total{
				{Name: "scheduling", Count: reports.Numbers{4, 6}, Nanos: reports.Numbers{20e6, 36e6}},
				{Name: "API requests of kubelet", Count: reports.Numbers{200, 800}, Nanos: reports.Numbers{0, 0}},
			}},
			Host: reports.Host{Seconds: 1 + .01*float64(seed)},
		}
		if edit != nil {
			edit(r)
		}
		all = append(all, r)
	}
	return all
}

func slower(factor float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Latencies[0].P50 *= factor
		r.Latencies[0].P99 *= factor
		r.StepTotals.Totals[0].Nanos[1] = int64(36e6 * factor)
	}
}

// with changes only some seeds.
func with(edit func(r *reports.Report), seeds ...uint64) func(r *reports.Report) {
	return func(r *reports.Report) {
		if slices.Contains(seeds, r.Seed) {
			edit(r)
		}
	}
}

func TestRegressions(t *testing.T) {
	const moreSeeds = "; for a verdict, run the new version with --seeds 1-8"
	for _, x := range []struct {
		name   string
		before []*reports.Report
		after  []*reports.Report
		want   []string
	}{
		{"the same", runs(8, nil), runs(8, nil), nil},
		{"another digest", runs(8, nil), runs(8, func(r *reports.Report) { r.Digest = "b" }), nil},
		{"a latency, since a step", runs(8, nil), runs(8, slower(1.5)), []string{
			"shop: scheduling p50 is 50 % worse than in the baseline: 9 ms, was 6 ms (8 seeds), since step “rollout”",
			"shop: scheduling p99 is 50 % worse than in the baseline: 16.5 ms, was 11 ms (8 seeds), " +
				"since step “rollout”",
		}},
		{"a latency within the threshold", runs(8, nil), runs(8, slower(1.09)), nil},
		{"a latency that is better", runs(8, slower(3)), runs(8, nil), nil},
		{"a latency that differs by chance", runs(20, slower(1)), runs(20, func(r *reports.Report) {
			slower([]float64{.5, 1.25, .8, 1.2}[r.Seed%4])(r)
		}), nil},
		{"a latency with some seeds", runs(8, nil), runs(8, with(slower(5), 2, 4, 6)), []string{
			"shop: scheduling p50 is 400 % worse than in the baseline: 30 ms, was 6 ms (with 3 of 8 seeds: 2 4 6), since step “rollout”",
			"shop: scheduling p99 is 400 % worse than in the baseline: 55 ms, was 11 ms (with 3 of 8 seeds: 2 4 6), since step “rollout”",
		}},
		{"a latency with some seeds, and chance with the others", runs(20, nil), runs(20, func(r *reports.Report) {
			slower([]float64{1, .9, 5, 1.1}[r.Seed%4])(r)
		}), []string{
			"shop: scheduling p50 is 400 % worse than in the baseline: 30 ms, was 6 ms (with 5 of 20 seeds: 2 6 10 14 18), " +
				"since step “rollout”",
			"shop: scheduling p99 is 400 % worse than in the baseline: 55 ms, was 11 ms " +
				"(with 5 of 20 seeds: 2 6 10 14 18), since step “rollout”",
		}},
		{"one seed, and chance with the others", runs(20, nil), runs(20, func(r *reports.Report) {
			slower(1.01)(r)
			with(slower(5), 3)(r)
		}), nil},
		{"milliseconds with one seed", runs(1, nil), runs(1, slower(5)), []string{
			"shop: scheduling p50 is 400 % worse than in the baseline: 25 ms, was 5 ms (1 seed), since step “rollout”, " +
				"and so is 1 other metric" + moreSeeds,
		}},
		{"seconds with one seed", runs(1, nil), runs(1, slower(500)), []string{
			"shop: scheduling p50 is 500 times what it was in the baseline: 2.5 s, was 5 ms (1 seed), since step “rollout”, " +
				"and so is 1 other metric" + moreSeeds,
		}},
		{"milliseconds with one seed in the baseline", runs(1, nil), runs(8, slower(5)), []string{
			"shop: scheduling p50 is 500 % worse than in the baseline: 30 ms, was 5 ms (8 seeds), " +
				"since step “rollout”",
			"shop: scheduling p99 is 450 % worse than in the baseline: 55 ms, was 10 ms (8 seeds), " +
				"since step “rollout”",
		}},
		{"a client", runs(8, nil), runs(8, func(r *reports.Report) {
			r.Requests[0].Count, r.Requests[0].Client = 1300, "kubelet/v1.36.2"
			r.StepTotals.Totals[1].Count = reports.Numbers{500, 800}
		}), []string{
			"shop: API requests of kubelet is 30 % worse than in the baseline: 1300 requests, was 1000 requests (8 seeds), " +
				"since step “boot”",
		}},
		{"a client in a longer run", runs(8, nil), runs(8, func(r *reports.Report) {
			r.Requests[0].Count, r.SimulatedSeconds = 1300, 130
		}), nil},
		{"a client with few requests", runs(8, nil), runs(8, func(r *reports.Report) { r.Requests[1].Count = 10 }), nil},
		{"a roll-out that never ends", runs(8, nil), runs(8, func(r *reports.Report) { r.Timeline[0].Convergence = nil }), []string{
			`shop: convergence after “rollout” is worse than in the baseline: never, was 20.4 s (8 seeds), since step “rollout”`,
		}},
		{"what takes longer since its step", runs(8, expected(40, 83)), runs(8, expected(40, 133)), []string{
			"shop: “it is up” took 116 % longer than in the baseline: 93 s, was 43 s (8 seeds)",
		}},
		{"what takes longer since the steps began", runs(8, expected(0, 10)), runs(8, expected(0, 20)), []string{
			"shop: “it is up” took 100 % longer than in the baseline: 20 s, was 10 s (8 seeds)",
		}},
		{"what takes as long since a later step", runs(8, expected(40, 83)), runs(8, expected(90, 133)), nil},
		{"a later time is not worse by itself", runs(8, nil), runs(8, func(r *reports.Report) { *r.Expectations[0].At = 50 }), nil},
		{"a part of a shorter start", runs(8, pods(10, 4)), runs(8, pods(8, 6)), nil},
		{"a part of a start that takes as long", runs(8, pods(10, 4)), runs(8, pods(10, 6)), []string{
			"shop: time from binding to a running pod p50 is 50 % worse than in the baseline: 6 s, was 4 s (8 seeds)",
			"shop: time from binding to a running pod p99 is 50 % worse than in the baseline: 6 s, was 4 s (8 seeds)",
		}},
		{"a throughput", runs(8, bounded("at least 10", 50)), runs(8, bounded("at least 10", 30)), []string{
			"shop: throughput is 40 % worse than in the baseline: 30, was 50 (8 seeds)",
		}},
		{"a success rate", runs(8, bounded("at least 0.9", .999)), runs(8, bounded("at least 0.9", .91)), []string{
			"shop: throughput is worse than in the baseline: 0.91, was 0.999 (8 seeds)",
		}},
		{"a success rate that was 1 with one seed", runs(1, bounded("at least 0.9", 1)), runs(8, bounded("at least 0.9", .95)), []string{
			"shop: throughput is worse than in the baseline: 0.95, was 1 (8 seeds)",
		}},
		{"a success rate with some seeds", runs(8, bounded("at least 0.9", .999)), runs(8, func(r *reports.Report) {
			bounded("at least 0.9", .999)(r)
			with(bounded("at least 0.9", .91), 1, 2, 3)(r)
		}), []string{"shop: throughput is worse than in the baseline: 0.91, was 0.999 (with 3 of 8 seeds: 1 2 3)"}},
		{"a better success rate", runs(8, bounded("at least 0.9", .91)), runs(8, bounded("at least 0.9", .999)), nil},
		{"a success rate with hardly more errors", runs(8, bounded("at least 0.9", .9)), runs(8, bounded("at least 0.9", .895)), nil},
		{"an objective in milliseconds with one seed", runs(1, objective(.01)), runs(1, objective(.5)), []string{
			"shop: latency of the slowest kind of API call p99 is 50 times what it was in the baseline: 500 ms, was 10 ms (1 seed)" +
				moreSeeds,
		}},
		{"an objective", runs(8, objective(.01)), runs(8, objective(.5)), []string{
			"shop: latency of the slowest kind of API call p99 is 50 times what it was in the baseline: 500 ms, was 10 ms (8 seeds)",
		}},
		{"more throughput", runs(8, bounded("at least 10", 50)), runs(8, bounded("at least 10", 70)), nil},
		{"an older baseline", runs(8, func(r *reports.Report) { r.StepTotals = nil }), runs(8, slower(1.5)), []string{
			"shop: scheduling p50 is 50 % worse than in the baseline: 9 ms, was 6 ms (8 seeds)",
			"shop: scheduling p99 is 50 % worse than in the baseline: 16.5 ms, was 11 ms (8 seeds)",
		}},
		{"a failure", runs(3, nil), runs(3, func(r *reports.Report) {
			if r.Seed > 1 {
				r.Expectations[0].Verdict, r.Expectations[0].Message = reports.Failed, "still false"
			}
		}), []string{"shop failed with seeds 2 3, but held in the baseline: it is up: still false"}},
		{"other seeds", runs(1, nil), runs(2, nil)[1:], []string{
			"nothing was compared: no run that held has a counterpart of the same scenario and seed that held", "shop was not compared: the baseline lacks seed 2",
		}},
		{"another scenario", runs(1, nil), runs(1, func(r *reports.Report) { r.Scenario.Name = "other" }), []string{
			"nothing was compared: no run that held has a counterpart of the same scenario and seed that held",
		}},
		{"another mode", runs(1, nil), append(runs(1, func(r *reports.Report) { r.Mode = "hunt" }), runs(2, nil)[1:]...), []string{
			"nothing was compared: no run that held has a counterpart of the same scenario and seed that held",
			"shop cannot be compared with seed 1: the mode is hunt, and was benchmark",
		}},
	} {
		got := Compare(x.before, x.after, DefaultThreshold).Regressions()
		if strings.Join(got, "\n") != strings.Join(x.want, "\n") {
			t.Errorf("%s: got\n%s\nwant\n%s", x.name, strings.Join(got, "\n"), strings.Join(x.want, "\n"))
		}
	}
}

// pods start within so many seconds, of which the second number is a part.
func pods(start, part float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Latencies = []reports.Latency{{Name: "pod_startup", P50: 1000 * start, P99: 1000 * start},
			{Name: "schedule_to_watch", P50: 1000 * part, P99: 1000 * part}}
	}
}

// expected is met at a time, and counts since another.
func expected(since, at float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Expectations[0].At = &at
		r.Trials = []reports.Trial{{ID: r.Expectations[0].ID, Spans: []reports.Span{{From: since, To: at}, {From: at, To: 200, Met: true}}}}
	}
}

func objective(seconds float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Measures = []reports.Measure{{ID: "o", Metric: "api-call-latency p99", Value: &seconds, Bound: "at most 1s", Verdict: reports.Held}}
	}
}

func bounded(bound string, value float64) func(r *reports.Report) {
	return func(r *reports.Report) {
		r.Measures = []reports.Measure{{ID: "m", Metric: "throughput", Value: &value, Bound: bound, Verdict: reports.Held}}
	}
}

func TestThreshold(t *testing.T) {
	if Compare(runs(8, nil), runs(8, slower(1.5)), .6).Regressed() {
		t.Error("50 % are more than 60 %")
	}
}

// What is only on one side is named, though the rest is compared.
func TestWhatWasNotCompared(t *testing.T) {
	other := runs(1, func(r *reports.Report) { r.Scenario.Name = "old" })
	fresh := runs(1, func(r *reports.Report) { r.Scenario.Name = "new" })
	failed := runs(3, func(r *reports.Report) { r.Partial = "stopped" })[2]
	r := Compare(append(runs(2, nil), failed, other[0]), append(runs(5, nil)[1:], fresh[0]), DefaultThreshold)
	var text strings.Builder
	if err := r.Sheet().WriteTerminal(&text, sheet.Screen{Width: 200, Verbose: true}); err != nil {
		t.Fatal(err)
	}
	want := `held  baseline: all simulated metrics of 1 run are equal

warning: shop: only the baseline has seed 1
warning: shop: the baseline lacks seeds 4 5
warning: shop: failed in the baseline, and not compared: seed 3
warning: new: not in the baseline, and not compared
warning: old: only in the baseline, and not compared
note: host time: 1 run, too few to compare it
`
	if text.String() != want {
		t.Errorf("got\n%s\nwant\n%s", text.String(), want)
	}
}

func TestMarkdownBeginsWithTheRegressions(t *testing.T) {
	var before, after []*reports.Report
	for _, name := range strings.Fields("a b c d e f g h i j k") {
		rename := func(r *reports.Report) { r.Scenario.Name = name }
		before, after = append(before, runs(8, rename)...), append(after, runs(8, func(r *reports.Report) { rename(r); slower(2)(r) })...)
	}
	var text strings.Builder
	if err := Compare(before, after, DefaultThreshold).Sheet().WriteMarkdown(&text); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	const heading = "## failed: baseline: for a, scheduling p50 rose from 6 ms to 12 ms (100 % more)"
	if lines[0] != heading || lines[2] != "- this is the worst of 22 regressions" ||
		!strings.HasPrefix(lines[4], "### 1. a: the result is worse than in the baseline (8 seeds)") {
		t.Errorf("the summary has %d lines:\n%s", len(lines), text.String())
	}
}

func TestHostTime(t *testing.T) {
	r := Compare(runs(10, nil), runs(10, func(r *reports.Report) { r.Host.Seconds *= 2 }), DefaultThreshold)
	if want := "host time: 100 % more (10 runs, from 100 % to 100 %)"; !strings.HasPrefix(r.Host, want) || r.Regressed() {
		t.Errorf("got %q, want %q, and no regression", r.Host, want)
	}
}

// Two scenarios of the same name are told apart by their files.
func TestEqualNames(t *testing.T) {
	in := func(file string, edit func(*reports.Report)) []*reports.Report {
		return runs(8, func(r *reports.Report) {
			r.Scenario.File = file
			if edit != nil {
				edit(r)
			}
		})
	}
	got := Compare(append(in("a.yaml", nil), in("b.yaml", slower(3))...), append(in("a.yaml", slower(3)), in("b.yaml", slower(3))...), DefaultThreshold).Regressions()
	if len(got) != 2 || !strings.HasPrefix(got[0], "shop (a.yaml): scheduling p50") ||
		!strings.HasPrefix(got[1], "shop (a.yaml): scheduling p99") {
		t.Errorf("got %q", got)
	}
}

// Scenarios that share a name are found again if their folder is written differently. If they aren't found, that is no success.
func TestEqualNamesInOtherFolders(t *testing.T) {
	in := func(edit func(*reports.Report), files ...string) (all []*reports.Report) {
		for _, file := range files {
			all = append(all, runs(8, func(r *reports.Report) {
				r.Scenario.File = file
				if edit != nil && strings.HasSuffix(file, "b.yaml") {
					edit(r)
				}
			})...)
		}
		return all
	}
	for _, x := range []struct {
		name          string
		before, after []string
		want          string // how each regression begins
	}{
		{"absolute", []string{"x/a.yaml", "x/b.yaml"}, []string{"/src/x/a.yaml", "/src/x/b.yaml"}, "shop (/src/x/b.yaml): scheduling"},
		{"relative", []string{"/src/x/a.yaml", "/src/x/b.yaml"}, []string{"./a.yaml", "./b.yaml"}, "shop (b.yaml): scheduling"},
		{"relative to a sibling", []string{"x/a.yaml", "x/b.yaml"}, []string{"../x/a.yaml", "../x/b.yaml"}, "shop (../x/b.yaml): scheduling"},
		{"only one again", []string{"x/a.yaml", "x/b.yaml"}, []string{"/src/x/b.yaml"}, "shop (/src/x/b.yaml): scheduling"},
		{"another file", []string{"a.yaml", "b.yaml"}, []string{"a.yaml", "c.yaml"}, "shop (c.yaml) was not compared: the baseline has the name from another file, as shop (b.yaml)"},
		{"two that may be meant", []string{"a.yaml", "x/b.yaml", "y/b.yaml"}, []string{"a.yaml", "b.yaml"}, "shop (b.yaml) was not compared"},
		{"a new one", []string{"a.yaml"}, []string{"a.yaml", "c.yaml"}, ""},
		{"one file in two spellings", []string{"a.yaml"}, []string{"a.yaml", "./a.yaml"}, ""},
	} {
		result := Compare(in(nil, x.before...), in(slower(3), x.after...), DefaultThreshold)
		got := result.Regressions()
		isOther := func(text string) bool { return !strings.HasPrefix(text, x.want) }
		if (x.want == "") != (len(got) == 0) || slices.ContainsFunc(got, isOther) {
			t.Errorf("%s: got %q, want %q", x.name, got, x.want)
		}
	}
}

// A metric that is gone is no metric that is equal. Only what an edit removes from the scenario may be gone.
func TestLostMetrics(t *testing.T) {
	before := runs(8, func(r *reports.Report) {
		bounded("at least 10", 50)(r)
		r.Latencies = append(r.Latencies, reports.Latency{Name: "attempts", Labels: "result=unschedulable", P50: 1})
	})
	for _, x := range []struct {
		name      string
		edited    bool
		lose      func(r *reports.Report)
		regressed bool
		want      string
	}{
		{"a latency", false, func(r *reports.Report) { r.Latencies = nil }, true, "shop no longer has what the baseline measured: scheduling p50, scheduling p99"},
		{"a latency, though the scenario has changed", true, func(r *reports.Report) { r.Latencies = nil }, true, "no longer has what the baseline measured: scheduling p50"},
		{"a measure of a scenario that has changed", true, func(r *reports.Report) { r.Measures = nil }, true, "no longer in the scenario, and not compared: throughput"},
		{
			"a step of a scenario that has changed", true, func(r *reports.Report) { r.Timeline = nil }, true,
			`not compared: convergence after “rollout”`,
		},
		{"with one seed only", false, with(func(r *reports.Report) { r.Latencies = nil }, 3), false, "nothing is worse in 8 runs; 10 figures changed"},
		{"failed attempts", false, func(r *reports.Report) { r.Latencies = r.Latencies[:1] }, false, "nothing is worse in 8 runs; 5 figures changed"},
	} {
		after := runs(8, func(r *reports.Report) {
			bounded("at least 10", 50)(r)
			if x.edited {
				r.Scenario.Hash = "2"
			}
			x.lose(r)
		})
		result := Compare(before, after, DefaultThreshold)
		if text := strings.Join(result.Lines(), "\n"); result.Regressed() != x.regressed || !strings.Contains(text, x.want) {
			t.Errorf("%s: regressed is %t:\n%s", x.name, result.Regressed(), text)
		}
	}
}

// A seed counts once, however many runs of it a file has. One that failed is not hidden by another.
func TestSeedsCountOnce(t *testing.T) {
	twice := func(edit func(r *reports.Report)) []*reports.Report { return append(runs(4, nil), runs(4, edit)...) }
	result := Compare(twice(nil), twice(nil), DefaultThreshold)
	text := strings.Join(result.Lines(), "\n")
	if result.Regressed() || !strings.Contains(text, "of 4 runs are equal") || !strings.Contains(text, "counted once, though there are several runs of seeds 1 2 3 4") {
		t.Errorf("got\n%s", text)
	}
	failed := Compare(runs(4, nil), twice(with(func(r *reports.Report) { r.Expectations[0].Verdict = reports.Failed }, 2)), DefaultThreshold).Regressions()
	if len(failed) != 1 || !strings.HasPrefix(failed[0], "shop failed with seed 2, but held in the baseline") {
		t.Errorf("got %q", failed)
	}
}

// What is worse with too few seeds to tell is not kept secret.
func TestDoubtsAreMentioned(t *testing.T) {
	spread := func(r *reports.Report) { *r.Timeline[0].Convergence = 20 * float64(r.Seed) }
	for _, x := range []struct {
		name          string
		before, after func(r *reports.Report)
		want          string
	}{
		{"one seed", nil, func(r *reports.Report) { slower(1.01)(r); with(slower(500), 3)(r) },
			"far worse with few seeds, which may be chance: " +
				"scheduling p50 is 505 times what it was in the baseline: 3.54 s, was 7 ms (with 1 of 8 seeds: 3)"},
		{"all seeds but one", spread, func(r *reports.Report) {
			spread(r)
			with(func(r *reports.Report) { *r.Timeline[0].Convergence += 60 }, 1, 2, 3, 4, 5, 6, 7)(r)
		}, `worse with most seeds, which may be chance: ` +
			`convergence after “rollout” is 67 % worse than in the baseline: 150 s, was 90 s (8 seeds`},
	} {
		result := Compare(runs(8, x.before), runs(8, x.after), DefaultThreshold)
		if text := strings.Join(result.Lines(), "\n"); result.Regressed() || !strings.Contains(text, x.want) {
			t.Errorf("%s: regressed is %t; got\n%s", x.name, result.Regressed(), text)
		}
	}
}

// That nothing was compared is no regression, though it fails the comparison.
func TestNothingCompared(t *testing.T) {
	other := Compare(runs(1, nil), runs(1, func(r *reports.Report) { r.Scenario.Name = "other" }), DefaultThreshold)
	if got := other.Lines()[0]; got != "Baseline: nothing could be compared" || !other.Regressed() {
		t.Errorf("%q, failed: %t", got, other.Regressed())
	}
	broke := Compare(runs(1, nil), runs(1, func(r *reports.Report) { r.Expectations[0].Verdict = reports.Failed }), DefaultThreshold)
	if got := broke.Lines()[0]; got != "Baseline: 1 regression" {
		t.Errorf("a run that failed: %q", got)
	}
}

func TestSameInputsRequireEqualMetrics(t *testing.T) {
	for _, x := range []struct {
		before, after string
		factor        float64
		fails         bool
	}{{"a", "a", 1, false}, {"a", "a", 1.01, true}, {"a", "a", .5, true}, {"a", "b", 1.01, false}, {"", "", 1.01, false}} {
		before := runs(8, func(r *reports.Report) { r.Scenario.Inputs = x.before })
		after := runs(8, func(r *reports.Report) { r.Scenario.Inputs = x.after; slower(x.factor)(r) })
		got := Compare(before, after, DefaultThreshold).Regressions()
		if (len(got) > 0) != x.fails || x.fails && !strings.Contains(got[0], "must be equal, but 2 changed, such as scheduling") {
			t.Errorf("%+v: got %q", x, got)
		}
	}
}

func TestLateExpectationsNameTheirStep(t *testing.T) {
	after := runs(8, func(r *reports.Report) { expected(40, 133)(r); r.Timeline[0].Ended = new(40.0) })
	got := Compare(runs(8, expected(40, 83)), after, DefaultThreshold).Regressions()
	if len(got) != 1 || !strings.HasSuffix(got[0], "since step “rollout”") {
		t.Errorf("got %q", got)
	}
}
