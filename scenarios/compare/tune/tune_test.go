package tune

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	configv1 "k8s.io/kube-scheduler/config/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
)

// outcome is what a run measures.
type outcome struct {
	nodes, imbalance, unplaced, single float64
	fails                              bool
}

// world stands for a cluster. It gets the scoring that is read back from a candidate's configuration.
type world func(s Scoring, seed uint64) outcome

type fakeSubject struct {
	compare.Subject
	defined map[string]compare.Scheduler
	world   world
}

func (f fakeSubject) Metrics() []comparison.Metric {
	return slices.DeleteFunc(f.Subject.Metrics(), func(m comparison.Metric) bool {
		return !slices.Contains([]string{"nodes_used", "imbalance", "allocation", neverPlaced}, m.Name)
	})
}

func (f fakeSubject) Run(_ context.Context, c compare.Cell) (comparison.Run, error) {
	read, err := readConfiguration(f.defined[c.Scheduler].Configuration)
	if err != nil {
		return comparison.Run{}, err
	}
	o := f.world(read.scoring, c.Seed)
	r := comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed, Measures: []catalogue.Measure{
		{Metric: "nodes_used", Value: o.nodes}, {Metric: "imbalance", Value: o.imbalance}, {Metric: neverPlaced, Value: o.unplaced},
		{Metric: "single_node_workloads", Value: o.single},
	}}
	if o.fails {
		r.Findings = []reports.Finding{{Source: reports.SourceObject, Code: "planted", Object: "web"}}
	}
	return r, nil
}

func (w world) search(ctx context.Context, t *testing.T, o Options) (*Result, error) {
	t.Helper()
	all, err := scenarios.Decode("s.yaml", []byte("{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {steps: [{kubectl: get pods}]}}"))
	if err != nil {
		t.Fatal(err)
	}
	if o.Seed = 1; o.Minimize+o.Maximize == "" {
		o.Minimize = "nodes_used"
	}
	return run(ctx, all[0], o, func(o compare.Options) (compare.Subject, error) {
		s, err := compare.NewClusters(o)
		return fakeSubject{s, o.Defined, w}, err
	})
}

// packing is a world in which the default has 10 nodes, and the others what is given for their strategy.
func packing(most, shaped func(seed uint64) outcome) world {
	return func(s Scoring, seed uint64) outcome {
		switch s.Strategy {
		case configv1.MostAllocated:
			return most(seed)
		case configv1.RequestedToCapacityRatio:
			return shaped(seed)
		}
		return outcome{nodes: 10, imbalance: 10}
	}
}

func always(o outcome) func(uint64) outcome { return func(uint64) outcome { return o } }

// later has one outcome on the seeds of the search, and another on some of the others.
func later(searched, other outcome, every uint64) func(uint64) outcome {
	return func(seed uint64) outcome {
		if seed > finalSeeds && seed%every == 0 {
			return other
		}
		return searched
	}
}

