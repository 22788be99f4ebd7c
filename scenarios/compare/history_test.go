package compare

import (
	"bytes"
	"compress/gzip"
	"errors"
	"math"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// recordSimulation returns a dump with five minutes of the history of testdata/recorded.yaml.
func recordSimulation(t *testing.T) *dump.Dump {
	t.Helper()
	const length = 5 * time.Minute
	all, err := scenarios.Load("testdata/recorded.yaml")
	noError(t, err)
	e, err := scenarios.Start(all[0], scenarios.Options{Seed: 1})
	noError(t, err)
	defer e.Close()
	noError(t, e.RunUntil(t.Context(), scenarios.At(time.Minute)))
	store, begin := e.Cluster().Store(), e.Simulation().Now().Duration()
	d := &dump.Dump{Time: e.Simulation().Start().Add(begin)}
	for _, kind := range append(history.Kinds(), api.ServiceAccounts) {
		d.Objects = append(d.Objects, store.List(kind, "", nil)...)
		d.Listed = append(d.Listed, kind.GroupKind())
	}
	r := history.NewRecorder(history.Watch, d.Objects)
	store.OnCommit(func(commit cluster.Commit) {
		for _, c := range commit.Changes {
			switch at := history.MomentOf(e.Simulation().Now().Duration() - begin); {
			case !slices.Contains(history.Kinds(), c.Resource):
			case c.New == nil:
				r.SeeRemoval(at, c.Old)
			default:
				r.See(at, c.New)
			}
		}
	})
	noError(t, e.RunUntil(t.Context(), scenarios.At(time.Minute+length)))
	d.History = r.Finish(history.MomentOf(length))
	return d
}

// twinOf returns a scenario without steps that begins with a dump, and the dump's file.
func twinOf(t *testing.T, d *dump.Dump) (s *scenarios.Scenario, file []byte) {
	t.Helper()
	var data bytes.Buffer
	compressed := gzip.NewWriter(&data)
	noError(t, errors.Join(d.Write(compressed), compressed.Close()))
	s, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: bytes.NewReader(data.Bytes())})
	noError(t, err)
	return s, data.Bytes()
}

func compareOn(t *testing.T, k *Kind, s *scenarios.Scenario, o Options) *comparison.Document {
	t.Helper()
	o.Scenarios, o.Load = []string{"-"}, func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{s}, nil }
	subject, err := k.Subject(o)
	noError(t, err)
	d, err := All(t.Context(), subject)
	noError(t, err)
	return d
}

// With UPDATE_EXAMPLE=1, the test writes the manual's example. It need not follow each change of the simulation.
func TestPackingWinsOnAHistoryWithLargeJobs(t *testing.T) {
	s, file := twinOf(t, recordSimulation(t))
	if os.Getenv("UPDATE_EXAMPLE") != "" {
		noError(t, os.WriteFile("../examples/history.json.gz", file, 0o644))
	}
	d := compareOn(t, &clusters, s, Options{Schedulers: []string{"bin-packing"}, Seeds: []uint64{1, 2, 3, 4, 5, 6}})
	if !slices.Equal(d.Schedulers, []string{"default", "bin-packing", comparison.Recording}) || d.Winner("cluster") != "bin-packing" {
		t.Errorf("of %v: %s", d.Schedulers, d.Brief())
	}
	median := func(name string) float64 { return d.Summary("cluster", name, catalogue.MeanScheduling, nil).Median }
	if ratio := median("default") / median(comparison.Recording); ratio < .8 || ratio > 1.2 {
		t.Errorf("the unchanged replay has %.2f times the recorded latency", ratio)
	}
}

