package generated_test

// This file has the properties that follow from the definition of convergence.

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func isUncertain(s reports.Step) bool {
	return s.LastEpisode.IsUncertain() || s.LastRepairEpisode.IsUncertain()
}

func convergenceOf(s reports.Step) figure { return figureOf(s.Convergence, s.ConvergenceAtLeast) }

// checkEveryEpisodeHasAStep looks for a write after which the cluster is not in its desired state, and no step's time goes on.
func checkEveryEpisodeHasAStep(t rapid.TB, r recorded) {
	t.Helper()
	covers := func(at time.Duration, s reports.Step) bool {
		within := func(from *float64, until float64, f figure) bool {
			return f.Exists && from != nil && duration(*from) <= at && (f.AtLeast || at <= duration(until+f.Seconds)+time.Microsecond)
		}
		began := *s.Started
		if r.arrivals[s.ID] { // Each arrival has its own time.
			began = *s.Ended
		}
		return within(s.Started, began, convergenceOf(s)) ||
			s.FaultEnded != nil && within(s.FaultEnded, *s.FaultEnded, figureOf(s.Repair, s.RepairAtLeast))
	}
	for i, desired := range r.desired(&format.Measure{}) {
		at := r.snapshots[i].at
		isLast := i+1 == len(r.snapshots) || r.snapshots[i+1].at > at
		if !desired && at > 0 && isLast && !slices.ContainsFunc(r.report.Timeline[1:], func(s reports.Step) bool { return covers(at, s) }) {
			t.Fatalf("at %v the cluster is not in its desired state, but the time of each step has ended", at)
		}
	}
}

func TestFiguresOfOneChangeEndWhenTheClusterLastConverges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawDeployments(t)
		s.alive, s.names = []string{"deployment/w0"}, []string{"w0", "w1", "w2"}
		change := s.drawChange
		if rapid.Bool().Draw(t, "is a fault") {
			change = func(t *rapid.T) string { return oneOf(t, "fault", crash("node-0", 0), killPod("w0")) }
		}
		text := s.then(3*time.Minute, change(t)).measure(usualMeasures...).String()
		t.Logf("%s", text)
		r := record(t, decode(t, text), rapid.Uint64Range(1, 8).Draw(t, "seed"))
		step := r.report.Timeline[len(r.report.Timeline)-1]
		if r.arrivals[step.ID] {
			t.Skip("arrivals are several changes")
		}
		desired, want := r.desired(&format.Measure{}), figure{Exists: true}
		for i := range desired {
			if end := r.end; !desired[i] {
				if want.AtLeast = i+1 == len(desired); !want.AtLeast {
					end = r.snapshots[i+1].at
				}
				want.Seconds = max(end.Seconds()-*step.Started, 0)
			}
		}
		if got := convergenceOf(step); got.AtLeast != want.AtLeast || math.Abs(got.Seconds-want.Seconds) > 1e-6 || isUncertain(step) {
			t.Errorf("the convergence is %+v and ends with %+v, but the writes give %+v", got, step.LastEpisode, want)
		}
	})
}

// Two runs are equal until one of them has a further step.
func TestFiguresThatAreCompleteIgnoreLaterSteps(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		whole, seed := drawStory(t), rapid.Uint64Range(1, 8).Draw(t, "seed")
		whole.measures = nil
		whole.measure(usualMeasures...)
		first, n := whole.clone(), rapid.IntRange(1, len(whole.steps)-1).Draw(t, "steps")
		first.steps = first.steps[:n]
		t.Logf("%s", whole)
		alone, all := record(t, decode(t, first.String()), seed).report.Timeline, record(t, decode(t, whole.String()), seed).report.Timeline
		for i, s := range alone {
			next, want := *all[n+1].Started, convergenceOf(s)
			isRepaired := !s.FaultLasts && (s.FaultEnded == nil || *s.FaultEnded < next)
			if e := s.LastEpisode; e == nil || e.To == nil || *e.To > next || !isRepaired || isUncertain(all[i]) {
				continue
			}
			if got := convergenceOf(all[i]); got != want {
				t.Errorf("%s has %+v alone, and %+v with the steps from s%d on; it ends with %+v", s.ID, want, got, n, all[i].LastEpisode)
			}
		}
	})
}

// The further steps shift the random times of the others by a little. The tolerance covers that, and is far below the times of the steps.
func TestFiguresIgnoreStepsThatChangeNothingOrSomethingElse(t *testing.T) {
	const tolerance = 10
	web := workload{kind: "Deployment", name: "web", image: "late", cpu: "1500m", replicas: 3}
	other := workload{kind: "Deployment", name: "other", image: "late", cpu: "10m", replicas: 2, node: "node-2"}
	rapid.Check(t, func(t *rapid.T) {
		const rollOut = "set image deployment/web main=late:2, rollout status deployment/web"
		change := oneOf(t, "change", "kubectl: ["+rollOut+"%s]", "kubectl: [drain node-0 --ignore-daemonsets, uncordon node-0%s]",
			"kubectl: [scale deployment/web --replicas=5%s]", crash("node-0", 0)+"%.0s", partition("node-0", 2*time.Minute)+"%.0s")
		last := oneOf(t, "last command", "", ", get pods", ", label --overwrite node node-1 kubernetes.io/os=linux", ", create configmap c")
		later := oneOf(t, "later step", "wait: 'true'", "kubectl: get pods", "kubectl: create configmap note", other.apply(),
			"load: {pods: app=other, cpu: 10m}", "kubectl: annotate node node-1 a=b")
		pause, seed := oneOf(t, "pause", 0, time.Second, 20*time.Second, 2*time.Minute), rapid.Uint64Range(1, 8).Draw(t, "seed")
		start := new(story).then(0, web.apply()).measure("convergence_seconds, fault: s0", "convergence_seconds, fault: s1")
		plain := measured(t, start.clone().then(time.Minute, fmt.Sprintf(change, "")), seed)
		noisy := measured(t, start.clone().then(time.Minute, fmt.Sprintf(change, last)).then(pause, later), seed)
		for i, m := range noisy {
			if math.Abs(*m.Value-*plain[i].Value) > tolerance || *m.Value < 15 || m.AtLeast || m.LastEpisode.IsUncertain() {
				t.Errorf("%s was %v, and is %v with further steps; it ends with %+v", m.Metric, *plain[i].Value, *m.Value, m.LastEpisode)
			}
		}
	})
}

// A later step can still hit what a cut has left exact, so the runs are cut after their last step.
func TestFiguresOfARunThatIsCutOffAreRightOrLowerBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text, seed := drawStory(t).String(), rapid.Uint64Range(1, 8).Draw(t, "seed")
		t.Logf("%s", text)
		whole := record(t, decode(t, text), seed).report.Timeline
		cut := duration(*whole[len(whole)-1].Ended) + oneOf(t, "cut", time.Millisecond, 3*time.Second, 30*time.Second, 2*time.Minute)
		r, err := scenarios.Run(context.Background(), decode(t, text), scenarios.Options{Seed: seed, Duration: cut, NoExperiments: true})
		if err != nil {
			t.Fatalf("%v", err)
		}
		for i, s := range r.Timeline {
			got, want := convergenceOf(s), convergenceOf(whole[i])
			isRight := got == want || got.AtLeast && (want.AtLeast || got.Seconds <= want.Seconds)
			if !isRight && !isUncertain(whole[i]) {
				t.Errorf("%s has %+v, and %+v if the run is cut off at %v; it ends with %+v", s.ID, want, got, cut, whole[i].LastEpisode)
			}
		}
	})
}
