package page

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func line(name string, values ...int64) reports.Line {
	return reports.Line{Name: name, Low: values, High: values}
}

// words returns what a reader sees of some HTML.
func words(html string) string {
	markup := regexp.MustCompile(`(?s)<(script|style|title).*?</(script|style|title)>|<[^>]*>`)
	return strings.Join(strings.Fields(markup.ReplaceAllString(html, " ")), " ")
}

func requireAll(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %s", want, text)
		}
	}
}

// serving is a run of 40 s that holds, in whose third quarter no request succeeds.
func serving() *reports.Report {
	r := failing()
	r.Expectations = nil
	r.Timeline = append(r.Timeline, reports.Step{ID: "ask", Verdict: reports.Held, Started: seconds(0), Ended: seconds(0)})
	r.Traffic = []reports.Traffic{{Step: "ask", Sent: 4000, Succeeded: 3000, Failed: 1000, P50: .02, P99: .4}}
	r.Distributions = []reports.Distribution{{Step: "ask", Micros: slices.Repeat(reports.Numbers{90_000}, len(reports.Quantiles()))}}
	r.TrafficHistory = &reports.History{Width: 10, Lines: []reports.Line{
		line(reports.LineRate, 100, 100, 100, 100), line(reports.LineLost, 0, 0, 1000, 0), line(reports.LineLatency, 20, 35, 0, 20),
	}}
	r.AnswerHistory = &reports.History{Width: 10, Lines: []reports.Line{
		line(reports.LineSent, 1000, 1000, 1000, 1000), line(reports.LineSucceeded, 1000, 1000, 0, 1000),
		line(reports.LineP50, 20e3, 30e3, 0, 20e3), line(reports.LineP95, 60e3, 300e3, 0, 60e3),
		line(reports.LineP99, 120e3, 450e3, 0, 120e3),
	}}
	return r
}

func TestThroughputErrorsAndPercentilesAreOnTheFirstScreen(t *testing.T) {
	first := firstScreen(written(t, serving()))
	requireAll(t, words(first),
		"4,000 requests sent 1,000 lost, 25 % of all 75/s mean throughput",
		"20 ms p50 of the successful 90 ms p95 of the successful 400 ms p99",
		"Throughput up to 100/s succeeded sent 0/s 50/s 100/s",
		"Errors 1,000 requests failed, up to 100/s failed 0/s 100/s",
		"Latency p99 up to 450 ms p99 p95 p50 0 s 200 ms 400 ms 600 ms",
		"600 ms 0s 10s 20s 30s 40s the whole cluster", "0s 10s 20s 30s 40s fault a step begins requests in intervals of 10s")
	requireAll(t, first, `class="panel failed"><b>1,000`, `class="began" style="left:0%"`, `class="shade" style="left:25%;width:50%"`,
		`d="M0.0 0.0H500.0V100.0H750.0V0.0H1000.0"`,        // the throughput
		`d="M0.0 80.0H250.0V25.0H500.0M750.0 80.0H1000.0"`) // p99, with a gap where it has no value
}

func TestOlderReportsShowTheirMeanLatency(t *testing.T) {
	r := serving()
	r.AnswerHistory, r.Distributions = nil, nil
	text := words(firstScreen(written(t, r)))
	requireAll(t, text, "Throughput up to 100/s", "1,000 requests failed", "mean up to 35 ms")
	if strings.Contains(text, "p95") {
		t.Errorf("the page has a percentile that the report lacks: %s", text)
	}
}

func TestARunThatEndsWithinAnIntervalHasNoDropOfThroughput(t *testing.T) {
	r := serving()
	r.SimulatedSeconds, r.AnswerHistory.Lines[1] = 37, line(reports.LineSucceeded, 1000, 1000, 1000, 500)
	s, _ := newAxis(r).series(r.AnswerHistory)
	if got := fmt.Sprint(s.ratesUntilEnd(reports.LineSucceeded)); got != "[100 100 100 100]" {
		t.Errorf("the rates are %s", got)
	}
}

func TestTheBootIsNoOutage(t *testing.T) {
	r := failing()
	r.History = &reports.History{From: -2, Width: 20, Lines: []reports.Line{
		{Name: reports.LineNodes, Low: reports.Numbers{0, 3, 3}, High: reports.Numbers{3, 3, 3}},
		line(reports.LineErrors, 80, 0, 0), line(reports.LineWanted, 0, 0, 0), line(reports.LineAvailable, 0, 0, 0),
	}}
	if v := newAxis(r).view("", r.History); len(v.Charts) > 0 || fmt.Sprint(v.Constant) != "[3 nodes ready]" {
		t.Errorf("got %+v", v)
	}
}

