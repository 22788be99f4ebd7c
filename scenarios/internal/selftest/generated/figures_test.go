package generated_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/hunttest"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// recorded is a run with both calculations.
type recorded struct {
	scenario *scenarios.Scenario
	report   *reports.Report
	*history
}

func decode(t rapid.TB, text string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("figures.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return all[0]
}

func record(t rapid.TB, s *scenarios.Scenario, seed uint64) recorded {
	t.Helper()
	e, err := scenarios.Start(s, scenarios.Options{Seed: seed})
	if err != nil {
		t.Fatalf("%v", err)
	}
	defer e.Close()
	h := follow(e.Cluster())
	report, err := e.Finish(context.Background())
	if err != nil {
		t.Fatalf("%v", err)
	}
	for _, step := range report.Timeline {
		if step.Verdict != reports.Held {
			t.Fatalf("step %s has not held: %s", step.ID, step.Error)
		}
	}
	h.finish(s, report)
	return recorded{s, report, h}
}

func tolerance(m *format.Measure) float64 {
	if m.Metric == "unavailability_seconds" {
		return 1e-4 // Each change of each workload is rounded to microseconds.
	}
	if m.Metric == "pending_seconds_mean" {
		return 1.1e-9 // It is rounded to nanoseconds.
	}
	return 1e-10
}

func (f figure) equals(other figure, m *format.Measure) bool {
	return f.Exists == other.Exists && f.AtLeast == other.AtLeast && math.Abs(f.Seconds-other.Seconds) <= tolerance(m)
}

// figure returns the value of the second calculation. That has no convergence, for which other commands must agree with the run.
func (r recorded) figure(m *format.Measure) figure {
	if !strings.Contains(m.Metric, "convergence") {
		return r.history.figure(m)
	}
	if i := slices.IndexFunc(r.report.Measures, func(row reports.Measure) bool { return row.ID == m.ID }); i >= 0 {
		f := figureOf(r.report.Measures[i].Value, nil)
		f.AtLeast = r.report.Measures[i].AtLeast
		return f
	}
	s := r.report.Timeline[slices.IndexFunc(r.report.Timeline, func(s reports.Step) bool { return s.ID == m.Fault })]
	if m.Metric == "convergence_seconds" {
		return figureOf(s.Convergence, s.ConvergenceAtLeast)
	}
	return figureOf(s.Repair, s.RepairAtLeast)
}

// expect compares a figure with that of the second calculation.
func (r recorded) expect(t rapid.TB, what string, got figure, m *format.Measure) {
	t.Helper()
	if want := r.figure(m); !got.equals(want, m) {
		t.Errorf("%s is %+v, but the writes give %+v", what, got, want)
	}
}

func figureOf(exact, atLeast *float64) figure {
	switch {
	case exact != nil:
		return figure{true, false, *exact}
	case atLeast != nil:
		return figure{true, true, *atLeast}
	}
	return figure{}
}

func countUnfinished(waits []wait) (n int64) {
	for _, w := range waits {
		if w.unfinished {
			n++
		}
	}
	return n
}

func checkReport(t rapid.TB, r recorded) {
	t.Helper()
	checkEveryEpisodeHasAStep(t, r)
	for _, name := range []string{"create_to_schedule", "pod_startup"} {
		waits := r.waits(&format.Measure{Metric: name})
		var got reports.Latency
		for _, l := range r.report.Latencies {
			if l.Name == name {
				got = l
			}
		}
		ms := func(percent float64) float64 { return percentile(waits, percent).Seconds * 1000 }
		want := reports.Latency{Name: got.Name, Count: int64(len(waits)), Unfinished: countUnfinished(waits),
			Mean: mean(waits).Seconds * 1000, P50: ms(50), P90: ms(90), P99: ms(99), Max: ms(100)}
		off := max(math.Abs(got.Mean-want.Mean), math.Abs(got.P50-want.P50), math.Abs(got.P90-want.P90), math.Abs(got.P99-want.P99),
			math.Abs(got.Max-want.Max))
		if got.Count != want.Count || got.Unfinished != want.Unfinished || off > 1.1e-6 {
			t.Errorf("%s is %+v, but the writes give %+v", name, got, want)
		}
	}
	for i := range r.scenario.Spec.Measure {
		m, row := &r.scenario.Spec.Measure[i], r.report.Measures[i]
		got := figureOf(row.Value, nil)
		got.AtLeast = row.AtLeast
		r.expect(t, row.Metric, got, m)
		isLatency := !strings.Contains(m.Metric, "convergence") && m.Metric != "unavailability_seconds"
		if want := countUnfinished(r.waits(m)); isLatency && row.Unfinished != want {
			t.Errorf("%s has %d pods that never got there, but the writes give %d", row.Metric, row.Unfinished, want)
		}
	}
}

// checkCommands repeats a run in a sweep, a comparison and a hunt.
func checkCommands(t rapid.TB, r recorded, text string) {
	t.Helper()
	checkSweep(t, r, text)
	checkComparison(t, r, text)
	checkHunt(t, r, text)
}

// measuresByName returns the scenario's measures by the names that they have in results.
func (r recorded) measuresByName() map[string]*format.Measure {
	all := map[string]*format.Measure{}
	for i, row := range r.report.Measures {
		all[row.Metric] = &r.scenario.Spec.Measure[i]
	}
	return all
}

// usualFigure is the figure of a measure. If isAlwaysShown, it is 0 in a run without pods or workloads, where a measure has no value.
func (r recorded) usualFigure(m *format.Measure, isAlwaysShown bool) figure {
	f := r.figure(m)
	f.Exists = f.Exists || isAlwaysShown
	return f
}

// checkSweep does what run --vary does. The scenario has three nodes, so r is the run with the first value.
func checkSweep(t rapid.TB, r recorded, text string) {
	t.Helper()
	plan, err := sweep.Parse("nodes=3,4")
	larger := decode(t, text)
	if err = errors.Join(err, compose.Set(larger, "nodes=4")); err != nil {
		t.Fatalf("%v", err)
	}
	runs := []recorded{r, record(t, larger, r.report.Seed)}
	d := sweep.New(plan, []uint64{r.report.Seed}, [][]*reports.Report{{runs[0].report}, {runs[1].report}}, nil)
	all := r.measuresByName()
	for _, metric := range []string{"create_to_schedule", "pod_startup"} {
		all[metric+" p50"] = &format.Measure{Metric: metric, Percentile: 50}
		all[metric+" p99"] = &format.Measure{Metric: metric, Percentile: 99}
	}
	for _, s := range r.report.Timeline {
		for _, metric := range []string{"convergence_seconds", "repair_convergence_seconds"} {
			all[fmt.Sprintf("%s{fault=%q}", metric, s.ID)] = &format.Measure{Metric: metric, Fault: s.ID}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		at := slices.IndexFunc(d.Curves, func(c *baseline.Curve) bool { return c.Name == name })
		for i, run := range runs {
			var got figure
			if at >= 0 && d.Curves[at].Points[i] != nil {
				point := d.Curves[at].Points[i]
				got = figure{true, point.AtLeast, float64(point.Median)}
			}
			want := run.usualFigure(all[name], name == "unavailability_seconds")
			if !got.equals(want, all[name]) {
				t.Errorf("in a sweep, with %d nodes, %s is %+v, but the writes give %+v", 3+i, name, got, want)
			}
		}
	}
}

// checkComparison looks at the row of the default scheduler, whose run is a repetition of r.
func checkComparison(t rapid.TB, r recorded, text string) {
	t.Helper()
	subject, err := compare.NewClusters(compare.Options{
		Scenarios: []string{"figures.yaml"}, Schedulers: []string{"default"}, Seeds: []uint64{r.report.Seed},
		Load: func(name string) ([]*scenarios.Scenario, error) { return scenarios.Decode(name, []byte(text)) },
	})
	if err != nil {
		t.Fatalf("%v", err)
	}
	d, err := compare.All(context.Background(), subject)
	if err != nil {
		t.Fatalf("%v", err)
	}
	row := d.Runs()[0]
	all := r.measuresByName()
	all["pending_seconds_p99"] = &format.Measure{Metric: "pending_seconds_p99"}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		var got figure
		if i := slices.IndexFunc(row.Measures, func(m catalogue.Measure) bool { return m.Metric == name }); i >= 0 {
			got = figure{true, row.Measures[i].AtLeast, row.Measures[i].Value}
		}
		// A row lacks a convergence that is not complete.
		isAlwaysShown := slices.Contains([]string{"unavailability_seconds", "pending_seconds_mean", "pending_seconds_p99"}, name)
		want := r.usualFigure(all[name], isAlwaysShown)
		if want.AtLeast && strings.Contains(name, "convergence") {
			want = figure{}
		}
		if !got.equals(want, all[name]) {
			t.Errorf("in a comparison, %s is %+v, but the writes give %+v", name, got, want)
		}
	}
	waits := r.waits(&format.Measure{Metric: "create_to_schedule"})
	if got := row.Latency; got != nil && (got.Pods != int64(len(waits)) || got.Unfinished != countUnfinished(waits)) {
		t.Errorf("a comparison has %d pods and %d without a node, but the writes give %+v", got.Pods, got.Unfinished, waits)
	}
}

// bound gives each measure of a scenario the narrowest bounds that the second calculation allows. It drops those without a value,
// and convergences that may be uncertain.
func (r recorded) bound(s *scenarios.Scenario) {
	all := s.Spec.Measure
	s.Spec.Measure = nil
	for _, m := range all {
		want := r.figure(&m)
		if !want.Exists || slices.ContainsFunc(r.report.Timeline, isUncertain) && strings.Contains(m.Metric, "convergence") {
			continue
		}
		m.Min = format.Bound{Set: true, Value: max(want.Seconds-tolerance(&m), 0)}
		if !want.AtLeast {
			m.Max = format.Bound{Set: true, Value: want.Seconds + tolerance(&m)}
		}
		s.Spec.Measure = append(s.Spec.Measure, m)
	}
}

// huntTest keeps the failure of a hunt.
type huntTest struct{ failure string }

func (*huntTest) Helper()                             {}
func (*huntTest) Logf(string, ...any)                 {}
func (h *huntTest) Fatalf(format string, args ...any) { h.failure += fmt.Sprintf(format, args...) }

// checkHunt uses bounds, because hunttest shows no figures. A hunt first repeats r, and names the first measure that fails there. That must
// be the last one, which cannot hold.
func checkHunt(t rapid.TB, r recorded, text string) {
	t.Helper()
	s := decode(t, text)
	s.Spec.Seeds = format.Seeds{r.report.Seed}
	r.bound(s)
	impossible := format.Measure{Metric: "schedule_to_watch", Percentile: 1, Min: format.Bound{Set: true, Value: 1e9}}
	s.Spec.Measure = append(s.Spec.Measure, impossible)
	var h huntTest
	hunttest.CheckWith(&h, decode(t, string(format.Encode(s))), hunt.Options{Seeds: s.Spec.Seeds, NoExperiments: true})
	if first, _, _ := strings.Cut(h.failure, "\n"); !strings.Contains(first, "schedule_to_watch") {
		t.Errorf("with the figures of the writes as bounds, hunttest says: %s", first)
	}
}

func TestFiguresFollowFromTheWrites(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := drawStory(t).String()
		t.Logf("%s", text)
		r := record(t, decode(t, text), rapid.Uint64Range(1, 8).Draw(t, "seed"))
		checkReport(t, r)
		checkCommands(t, r, text)
	})
}

