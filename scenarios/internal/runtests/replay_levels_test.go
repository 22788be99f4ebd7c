package runtests_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim/host"
)

// tick is the unit of the tables' times. Even a control plane without costs has timers, such as those of kubelets and back-offs. Their
// delays add up to less than half a tick.
const tick = time.Minute

// family is a kind of random table with its scheduler.
type family struct {
	name, profile       string
	members, priorities int32
	shares, preempts    bool
	// activates means that a plugin retries gangs as soon as there is room.
	activates bool
}

const noPreemption = "disabled: [{name: DefaultPreemption}]"

var families = []family{
	{name: "queueing", members: 1, priorities: 1},
	{name: "preemption", members: 1, priorities: 1000, preempts: true},
	{name: "gangs and priorities", members: 3, priorities: 3, profile: "plugins: {multiPoint: {" + noPreemption + "}}"},
	{name: "shares", members: 2, priorities: 1, shares: true, profile: "plugins: {multiPoint: {enabled: [{name: BestFit}]}}"},
	{name: "backfilling", members: 3, priorities: 1, activates: true,
		profile: "plugins: {multiPoint: {enabled: [{name: JobQueue}]}}, pluginConfig: [{name: JobQueue, args: {discipline: easy}}]"},
}

func TestBothLevelsPlaceJobsAlike(t *testing.T) { compareLevels(t, 1, 1) }

func compareLevels(t *testing.T, firstSeed, lastSeed uint64) {
	for _, f := range families {
		t.Run(f.name, func(t *testing.T) {
			var waited, preempted, gangWaited bool
			for seed := firstSeed; seed <= lastSeed; seed++ {
				c, want := f.draw(t, seed)
				if got := inWholeCluster(t, c); placements(got) != placements(want) {
					t.Errorf("seed %d: whole cluster\n%s\nalone\n%s", seed, placements(got), placements(want))
				}
				for _, r := range want.Records {
					waited, preempted, gangWaited = waited || r.Waited > 0, preempted || r.Lost > 0, gangWaited || r.Waited > 0 && r.Job.Members > 1
				}
			}
			if !waited || preempted != f.preempts || gangWaited != (f.members > 1) {
				t.Errorf("the tables show too little: a job waited: %v, a gang waited: %v, a job was preempted: %v", waited, gangWaited, preempted)
			}
		})
	}
}

// draw adds random jobs to a table, except those that would cause a race. It returns the table's outcome with the scheduler alone.
func (f family) draw(t *testing.T, seed uint64) (c alone.Config, outcome *jobs.Outcome) {
	settings := scheduler.DefaultSettings()
	settings.MaxInUnschedulable = 1000 * tick // A periodic retry moves a pod behind younger ones.
	file := "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\npodMaxBackoffSeconds: 1\nprofiles: [{" + f.profile + "}]"
	s, err := config.Load(f.name, []byte(file), config.Options{Ties: "name", Settings: &settings})
	if err != nil {
		t.Fatal(err)
	}
	size := jobs.Resources{MilliCPU: 16000, MemoryBytes: 1 << 36, GPUs: 4}
	c = alone.Config{Seed: seed, Scheduler: s, Nodes: []*corev1.Node{traces.Node("a", size), traces.Node("b", size), traces.Node("c", size)}}
	r, submit := rand.New(rand.NewPCG(seed, 0)), time.Duration(0)
	for len(c.Jobs) < 14 {
		j := jobs.Job{
			Submit: submit, Duration: time.Duration(3+r.IntN(25)) * tick, Members: 1 + r.Int32N(f.members), Priority: r.Int32N(f.priorities),
			Each: jobs.Resources{MilliCPU: 1000 + 1000*r.Int64N(5), MemoryBytes: 1 << 30, GPUs: 1 + r.Int32N(4), GPUMilli: 1000},
		}
		if f.shares && j.Each.GPUs == 1 {
			j.Each.GPUMilli = 100 + 100*r.Int32N(8)
		}
		c.Jobs, submit = append(c.Jobs, j), submit+tick
		result, err := alone.Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		if f.hasRace(result.Records, outcome) {
			c.Jobs = c.Jobs[:len(c.Jobs)-1]
		} else {
			outcome = &result.Outcome
		}
	}
	return c, outcome
}

// hasRace reports whether timers would decide the order of events in a whole cluster. before is the outcome without the last job.
func (f family) hasRace(records []jobs.Record, before *jobs.Outcome) bool {
	var victims int32
	for i, ends := range records {
		if victims += ends.Preemptions; i < len(records)-1 {
			victims -= before.Records[i].Preemptions
		}
		var byTimer, atOnce int // how the jobs are retried that wait when this one ends
		for k, other := range records {
			switch {
			case k != i && (other.End == ends.End || other.Job.Submit == ends.End):
				return true
			case other.Job.Submit > ends.End || other.Start < ends.End:
			case other.Job.Members > 1 && !f.activates:
				if ends.Job.Members > 1 && other.Start < ends.End+tick/2 { // The timer may fire when only some members have left.
					return true
				}
				byTimer++
			default:
				atOnce++
			}
		}
		// Each gang has a timer of its own, and the members of a gang leave one after another.
		if byTimer > 1 || ends.Job.Members > 1 && atOnce > 0 {
			return true
		}
	}
	return victims > 1 // They leave and return one after another.
}

func inWholeCluster(t *testing.T, c alone.Config) *jobs.Outcome {
	s := load(t, "", "", "", "")
	s.Spec.Steps[0].Do = steps.Jobs{Table: &jobs.Table{Jobs: c.Jobs, Nodes: c.Nodes}}
	e, err := scenarios.Start(s, scenarios.Options{Seed: c.Seed, Topology: func(t *cluster.Topology) { t.Scheduler = c.Scheduler }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	costs := host.Costs(e.Simulation())
	for _, row := range costs.Report() {
		if err := costs.Override(row.Name, host.Cost{}); err != nil && !row.Assumed {
			t.Fatal(err)
		}
	}
	outcome := e.FollowJobs()
	if r, err := e.Finish(t.Context()); err != nil {
		t.Fatal(err)
	} else if !r.Held() {
		t.Fatal(r.Findings())
	}
	return outcome()
}

func placements(o *jobs.Outcome) string {
	var b strings.Builder
	ticks := func(d time.Duration) int { return int((d - o.Records[0].Job.Submit).Round(tick) / tick) }
	for _, r := range o.Records {
		var nodes []string
		for _, i := range r.Nodes {
			nodes = append(nodes, o.Nodes[i].Name)
		}
		slices.Sort(nodes)
		fmt.Fprintf(&b, "at %d, %d GPUs, priority %d: %s %d-%d on %v, %d preemptions\n",
			ticks(r.Job.Submit), r.Job.Each.GPUs, r.Job.Priority, r.State, ticks(r.Start), ticks(r.End), nodes, r.Preemptions)
	}
	return b.String()
}
