package compare

import (
	"math"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

const winnersFolder, onlyDearNode = "testdata/winners/", "testdata/winners/one-node.yaml"

// passingComparison compares on a file of winnersFolder, and requires that no run has a finding.
func passingComparison(t *testing.T, file string, o Options) *comparison.Document {
	t.Helper()
	if o.Scenarios = []string{winnersFolder + file}; o.Seeds == nil {
		o.Seeds = []uint64{1}
	}
	s, err := NewClusters(o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range d.Runs() {
		if len(r.Findings) > 0 {
			t.Errorf("%s: %v", cellOf(&r), r.Findings)
		}
	}
	return d
}

func loadAsTwin(path string) ([]*scenarios.Scenario, error) {
	s, err := compose.FromCluster(path, compose.ClusterOptions{})
	return []*scenarios.Scenario{s}, err
}

func TestCandidatesGetWhatTheScenarioNeeds(t *testing.T) {
	for _, c := range []struct {
		file, metric string
		least, most  float64
	}{
		{"gang.yaml", "unschedulable", 3, 3},
		{"slow-client.yaml", "pending_seconds_p99", 30, 60},
		{"gpu-sizes.yaml", undoneMetric.Name, 0, 0},
		{"claimed-gpus.yaml", "allocation", 99, 100},
	} {
		for _, r := range passingComparison(t, c.file, Options{Schedulers: []string{"bin-packing", "fgd"}}).Runs() {
			if got := value(t, r, c.metric); got < c.least || got > c.most {
				t.Errorf("%s: %s is %v, want %v to %v", cellOf(&r), c.metric, got, c.least, c.most)
			}
		}
	}
}

func TestCandidatesKeepTheScenariosConfiguration(t *testing.T) {
	d := passingComparison(t, "drained.yaml", Options{Schedulers: []string{"default", "bin-packing", "fgd"}, Load: func(path string) ([]*scenarios.Scenario, error) {
		all, err := scenarios.Load(path)
		for _, s := range all {
			s.Spec.Cluster.Scheduler.Config = "one-node.yaml"
		}
		return all, err
	}})
	drained := values{undoneMetric.Name: 1}
	expectValues(t, d, map[string]values{"default": drained, "bin-packing": drained, "fgd": drained})
}

func TestRunNotesRejectedPods(t *testing.T) {
	all, err := scenarios.Load(winnersFolder + "gpu-sizes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == "pods-rejected" }) {
		t.Errorf("got the notes %v", r.AllNotes())
	}
}

func TestFalseSavingsDoNotWin(t *testing.T) {
	for file, code := range map[string]reports.Code{"batch.yaml": comparison.CodeTakesLonger, "drained.yaml": comparison.CodePlacesLess} {
		d := passingComparison(t, file, Options{Schedulers: []string{"default", onlyDearNode}, Decides: costPerHour})
		if len(d.Excluded) != 1 || d.Excluded[0].Scheduler != onlyDearNode || d.Excluded[0].Code != code {
			t.Errorf("%s: got the exclusions %+v, want %s", file, d.Excluded, code)
		}
	}
}

func TestTotalsDecideIfWorkEnds(t *testing.T) {
	d := passingComparison(t, "batch.yaml", Options{Schedulers: []string{"default", onlyDearNode}})
	for i, want := range []float64{8.0 / 6, 3} {
		got := d.Summary("batch", d.Schedulers[i], d.Scenarios[0].Decides, nil)
		if got == nil || math.Abs(got.Median-want) > .05 {
			t.Errorf("got %+v, want %v $", got, want)
		}
	}
}

func TestSeedsShuffleTheWorkloadsOfATwin(t *testing.T) {
	d := passingComparison(t, "two-sizes.yaml", Options{Schedulers: []string{"bin-packing"}, Today: "bin-packing", Seeds: []uint64{1, 2, 3, 4, 5, 6}, Load: loadAsTwin})
	if s := d.Summary(d.Scenarios[0].Name, "bin-packing", nodesUsed, nil); s.Deviation == 0 {
		t.Errorf("every seed needs %v nodes", s.Median)
	}
}

func TestStaleWorkloadFailsNoCandidate(t *testing.T) {
	for _, placement := range []Placement{Afresh, OneByOne} {
		if d := passingComparison(t, "stale.json", Options{Schedulers: []string{"default"}, Placement: placement, Load: loadAsTwin}); !d.Decided() {
			t.Errorf("%s: nobody can win", placement)
		}
	}
}
