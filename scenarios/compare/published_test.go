package compare

import (
	"slices"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// What the comparison adds to a scenario, such as convergence, is not among its own measures.
func TestTheHeaderNamesTheScenariosOwnMeasures(t *testing.T) {
	o := throttled(t, `{metric: energy_kilowatt_hours, max: 9}, {metric: create_to_schedule, percentile: 90, max: 1m},
    {metric: energy_kilowatt_hours, min: 0}`)
	o.Decides, o.Further = "create_to_schedule", []string{"pod_startup_p50"}
	d := comparedOn(t, o)
	if got, want := d.Scenarios[0].Measures, []string{totalEnergy, "create_to_schedule"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if d.Hides("s", totalEnergy) || !d.Hides("s", power) {
		t.Error("want energy to be shown, and power not")
	}
	fast, slow := d.Runs()[0].Latency, d.Runs()[1].Latency
	if fast.Pods != 24 || slow.Pods != 24 || slices.Max(fast.Micros) > 2e6 || slices.Max(slow.Micros) < 5e6 {
		t.Errorf("the latencies are %v and %v", fast, slow)
	}
}

func TestWaitsOfTheSchedulerAloneIncludePodsWithoutANode(t *testing.T) {
	early, late := &jobs.Job{}, &jobs.Job{Submit: time.Hour}
	var result alone.Result
	result.Records = []jobs.Record{
		{Job: early, State: jobs.Unfinished, Waited: 9}, {Job: late, State: jobs.NeverFits},
		{Job: late, State: jobs.Finished, Waited: 1, Nodes: []int32{0}}, {Job: late, State: jobs.Unfinished, Waited: 5},
	}
	if waits, unfinished := podWaits(&result, time.Hour); !slices.Equal(waits, []time.Duration{1, 5}) || unfinished != 1 {
		t.Errorf("got %v, of which %d have no node", waits, unfinished)
	}
}
