package compare

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/userpolicy"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// wantStarts checks the seconds at which four jobs start under a candidate. Each job has two members, which fill the only node.
func wantStarts(t *testing.T, o Options, want ...float64) {
	t.Helper()
	candidate, err := o.find(o.Schedulers[0])
	if err != nil {
		t.Fatal(err)
	}
	node := &corev1.Node{Status: corev1.NodeStatus{Allocatable: api.Quantities("cpu", "2", "memory", "4Gi", "pods", "10")}}
	node.Name = "a"
	programs := userpolicy.NewLauncher(t.Context(), 7)
	defer programs.Close()
	c := alone.Config{Nodes: []*corev1.Node{node}, Scheduler: candidate.config, Started: programs.Serve}
	for _, j := range []struct{ submit, duration int }{{0, 100}, {1, 50}, {2, 20}, {99, 10}} {
		c.Jobs = append(c.Jobs, jobs.Job{
			Submit: time.Duration(j.submit) * time.Second, Duration: time.Duration(j.duration) * time.Second, Members: 2, Each: jobs.Resources{MilliCPU: 1000},
		})
	}
	result, err := alone.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	var got []float64
	for _, r := range result.Records {
		got = append(got, r.Start.Seconds())
	}
	if !slices.Equal(got, want) {
		t.Errorf("jobs start at %v, want %v", got, want)
	}
}

func withProgram(t *testing.T, interpreter, script string) (o Options) {
	t.Helper()
	if exec.CommandContext(t.Context(), interpreter, "-c", "").Run() != nil {
		t.Skip("needs " + interpreter)
	}
	if err := o.AddProgram(fmt.Sprintf("%s '%s'", interpreter, script), nil); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestAnExpressionOrdersTheQueue(t *testing.T) {
	wantStarts(t, Options{Schedulers: []string{ideaFile(t, "a.cel", "-job.estimate")}}, 0, 130, 110, 100)
	wantStarts(t, Options{Schedulers: []string{ideaFile(t, "a.cel", "-job.submit")}}, 0, 100, 150, 170)
}

func TestThePythonExample(t *testing.T) {
	wantStarts(t, withProgram(t, "python3", "../examples/policy.py"), 0, 120, 100, 170)
}

func TestProgramsHearOfEachChangeOnce(t *testing.T) {
	script := ideaFile(t, "fcfs.sh", `read m; echo "$m" >"$0.log"; echo '{"version":1}'; n=0; id=0
while read m; do
  echo "$m" >>"$0.log"; n=$((n+1)); start=
  case "$m" in *'"free":{"cpu":2,'*) id=$((id+1)); start='{"id":'$id',"nodes":["a","a"]}';; esac
  echo '{"round":'$n',"start":['$start']}'
done`)
	wantStarts(t, withProgram(t, "sh", script), 0, 100, 150, 170)
	log, err := os.ReadFile(script + ".log")
	if err != nil {
		t.Fatal(err)
	}
	// No round follows the start of the last job.
	for text, want := range map[string]int{`{"version":1,"seed":7}`: 1, `"waiting"`: 4, `"running"`: 3, `"gone"`: 3, `"free"`: 7} { //sim:unordered checks each
		if got := strings.Count(string(log), text); got != want {
			t.Errorf("%s is there %d times, want %d:\n%s", text, got, want, log)
		}
	}
}