// TestFiguresOfRareStories has disagreements between the calculations that about one random scenario in hundreds shows.
func TestFiguresOfRareStories(t *testing.T) {
	web := workload{kind: "Deployment", name: "web", image: "web", cpu: "3", replicas: 3}
	job := workload{kind: "Job", name: "job", image: "work", cpu: "1", replicas: 1}
	set := workload{kind: "StatefulSet", name: "set", image: "slow", cpu: "500m", replicas: 2}
	for name, s := range map[string]*story{
		"a scope has no time": new(story).then(0, web.apply()).then(0, "kubectl: annotate namespace default a=b").
			measure("unavailability_seconds, from: s0, until: s1", "unavailability_seconds, until: s0"),
		"a machine crashes before its stopped pod is removed": new(story).then(0, web.apply()).
			then(time.Minute, "kubectl: delete --wait=false deployment web").then(1050*time.Millisecond, crash("node-0", 10*time.Minute)),
		"a Job's status lacks its pods": new(story).then(0, job.apply()).then(0, freeze("controller-manager", 2*time.Minute)),
		"a controller creates pods for a workload whose lifetime is over": new(story).then(0, freeze("controller-manager", 2*time.Minute)).
			then(time.Second, set.arrive(3, 3*time.Second)),
	} {
		t.Run(name, func(t *testing.T) { checkReport(t, record(t, decode(t, s.measure(usualMeasures...).String()), 1)) })
	}
}