func TestOfSeedsThatHoldTheOneThatLostMostIsShown(t *testing.T) {
	calm := serving()
	calm.Seed, calm.Traffic[0].Failed = 1, 0
	requireAll(t, words(written(t, calm, serving())),
		"Requests of ask with seed 7 4,000 requests sent 1,000 lost", "Timeline of seed 7")
}

func TestJobsOverTime(t *testing.T) {
	r := failing()
	r.Jobs = []reports.ReplayedJobs{{Trace: "week.csv", Metrics: map[string]float64{
		"jobs": 9, "jobs_never_fit": 2, "jobs_unfinished": 1, "waiting_seconds_mean": 12, "makespan_seconds": 38,
	}}}
	r.JobHistory = &reports.History{Width: 10, Lines: []reports.Line{
		line(reports.LineJobsWaiting, 4, 2, 0, 0), line(reports.LineJobsRunning, 3, 3, 2, 0), line(reports.LineJobsDone, 0, 2, 4, 6),
		line(reports.LineJobsFailed, 0, 0, 1, 1), line(reports.LineJobsLeftOut, 2, 2, 2, 2),
	}}
	requireAll(t, words(firstScreen(written(t, r))), "6 of 9 jobs done 1 job failed or unfinished 2 jobs left out", "12s mean waiting time",
		"Jobs up to 3 running, up to 4 waiting", "Jobs that have ended 6 done, 1 failed, 2 left out")
}

func TestTimeAxesHaveRoundLabels(t *testing.T) {
	for end, want := range map[float64]string{
		.4: "[0s 100ms 200ms 300ms 400ms]", 412: "[0s 1m 2m 3m 4m 5m 6m]", 6e5: "[0s 24h 48h 72h 96h 120h 144h]",
	} {
		if got := labelsOf(newAxis(&reports.Report{SimulatedSeconds: end})); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	a := &axis{Knots: []knot{{0, 0}, {70, 60}, {352.7, 63}, {357.9, 100}}}
	if a.addTicks(30); labelsOf(a) != "[0s 30s 1m 5m55s]" {
		t.Errorf("a short stretch after a cut has the labels %s", labelsOf(a))
	}
}

func labelsOf(a *axis) string {
	var labels []string
	for _, t := range a.Ticks {
		labels = append(labels, t.Text)
	}
	return fmt.Sprint(labels)
}

func TestABenchmarkHasTheTablesOfTheTerminal(t *testing.T) {
	measure := func(metric string, value float64, bound string, v reports.Verdict) reports.Measure {
		return reports.Measure{ID: metric, Metric: metric, Value: &value, Bound: bound, Verdict: v}
	}
	r := failing()
	r.Expectations, r.Measures = nil, []reports.Measure{
		measure("a: pod_latency_seconds Ready Max", 8, "at most 5s", reports.Failed),
		measure("a: pod_latency_seconds Ready P50", 6, reports.LowerIsBetter, reports.Held),
		measure("a: elapsed_seconds #2", 9.91, reports.LowerIsBetter, reports.Held),
		measure("b pods_per_second max", 42, reports.HigherIsBetter, reports.Held),
	}
	r.Phases = []reports.Phase{{
		Group: "a", Name: "Ready", Metric: "a: pod_latency_seconds Ready", Count: 20, Noun: "pod",
		P50: 6, P95: 7, P99: 7.5, Max: 8, Mean: 6.1,
	}}
	var terminal strings.Builder
	if err := wording.RunSheet(r).WriteTerminal(&terminal, sheet.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	page := written(t, r)
	for _, text := range []string{terminal.String(), page} {
		requireAll(t, words(text), "latency by phase count p50 p95 p99 max avg a: Ready 20 pods 6 s 7 s 7.5 s 8 s 6.1 s",
			"measured, without a threshold value a: elapsed_seconds #2 9.91 s b pods_per_second max 42 pods/s")
	}
	requireAll(t, page, `<td class="n failed">8 s</td>`)
	first := words(firstScreen(page))
	requireAll(t, first, "a: latency of 20 pods by phase", "0 s 2 s 4 s 6 s 8 s", "missed threshold: Ready Max at most 5s")
	if strings.Contains(first, "held") {
		t.Errorf("a figure without a threshold is said to have held: %s", first)
	}
}
