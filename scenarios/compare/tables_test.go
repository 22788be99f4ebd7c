package compare

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/examples"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// onTable returns the subject for a trace on nodes with 8 GPUs.
func onTable(t *testing.T, text string, nodes int, o Options) (Subject, error) {
	t.Helper()
	o.Trace = filepath.Join(t.TempDir(), "jobs.csv")
	err := os.WriteFile(o.Trace, []byte(text), 0o600)
	if err == nil && nodes > 0 {
		pools := fmt.Sprintf("cluster:\n  nodePools: [{name: gpu, count: %d, capacity: {cpu: 96, memory: 768Gi, nvidia.com/gpu: 8}}]", nodes)
		o.Cluster, err = compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(pools)})
	}
	if err != nil {
		t.Fatal(err)
	}
	o.Seeds = []uint64{1, 2, 3}
	return Tables.Subject(o)
}

func runsOfTable(t *testing.T, text string, nodes int, o Options) []comparison.Run {
	t.Helper()
	s, err := onTable(t, text, nodes, o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	return d.Runs()
}

func valueInRun(r comparison.Run, metric string) float64 {
	return r.Measures[slices.IndexFunc(r.Measures, func(m catalogue.Measure) bool { return m.Metric == metric })].Value
}

const threeJobs = "submit,duration,gpus\n0,100,16\n0,100,16\n0,100,16\n"

func TestRecordedTableRunsOnceAtBothLevels(t *testing.T) {
	for whole, slack := range map[bool]float64{false: 0, true: 15} {
		runs := runsOfTable(t, threeJobs+"0,,1\n0,5,64\n", 2, Options{Schedulers: []string{"default"}, Loads: []string{Recorded}, WholeCluster: whole})
		if wait := valueInRun(runs[0], "waiting_seconds_mean"); len(runs) != 1 || wait < 100 || wait > 100+slack || len(runs[0].Findings) > 0 {
			t.Errorf("whole cluster %v: %d runs, wait %v, findings %v", whole, len(runs), wait, runs[0].Findings)
		}
		for _, code := range []reports.Code{codeRowsLeftOut, codeTraceAssumed, codeJobsNeverFit} {
			if !slices.ContainsFunc(runs[0].Notes, func(n reports.Note) bool { return n.Code == code }) {
				t.Errorf("whole cluster %v: no note %s", whole, code)
			}
		}
	}
}

func TestUnfinishedJobsFailTheirCandidate(t *testing.T) {
	picky := Scheduler{Configuration: profile(`
  pluginConfig:
  - name: NodeAffinity
    args: {addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: x, operator: Exists}]}]}}}`)}
	r := runsOfTable(t, threeJobs, 2, Options{Schedulers: []string{"picky"}, Defined: map[string]Scheduler{"picky": picky}, Loads: []string{Recorded}})[0]
	if len(r.Findings) != 1 || r.Findings[0].Code != codeJobsIncomplete {
		t.Errorf("findings %v", r.Findings)
	}
}

func TestSeedsDrawWindowsAndJitter(t *testing.T) {
	text := "submit,duration,gpus\n"
	for i := range 101 {
		text += fmt.Sprintf("%d,100,4\n", i*101) // The load is 50 %.
	}
	s, err := onTable(t, text, 1, Options{Window: 11, Loads: []string{"100"}})
	if err != nil {
		t.Fatal(err)
	}
	a, firsts, durations := s.(*Arrivals), map[string]bool{}, map[time.Duration]bool{}
	for seed := range uint64(5) {
		one, _ := a.timelines[0].draw(seed, &a.options)
		again, _ := a.timelines[0].draw(seed, &a.options)
		if len(one.Jobs) != 11 || !slices.Equal(one.Jobs, again.Jobs) || (one.Jobs[10].Submit-505*time.Second).Abs() > 10*time.Second {
			t.Fatalf("seed %d: %v", seed, one.Jobs)
		}
		firsts[one.Jobs[0].Name] = true
		for _, j := range one.Jobs {
			if durations[j.Duration] = true; (j.Duration - 100*time.Second).Abs() > 10*time.Second {
				t.Errorf("seed %d: %v", seed, j)
			}
		}
	}
	if len(firsts) < 4 || len(durations) < 50 {
		t.Errorf("%d windows and %d durations", len(firsts), len(durations))
	}
}

func TestTableHashCoversAllInputs(t *testing.T) {
	seen := map[string]bool{}
	add := func(text string, nodes int, o Options) {
		s, err := onTable(t, text, nodes, o)
		if err != nil {
			t.Fatal(err)
		}
		seen[s.Header().Scenarios[0].Hash] = true
	}
	for _, o := range []Options{{}, {}, {Window: 2}, {WholeCluster: true}, {Settings: []string{"scheduler.pod-max-in-unschedulable-pods-duration=1m"}}} {
		add(threeJobs, 2, o)
	}
	add(threeJobs, 3, Options{})
	add(threeJobs+"1,1,1", 2, Options{})
	if len(seen) != 6 {
		t.Errorf("%d hashes for 6 different comparisons", len(seen))
	}
}

func TestTableOptionsAreChecked(t *testing.T) {
	for _, test := range []struct {
		nodes int
		o     Options
		want  string
	}{
		{0, Options{}, smallestCluster},
		{1, Options{}, "no job fits the cluster (1 node, 8 GPUs)"},
		{2, Options{Window: 4}, "--window 4: want a number from 1 to 3"},
		{2, Options{Loads: []string{"90"}}, "has no load to scale"},
		{2, Options{Settings: []string{"scheduler.kube-api-qps=1"}}, "add --whole-cluster"},
		{2, Options{Columns: "helio"}, "helios"},
	} {
		if _, err := onTable(t, threeJobs, test.nodes, test.o); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%v, want %s", err, test.want)
		}
	}
}