func TestOutcomes(t *testing.T) {
	same, good, best := always(outcome{nodes: 10}), outcome{nodes: 8, imbalance: 12}, outcome{nodes: 5, imbalance: 40}
	for _, x := range []struct {
		name     string
		world    world
		require  []string
		want     reports.Code
		winner   configv1.ScoringStrategyType
		excluded bool
	}{
		{"packing wins", packing(always(best), always(good)), nil, Improved, configv1.MostAllocated, false},
		{"nothing is better", packing(same, same), nil, NothingBetter, "", false},
		{"a limit excludes the best", packing(always(best), always(good)), []string{"imbalance<=20"}, Improved, configv1.RequestedToCapacityRatio, true},
		{"a relative limit excludes all", packing(always(best), always(good)), []string{"imbalance <= today+10%"}, NothingBetter, "", true},
		{"replicas on one node are excluded by default", packing(always(outcome{nodes: 5, single: 1}), always(good)), nil, Improved, configv1.RequestedToCapacityRatio, true},
		{"unplaced pods never win", packing(always(outcome{nodes: 5, unplaced: 1}), same), nil, NothingBetter, "", true},
		{"failing runs never win", packing(always(outcome{nodes: 5, fails: true}), same), nil, NothingBetter, "", true},
		{"luck in the search", packing(later(best, outcome{nodes: 15}, 2), same), nil, NotConfirmed, configv1.MostAllocated, false},
		{"worse on new seeds", packing(later(best, outcome{nodes: 15}, 1), same), nil, NotConfirmed, configv1.MostAllocated, false},
		{"a pod is unplaced on one new seed", packing(later(best, outcome{nodes: 5, unplaced: 1}, 11), same), nil, NotConfirmed, configv1.MostAllocated, false},
		{"a limit is broken on one new seed", packing(later(good, best, 11), same), []string{"imbalance<=20"}, NotConfirmed, configv1.MostAllocated, false},
		{"one new seed fails", packing(later(best, outcome{nodes: 5, fails: true}, 11), same), nil, NotConfirmed, configv1.MostAllocated, false},
	} {
		t.Run(x.name, func(t *testing.T) {
			r, err := x.world.search(t.Context(), t, Options{Require: x.require, Budget: MinBudget})
			if err != nil {
				t.Fatal(err)
			}
			if r.Outcome != x.want || (r.Configuration != "") != (x.want == Improved) || (r.Winner != nil) != (x.winner != "") || r.Winner != nil && r.Winner.Strategy != x.winner {
				t.Errorf("got %s with the winner %v and the configuration %q, want %s with %s", r.Outcome, r.Winner, r.Configuration, x.want, x.winner)
			}
			if got := slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == codeExcluded }); got != x.excluded {
				t.Errorf("the notes are %v", r.Notes)
			}
			for _, c := range r.Candidates {
				if r.Confirmation != nil && slices.ContainsFunc(c.Seeds, func(seed uint64) bool { return slices.Contains(r.Confirmation.Seeds, seed) }) {
					t.Errorf("the search has used the seeds %v, and the confirmation %v", c.Seeds, r.Confirmation.Seeds)
				}
			}
			if named := strings.Contains(r.Conclusion, "worse in imbalance"); named != (x.want == Improved) {
				t.Errorf("the conclusion is %q", r.Conclusion)
			}
			var text strings.Builder
			if err := errors.Join(r.Sheet().WriteTerminal(&text, sheet.Screen{Width: 100}), r.WriteJSON(&text)); err != nil {
				t.Error(err)
			}
		})
	}
}

// No usual configuration weights memory over CPU, so only the optimiser can find this gain.
func TestOptimiserFindsWeightsWithinItsBudgetWithAnyNumberOfJobs(t *testing.T) {
	w := world(func(s Scoring, _ uint64) outcome {
		return outcome{nodes: 20 - float64(s.Resources[1].Weight)/float64(s.Resources[0].Weight)}
	})
	var results []*Result
	for _, jobs := range []int{1, 5} {
		runs := 0
		r, err := w.search(t.Context(), t, Options{Jobs: jobs, Budget: 220, Ended: func() { runs++ }})
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcome != Improved || r.Winner.Resources[1].Weight < 8*r.Winner.Resources[0].Weight || runs > 220 || runs != r.Runs {
			t.Fatalf("got %s with %v after %d runs, of which it reports %d", r.Outcome, r.Winner, runs, r.Runs)
		}
		results = append(results, r)
	}
	if !reflect.DeepEqual(results[0].Candidates, results[1].Candidates) {
		t.Error("the candidates depend on the number of jobs")
	}
	seen := map[string]bool{}
	for _, c := range results[0].Candidates {
		if seen[c.String()] {
			t.Errorf("%s was run twice", c)
		}
		seen[c.String()] = true
	}
}

func TestInterruptConfirmsNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	runs := 0
	r, err := packing(always(outcome{nodes: 5}), always(outcome{nodes: 8})).search(ctx, t, Options{Jobs: 1, Budget: MinBudget, Ended: func() {
		if runs++; runs == 72 { // The confirmation has enough pairs for a verdict by then.
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) || r == nil || r.Outcome != Incomplete || r.Configuration != "" {
		t.Errorf("got %+v and the error %v", r, err)
	}
}

func TestBadOptions(t *testing.T) {
	for want, o := range map[string]Options{
		"too small":                 {Budget: MinBudget - 1},
		`no metric is called "x"`:   {Minimize: "x"},
		"use --minimize":            {Maximize: "nodes_used"},
		"use --maximize":            {Minimize: "allocation"},
		"only one metric":           {Minimize: "nodes_used", Maximize: "allocation"},
		"allocation has no value":   {Require: []string{"allocation>=1"}},
		"want METRIC<=LIMIT":        {Require: []string{"unplaced<1"}},
		`"today5" is not a limit`:   {Require: []string{"unplaced<=today5"}},
		`"5%" is not a limit`:       {Require: []string{"unplaced<=5%"}},
		`"NaN" is not a limit`:      {Require: []string{"unplaced<=NaN"}},
		`"today%" is not a limit`:   {Require: []string{"unplaced<=today%"}},
		"no KubeSchedulerConfigura": {Today: "fgd"},
	} {
		if _, err := packing(nil, nil).search(t.Context(), t, o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	}
}

func TestConstraints(t *testing.T) {
	metrics := []comparison.Metric{{Name: "m", Digits: 1}}
	runs := func(values ...float64) (all []comparison.Run) {
		for _, v := range values {
			all = append(all, comparison.Run{Measures: []catalogue.Measure{{Metric: "m", Value: v}}})
		}
		return all
	}
	for text, want := range map[string]bool{
		"m<=22": true, "m<=21": false, "m>=11": true, "m>=12": false, "m<=today": false, "m>=today": true,
		"m<=today+10%": true, "m<=today+9%": false, "m<=today+2": true, "m<=today+1": false, "m>=today-1": true, "m>=today+2": false,
	} {
		c, err := parseConstraint(text, metrics)
		if got := c.check(runs(11, 22), runs(10, 20)); err != nil || got.Held != want || got.Held != (got.Excess == 0) {
			t.Errorf("%s: got %+v and the error %v", text, got, err)
		}
	}
}

func TestOnlyTheScoringOfTodaysFileChanges(t *testing.T) {
	const today = `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}
profiles:
- schedulerName: batch
- schedulerName: default-scheduler
  plugins:
    multiPoint: {enabled: [{name: NodeResourcesFit, weight: 4}], disabled: [{name: PodTopologySpread}]}
    score: {enabled: [{name: ImageLocality, weight: 7}], disabled: [{name: NodeResourcesBalancedAllocation}]}
  pluginConfig:
  - name: NodeResourcesFit
    args: {ignoredResources: [example.com/a], scoringStrategy: {type: MostAllocated, resources: [{name: cpu}, {name: nvidia.com/gpu, weight: 5}]}}
`
	c, err := readConfiguration(today)
	if want := "MostAllocated; resource weights cpu 1, nvidia.com/gpu 5; plugin weights NodeResourcesFit 4, NodeResourcesBalancedAllocation 0"; err != nil || c.scoring.String() != want {
		t.Fatalf("got %v and the error %v, want %s", c, err, want)
	}
	for _, x := range c.space().usual() {
		want := c.space().scoring(x)
		text, err := c.with(want)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := readConfiguration(text); err != nil || again.index != 1 || !reflect.DeepEqual(again.scoring, want) {
			t.Errorf("%v is read back as %v, with the error %v", want, again, err)
		}
		for _, kept := range []string{"kubeconfig: /etc/kubernetes/scheduler.conf", "- schedulerName: batch", "name: ImageLocality\n        weight: 7", "example.com/a", "name: PodTopologySpread"} {
			if !strings.Contains(text, kept) {
				t.Errorf("%q is missing in\n%s", kept, text)
			}
		}
	}
}

func TestAnyFigureOfARunIsAGoalOrAConstraint(t *testing.T) {
	text := "{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {" +
		"steps: [{name: up, kubectl: create deployment web --image=a --replicas=3}]}}"
	all, err := scenarios.Decode("s.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Minimize: "convergence_seconds{fault=up}", Require: []string{"pod_startup p50 <= 60", "zone_concentration<=today"}}
	s, err := newSearch(all[0], o, compare.NewClusters)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.measureToday(t.Context()); err != nil {
		t.Fatal(err)
	}
	if values := valuesOf(s.today.runs, &s.goal); len(values) != searchSeeds || values[0] < 1 || !s.today.feasible() {
		t.Errorf("the goal has the values %v, and the checks are %+v", values, s.today.checks)
	}
}
