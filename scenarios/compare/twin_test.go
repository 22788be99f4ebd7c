package compare

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// onSpread compares on testdata/spread.yaml with one seed. change may be nil.
func onSpread(t *testing.T, k *Kind, o Options, change func(*scenarios.Scenario)) *comparison.Document {
	t.Helper()
	s, err := compose.FromCluster("testdata/spread.yaml", compose.ClusterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if change != nil {
		change(s)
	}
	o.Scenarios, o.Seeds = []string{"spread"}, []uint64{1}
	o.Load = func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{s}, nil }
	subject, err := k.Subject(o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), subject)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

type values map[string]float64

func expectValues(t *testing.T, d *comparison.Document, want map[string]values) {
	t.Helper()
	if len(d.Runs()) != len(want) {
		t.Errorf("got the schedulers %v", d.Schedulers)
	}
	for _, r := range d.Runs() {
		for metric, expected := range want[r.Scheduler] {
			if got := value(t, r, metric); got < expected-.01 || got > expected+.01 {
				t.Errorf("%s: %s is %v, want %v", r.Scheduler, metric, got, expected)
			}
		}
	}
}

var spreadAsImported = values{nodesUsed: 4, costPerHour: 2, unplaced: 0, "node_concentration": 25, "zone_concentration": 50, "single_node_workloads": 0}

func TestOwnPodsAreMeasuredAtTheEnd(t *testing.T) {
	packed := values{nodesUsed: 1, costPerHour: .5, unplaced: 0, "packing_density": 62.5, "node_concentration": 100, "single_node_workloads": 1, "single_zone_workloads": 1}
	for placement, evictions := range map[Placement]values{"": {"evicted_pods": 0}, OneByOne: {"evicted_pods": 4, "not_replaced": 1}} {
		d := onSpread(t, &clusters, Options{Schedulers: []string{"bin-packing"}, Placement: placement}, nil)
		expectValues(t, d, map[string]values{AsImported: spreadAsImported, "default": evictions, "bin-packing": packed})
		if got := d.Ranked("spread"); !slices.Equal(got, []string{"bin-packing", "default"}) || len(d.Excluded) > 0 {
			t.Errorf("%q: the ranking is %v, without %v", placement, got, d.Excluded)
		}
		for _, tally := range d.Tallies() {
			if !slices.ContainsFunc(tally.Notes, func(n reports.Note) bool { return n.Code == codeSchedulerAssumed }) {
				t.Errorf("%s has the notes %v", tally.Name, tally.Notes)
			}
		}
	}
}

func TestSchedulerThatPlacesNothingOnATwinCannotWin(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nowhere.yaml")
	text := profile(`
  pluginConfig:
  - name: NodeAffinity
    args: {addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: absent, operator: Exists}]}]}}}`)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	d := onSpread(t, &clusters, Options{Schedulers: []string{file}}, func(s *scenarios.Scenario) {
		s.Spec.Timeout = format.Duration(time.Minute)
		s.Spec.AcceptUnready = []string{"replicaset/default/*", "pod/default/*", "poddisruptionbudget/default/*"} // So that only the guard can exclude it.
	})
	expectValues(t, d, map[string]values{AsImported: nil, "default": {unplaced: 0}, file: {unplaced: 5, nodesUsed: 0}})
	for _, run := range d.Runs() {
		isShort := func(m catalogue.Measure) bool { return m.Metric == "pending_seconds_p99" && m.Value < 60 }
		if run.Scheduler == file && slices.ContainsFunc(run.Measures, isShort) {
			t.Errorf("pods wait for the whole minute, but the figures are %+v", run.Measures)
		}
	}
	if len(d.Excluded) != 1 || d.Excluded[0].Scheduler != file || d.Excluded[0].Code != comparison.CodePlacesLess || d.Ranked("spread")[0] != "default" {
		t.Errorf("excluded: %+v\n%s", d.Excluded, d.Brief())
	}
}

func TestScenarioRunsOnTheTwinWithItsPodsInPlace(t *testing.T) {
	d := onSpread(t, &clusters, Options{Schedulers: []string{"bin-packing"}, Today: "bin-packing"}, func(s *scenarios.Scenario) {
		s.Spec.Steps = []format.Step{{Do: steps.Kubectl{Commands: []string{"scale replicaset/web --replicas=8"}}}}
	})
	expectValues(t, d, map[string]values{AsImported: spreadAsImported, "bin-packing": {nodesUsed: 4, costPerHour: 2, "pods": 9, "node_concentration": 62.5}})
	if brief := d.Brief(); strings.Contains(brief, "--today") {
		t.Errorf("today's scheduler was given, but:\n%s", brief)
	}
}

func TestAutoscalerRemovesNodesOfATwin(t *testing.T) {
	d := onSpread(t, &Autoscalers, Options{Schedulers: []string{"quick=cluster-autoscaler:scale-down-unneeded-time=20s"}}, func(s *scenarios.Scenario) {
		s.Spec.Timeout = format.Duration(3 * time.Minute)
		s.Spec.Cluster.ImportedPools = []format.ImportedPool{{Name: "*", Autoscaling: &format.Autoscaling{Max: 4}}}
	})
	expectValues(t, d, map[string]values{AsImported: {"node_cost_dollars": .1, "node_churn": 0}, "quick": {"node_churn": 3, "unschedulable": 0}})
}

// A pod that ran at import must not free its node by completing. It keeps running, unless the user says that its image exits.
func TestCompletedPodsAreNoSaving(t *testing.T) {
	const job = `
- apiVersion: v1
  kind: Pod
  metadata: {name: batch, namespace: default, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: batch, uid: batch, controller: true}]}
  spec: {nodeName: n3, restartPolicy: Never, containers: [{name: c, image: "batch:1", resources: {requests: {cpu: "3"}}}]}
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
`
	data, err := os.ReadFile("testdata/spread.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, images := range []map[string]format.Image{nil, {"batch:1": {RunFor: format.Duration(5 * time.Second)}}} {
		d := onSpread(t, &clusters, Options{Schedulers: []string{"bin-packing"}, Today: "bin-packing"}, func(s *scenarios.Scenario) {
			withJob, err := compose.FromCluster("spread.yaml", compose.ClusterOptions{Stdin: strings.NewReader(string(data) + job)})
			if err != nil {
				t.Fatal(err)
			}
			*s = *withJob
			s.Metadata.Name, s.Spec.Cluster.Images = "spread", images
		})
		r := d.Runs()[0]
		lost := slices.ContainsFunc(r.Findings, func(f reports.Finding) bool { return f.Code == codePodsLost })
		if exits := images != nil; lost != exits || d.Decided() == exits || !exits && value(t, r, nodesUsed) != 2 {
			t.Errorf("with the images %v: %s", images, d.Brief())
		}
	}
}

func TestAsImportedIgnoresTheChangesOfAnotherScenario(t *testing.T) {
	dump, err := os.ReadFile("testdata/spread.yaml")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"spread.yaml": string(dump), "changed.yaml": "cluster: {from: spread.yaml, importedPools: [{name: '*', count: 2}]}"}
	d := onSpread(t, &clusters, Options{Schedulers: []string{"default"}}, func(s *scenarios.Scenario) {
		s.Spec.Cluster.From = "changed.yaml"
		s.Read = func(path string) ([]byte, error) {
			if text, found := files[path]; found {
				return []byte(text), nil
			}
			return nil, os.ErrNotExist
		}
	})
	expectValues(t, d, map[string]values{AsImported: spreadAsImported, "default": {nodesUsed: 2}})
}