func TestImpossiblePlacementFailsOnlyItsCandidate(t *testing.T) {
	blind := Scheduler{Configuration: profile("\n  plugins: {multiPoint: {disabled: [{name: NodeResourcesFit}]}}")}
	runs := runsOfTable(t, "submit,duration,gpus\n0,9,8\n1,9,8", 1,
		Options{Schedulers: []string{"blind", "default"}, Defined: map[string]Scheduler{"blind": blind}, Loads: []string{Recorded}})
	if len(runs) != 2 || len(runs[0].Findings) != 1 || runs[0].Findings[0].Code != CodeSchedulerFailed || len(runs[1].Findings) > 0 {
		t.Errorf("runs %v", runs)
	}
}

func TestReportsOfTablesSayWhatLimitsThem(t *testing.T) {
	for _, c := range []struct {
		scheduler     string
		nodes, window int
		want, lacks   string
	}{
		{"fcfs", 30, 0, "had room, with at most 20.0 % of its GPU time and 10.0 % of its CPU time", "whole trace"},
		{"fcfs", 6, 0, "always had room", "nearly idle"},
		{"sjf", 2, 0, "true durations for 3 of", "no job waited"},
		{"default", 2, 2, "in the whole trace", "true durations"},
		{ideaFile(t, "a.cel", "job.gpus"), 2, 0, "the same value, 8", "no job waited"},
		{ideaFile(t, "b.cel", "job.name.endsWith('1') ? 1 : 0"), 2, 0, "at assumed prices", "the same value"},
	} {
		s, err := onTable(t, "submit,duration,gpus,cpus\n"+strings.Repeat("0,100,16,96\n", 3), c.nodes, Options{Schedulers: []string{c.scheduler}, Loads: []string{Recorded}, Window: c.window})
		if err != nil {
			t.Fatal(err)
		}
		d, err := All(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Brief() + find(d.Metrics, totalCost).Title; !strings.Contains(got, c.want) || strings.Contains(got, c.lacks) {
			t.Errorf("%+v:\n%s", c, got)
		}
	}
}

func TestAScriptIsOfferedAndNeedsItsOwnFlag(t *testing.T) {
	if _, err := fs.Stat(examples.Files(), "policy.py"); err != nil {
		t.Error(err)
	}
	if _, err := new(Options).find("policy.py"); err == nil || !strings.Contains(err.Error(), "--scheduler-program") {
		t.Error(err)
	}
}

func TestALongTailLeavesTheClusterIdleThoughJobsWait(t *testing.T) {
	s, err := onTable(t, threeJobs+"0,100000,1\n", 4, Options{Schedulers: []string{"fcfs"}, Loads: []string{Recorded}})
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	if got := d.Brief(); !strings.Contains(got, "nearly idle, with at most 3.3 % of its GPU time") || strings.Contains(got, "no job waited") {
		t.Error(got)
	}
}

func TestWorkBeyondTheClockIsRefused(t *testing.T) {
	const header = "submit,duration,gpus\n"
	o := Options{Schedulers: []string{"fcfs"}, Loads: []string{Recorded}}
	for _, o.WholeCluster = range []bool{true, false} {
		_, err := onTable(t, header+strings.Repeat("0,31536000,8\n", 300), 1, o)
		if !strings.Contains(fmt.Sprint(err), "jobs.csv: line 202: duration:") {
			t.Errorf("whole cluster %v: got %v", o.WholeCluster, err)
		}
	}
	// No two of these jobs fit at a time, which only the run finds out.
	s, err := onTable(t, header+strings.Repeat("0,315360000,5\n0,315360000,6\n", 14), 1, o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := All(t.Context(), s); !strings.Contains(fmt.Sprint(err), "line 22: duration:") {
		t.Errorf("got %v", err)
	}
}

func TestANodeWithTooManyGPUsIsRefused(t *testing.T) {
	pools := strings.NewReader("cluster:\n  nodePools:\n  - {name: gpu, count: 1, capacity: {nvidia.com/gpu: 4294967296}}")
	cluster, err := compose.FromCluster("nodes.yaml", compose.ClusterOptions{Stdin: pools})
	if err != nil {
		t.Fatal(err)
	}
	_, err = onTable(t, threeJobs, 0, Options{Cluster: cluster})
	if !strings.HasPrefix(fmt.Sprint(err), "nodes.yaml:3: node gpu-0: nvidia.com/gpu:") {
		t.Errorf("got %v", err)
	}
}
