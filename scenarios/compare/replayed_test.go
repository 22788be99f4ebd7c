package compare

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func fileWithText(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func recordedOn(t *testing.T, cluster string, whole bool) Options {
	t.Helper()
	c, err := compose.FromCluster(fileWithText(t, "cluster.json", cluster), compose.ClusterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return Options{Cluster: c, Schedulers: []string{"fcfs"}, Loads: []string{Recorded}, WholeCluster: whole}
}

func TestSeedsVaryTheStepAlikeForAllCandidates(t *testing.T) {
	job := jobs.Job{Duration: 1000 * time.Second, Members: 1, Each: jobs.Resources{MilliCPU: 1}}
	one := scenarioOfTable(&jobs.Table{Jobs: []jobs.Job{job}}, nil, jobs.Failures{})
	s, err := NewClusters(Options{
		Scenarios: []string{"jobs"}, Schedulers: []string{"default", "fcfs"}, Seeds: []uint64{1, 3},
		Load: func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{one}, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	took := func(scheduler string, seed uint64) float64 {
		r, err := s.Run(t.Context(), Cell{Scheduler: scheduler, Scenario: "jobs", Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		return valueInRun(r, "makespan_seconds")
	}
	if a, same, other := took("default", 1), took("fcfs", 1), took("default", 3); math.Abs(a-same) > 2 || math.Abs(a-other) < 5 {
		t.Errorf("took %v s, %v with another scheduler, and %v with another seed", a, same, other)
	}
}

func TestOrdersSeeAllJobsOfAnInstantAndTheirNames(t *testing.T) {
	byName := fileWithText(t, "name.cel", "job.name == 'b' && job.submit == 0 ? 1 : 0")
	for _, whole := range []bool{false, true} {
		o := Options{Schedulers: []string{"sjf", byName}, Loads: []string{Recorded}, WholeCluster: whole}
		for _, r := range runsOfTable(t, "name,submit,duration,gpus\na,0,200,8\nb,0,10,16\n", 2, o) {
			if wait := valueInRun(r, "waiting_seconds_mean"); wait < 5 || wait > 9 {
				t.Errorf("%s, whole cluster %v: jobs waited %v s, want about 5", r.Scheduler, whole, wait)
			}
		}
	}
}

func TestWhatNeverFitsAWholeCluster(t *testing.T) {
	const node = `{"apiVersion":"v1","kind":"Node","metadata":{"name":%q},"spec":{"unschedulable":%v},"status":{"capacity":%[3]s,"allocatable":%[3]s,
"conditions":[{"type":"Ready","status":"True"}]}}`
	const size = `{"cpu":"4","memory":"16Gi","pods":"110"}`
	const pod = `,{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"default"},"status":{"phase":"Running"},
"spec":{"nodeName":"b","containers":[{"name":"c","image":"nginx","resources":{"requests":{"cpu":"2"}}}]}}`
	twin := func(cordoned bool, more string) string {
		return `{"apiVersion":"v1","kind":"List","items":[` + fmt.Sprintf(node, "a", false, size) + "," + fmt.Sprintf(node, "b", cordoned, size) + more + "]}"
	}
	for cluster, want := range map[string]bool{
		twin(true, ""): true, twin(false, pod): true, twin(false, ""): false,
		`{"cluster":{"autoscaler":"cluster-autoscaler","nodePools":[{"name":"g","count":1,"autoscaling":{"min":1,"max":3}}]}}`: false,
	} {
		r := runsOfTable(t, "submit,duration,cpus,members\n0,10,1,1\n1,10,3,2\n", 0, recordedOn(t, cluster, true))[0]
		if slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == codeJobsNeverFit }) != want || len(r.Findings) > 0 {
			t.Errorf("%s: notes %v, findings %v", cluster, r.Notes, r.Findings)
		}
	}
}

func TestTablesRefuseGPUsThatNeedClaims(t *testing.T) {
	for _, whole := range []bool{false, true} {
		o := recordedOn(t, `{"cluster":{"nodePools":[{"name":"g","count":1,"devices":[{"driver":"gpu.nvidia.com","name":"gpu","count":4}]}]}}`, whole)
		if _, err := onTable(t, threeJobs, 0, o); err == nil || !strings.Contains(err.Error(), "DRA devices") {
			t.Errorf("whole cluster %v: %v", whole, err)
		}
	}
}

func TestMessagesShowSharesOfGPUs(t *testing.T) {
	if got := asks(&jobs.Job{Each: jobs.Resources{GPUs: 1, GPUMilli: 600}}); !strings.HasSuffix(got, "gpus 0.6") {
		t.Error(got)
	}
}