// TestFiguresAtTheEdges has the cases that a few random scenarios may lack. Each must show the figure that it is there for.
func TestFiguresAtTheEdges(t *testing.T) {
	web := workload{kind: "Deployment", name: "web", image: "web", cpu: "3", replicas: 3}
	small := workload{kind: "Deployment", name: "web", image: "web", cpu: "1", replicas: 3}
	huge := workload{kind: "Deployment", name: "huge", image: "web", cpu: "8", replicas: 8}
	job := workload{kind: "Job", name: "job", image: "work", cpu: "1", replicas: 4}
	for _, c := range []struct {
		name  string
		story *story
		// The first measure is from least to most seconds.
		least, most float64
		atLeast     bool
		unfinished  int64
	}{
		{"waiting pods are deleted", new(story).then(0, web.apply()).then(0, huge.apply()).
			then(5*time.Minute, "kubectl: delete deployment huge").measure("create_to_schedule, percentile: 50"), 299, 301, false, 8},
		{"pods wait to the end", new(story).then(0, web.apply()).then(time.Minute, huge.apply()).
			measure("pod_startup, percentile: 99, from: s0+30s", "pod_startup, percentile: 25"), 599, 700, true, 8},
		{"a repair follows the recovery", new(story).then(0, small.apply()).then(time.Minute, crash("node-0", 10*time.Minute)).
			then(0, "kubectl: annotate namespace default a=b").
			measure("convergence_seconds, fault: s1", "repair_convergence_seconds"), 340, 360, false, 0},
		{"no node has room for a lost pod", new(story).then(0, web.apply()).then(time.Minute, crash("node-0", 0)).
			measure("convergence_seconds, fault: s1"), 900, 2000, true, 0},
		{"a partition shows after the next step", new(story).then(0, small.apply()).then(time.Minute, partition("node-0", 2*time.Minute)).
			then(2*time.Second, "kubectl: annotate namespace default a=b").measure("convergence_seconds, fault: s1"), 120, 180, false, 0},
		{"the boot is not in the first convergence", new(story).then(0, "kubectl: create configmap a").
			measure("convergence_seconds"), 0, 0, false, 0},
		{"a scope ends as soon as its fault is in place", new(story).then(0, small.apply()).then(time.Minute, crash("node-0", 0)).
			then(0, "kubectl: annotate namespace default a=b").measure("convergence_seconds, until: s2"), 340, 360, false, 0},
		{"a deleted workload keeps its pods", new(story).then(0, web.apply()).then(time.Minute, "kubectl: delete deployment web").
			measure("convergence_seconds, fault: s1, labels: {workload: web}"), 1, 3, false, 0},
		{"a Job's controller does not see its pods end", new(story).then(0, job.apply()).
			then(10*time.Second, freeze("controller-manager", 2*time.Minute)).then(time.Minute, "kubectl: annotate namespace default a=b").
			measure("convergence_seconds, fault: s2"), 60, 75, false, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := c.story.measure(usualMeasures...).String()
			r := record(t, decode(t, text), 1)
			if checkReport(t, r); c.unfinished > 0 || c.atLeast { // The other commands have rules of their own for these.
				checkCommands(t, r, text)
			}
			got := r.report.Measures[0]
			if got.Value == nil {
				t.Fatalf("%s has no value: %s", got.Metric, got.Message)
			}
			if *got.Value < c.least || *got.Value > c.most || got.AtLeast != c.atLeast || got.Unfinished != c.unfinished {
				t.Errorf("%s is %v, at least: %v, with %d unfinished pods", got.Metric, *got.Value, got.AtLeast, got.Unfinished)
			}
		})
	}
}
