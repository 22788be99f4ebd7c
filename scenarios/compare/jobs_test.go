package compare

import (
	"math"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

func TestSchedulersAreComparedByTheirJobs(t *testing.T) {
	size := jobs.Resources{MilliCPU: 4000, MemoryBytes: 1 << 34}
	preempting := scenarioOfTable(&jobs.Table{Nodes: []*corev1.Node{traces.Node("a", size), traces.Node("b", size)}, Jobs: []jobs.Job{
		{Duration: 200 * time.Second, Members: 2, Each: size},
		{Submit: 100 * time.Second, Duration: 50 * time.Second, Members: 1, Priority: 1, Each: size},
	}}, nil, jobs.Failures{})
	plain := scenarioOfTable(&jobs.Table{}, nil, jobs.Failures{})
	plain.Metadata.Name = "plain"
	plain.Spec.Steps = []format.Step{{Do: steps.Kubectl{Commands: format.Commands{"create job render --image=busybox -- sleep 345"}}}}
	s, err := NewClusters(Options{
		Scenarios: []string{"both"}, Schedulers: []string{"most-allocated"}, Seeds: []uint64{1}, Decides: "makespan_seconds",
		Load: func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{preempting, plain}, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	d, err := All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range d.Runs() {
		want := 355.0
		if r.Scenario == "jobs" { // The second job preempts the first, which then starts again.
			draws, rows := sim.New(sim.Config{Seed: 1, NoWatchdog: true}), preempting.Spec.Steps[0].Do.(steps.Jobs).Table.Jobs
			rows = jobs.Variation{Window: 2, Pace: 1, Delay: 20 * time.Second}.Draw(rows, draws.Stream("jobs/jobs"))
			draws.Close()
			want = (rows[1].Submit + rows[1].Duration + rows[0].Duration).Seconds() + 5
		}
		if took, undone := value(t, r, "makespan_seconds"), value(t, r, undoneMetric.Name); math.Abs(took-want) > 10 || undone != 0 {
			t.Errorf("%s: the Jobs took %v s, and %v were not done", r.Scenario, took, undone)
		}
	}
}