func TestLeavingPodsPendingSavesNoNodesInAHistory(t *testing.T) {
	s, _ := twinOf(t, recordSimulation(t))
	o := Options{Schedulers: []string{"testdata/two-nodes.yaml"}, Seeds: []uint64{1, 2, 3, 4, 5, 6}, Decides: nodesUsed}
	d := compareOn(t, &clusters, s, o)
	if len(d.Excluded) != 1 || d.Excluded[0].Code != comparison.CodePlacesLess || d.Winner("cluster") != "" {
		t.Errorf("excluded are %v: %s", d.Excluded, d.Brief())
	}
}

func TestEveryComparisonOnAHistoryHasTheUnchangedReplay(t *testing.T) {
	plain, _ := twinOf(t, recordSimulation(t))
	slow := new(*plain)
	noError(t, compose.Set(slow, "costScale=2"))
	scaled := new(*plain)
	noError(t, compose.Set(scaled, "pool.node.autoscaling=2:10"))
	var first *reports.Deviation
	for _, c := range []struct {
		kind             *Kind
		scenario         *scenarios.Scenario
		candidate, holds string
	}{
		{&clusters, plain, "default", "default"},
		{&clusters, slow, "default", comparison.Recording},
		{&Autoscalers, plain, "none", RecordedNodes},
		{&Autoscalers, scaled, "cluster-autoscaler", comparison.Recording},
	} {
		for _, r := range compareOn(t, c.kind, c.scenario, Options{Schedulers: []string{c.candidate}, Seeds: []uint64{1}}).Runs() {
			if value(t, r, catalogue.MeanScheduling) <= 0 || len(r.Findings) > 0 || (r.Replay != nil) != (r.Scheduler == c.holds) {
				t.Fatalf("%s beside %s has the findings %v and the replay %+v", r.Scheduler, c.candidate, r.Findings, r.Replay)
			}
			if r.Scheduler == RecordedNodes && value(t, r, catalogue.MeanScheduling) < 15 {
				t.Errorf("an autoscaler has added nodes to the recorded ones: %v", r.Notes)
			}
			if r.Replay == nil {
				continue
			}
			e := wording.Replays{r.Replay}.ErrorIn(catalogue.MeanScheduling)
			if first == nil {
				first = e
			}
			if e == nil || math.Abs(e.Absolute-first.Absolute) > .001 { // A history counts milliseconds, and a cloud's requests shift some.
				t.Errorf("%s beside %s has the error %+v, want %+v", r.Scheduler, c.candidate, e, first)
			}
		}
	}
}

func TestOnlyAnUnchangedRunOfRecordedFiguresHasAnError(t *testing.T) {
	d := recordSimulation(t)
	play := func(o scenarios.Options, settings []string, further ...format.Step) *reports.Replay {
		s, _ := twinOf(t, d)
		for _, setting := range settings {
			noError(t, compose.Set(s, setting))
		}
		s.Spec.Steps = further
		report, err := scenarios.Run(t.Context(), s, o)
		noError(t, err)
		return report.Replay
	}
	hasError := func(r *reports.Replay) bool { return wording.Replays{r}.ErrorIn(catalogue.MeanPending) != nil }
	if r := play(scenarios.Options{}, nil); !hasError(r) || !r.IsWhole() {
		t.Errorf("unchanged: %+v", r)
	}
	if r := play(scenarios.Options{Duration: time.Minute}, nil); !hasError(r) || r.ComparedSeconds != 60 || r.Figures[4].Recorded != nil {
		t.Errorf("a minute, before the roll-out: %+v", r)
	}
	scale := format.Step{HasAt: true, Do: steps.Kubectl{Commands: format.Commands{"scale deployment/web --replicas 5"}}}
	r := play(scenarios.Options{}, []string{"costScale=2"}, scale)
	if hasError(r) || !slices.Equal(r.Changes, []string{"further steps", "spec.cluster.costScale"}) {
		t.Errorf("changed: %+v", r)
	}
	d.History.Source = history.SimKube
	if r := play(scenarios.Options{}, nil); hasError(r) || r.NotJudged == "" || r.Figures[0].Replayed == nil {
		t.Errorf("a trace: %+v", r)
	}
}
