package scheduler

import (
	"cmp"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// steps contains the row of the cost table for each step, and whether upstream takes it outside of its parallelizer.
var steps = [...]struct {
	row    string
	serial bool
}{
	framework.StepFilterPlugin:  {row: "scheduler.filter.plugin"},
	framework.StepScorePlugin:   {row: "scheduler.score.plugin"},
	framework.StepSelector:      {row: "scheduler.selector"},
	framework.StepSpreadNode:    {row: "scheduler.spread.node"},
	framework.StepSpreadPod:     {row: "scheduler.spread.pod"},
	framework.StepAffinityNode:  {row: "scheduler.affinity.node"},
	framework.StepAffinityTerm:  {row: "scheduler.affinity.term"},
	framework.StepAffinityMerge: {row: "scheduler.affinity.merge", serial: true},
	framework.StepPreemptPod:    {row: "scheduler.preempt.pod"},
}

// stageNames are the values of the label extension_point.
var stageNames = [...]string{
	framework.StagePreFilter: "PreFilter", framework.StageFilter: "Filter", framework.StagePostFilter: "PostFilter",
	framework.StagePreScore: "PreScore", framework.StageScore: "Score",
}

// defaultParallelism is the number of upstream's workers (framework/parallelize/parallelism.go).
const defaultParallelism = 16

// serialShare is the part of the workers' CPU time that does not get shorter with more of them, as a divisor: starting and awaiting
// them, allocating their results, and contention. It was fitted on two cores, where a half came closer than a quarter.
const serialShare = 2

// attemptsPerCollection is how many attempts fill the scheduler's heap. With 100 to 3000 nodes, go_gc_duration_seconds_count rose by
// one every 13 to 86 attempts.
const attemptsPerCollection = 40

// ops are the operations that a scheduler charges.
type ops struct {
	cycle, filter, preempt, bind, event, gc host.Op
	steps                                   [len(steps)]host.Op
	// score contains the operations to charge for scoring a node, by profile.
	score map[string][]host.Op
}

func newOps(p *host.Process) ops {
	o := ops{
		cycle: p.Op(opCycle), filter: p.Op(opFilter), preempt: p.Op(opPreempt), bind: p.Op(opBind), event: p.Op(opEvent), gc: p.Op(opGC),
		score: map[string][]host.Op{},
	}
	for i := range steps {
		o.steps[i] = p.Op(steps[i].row)
	}
	return o
}

// charge spends the CPU time that kube-scheduler takes for the computation, for one stage after another.
func (a *attempt) charge(t *sim.Task, w runtime.Work) {
	s, p, profile := a.s, a.s.process, a.fw.ProfileName()
	if s.attempts++; s.attempts%attemptsPerCollection == 0 {
		p.CollectGarbage(s.ops.gc)
	}
	p.ComputeParallel(t, p.Bill(s.ops.cycle, 1), 0, 1)
	var stages [len(stageNames)]struct {
		runs             bool
		serial, parallel time.Duration
	}
	bill := func(stage framework.Stage, op host.Op, units int64, serial bool) {
		if units == 0 {
			return
		}
		if stages[stage].runs = true; serial {
			stages[stage].serial += p.Bill(op, units)
		} else {
			stages[stage].parallel += p.Bill(op, units)
		}
	}
	bill(framework.StageFilter, s.ops.filter, int64(w.Filtered), false)
	bill(framework.StagePostFilter, s.ops.preempt, int64(a.cycle.DryRuns), false)
	for _, op := range s.ops.score[profile] {
		bill(framework.StageScore, op, int64(w.Scored), false)
	}
	for _, e := range a.cycle.Efforts() {
		bill(e.Stage, s.ops.steps[e.Step], e.Count, steps[e.Step].serial)
	}
	stages[framework.StagePreFilter].runs, stages[framework.StagePreScore].runs = true, w.Scored > 0
	for i, stage := range stages {
		if !stage.runs {
			continue
		}
		began := p.Monotonic()
		if stage.serial+stage.parallel > 0 {
			shared := stage.parallel / serialShare
			p.ComputeParallel(t, stage.serial+shared, stage.parallel-shared, cmp.Or(s.config.Parallelism, defaultParallelism))
		}
		s.metrics.ExtensionPoint(stageNames[i], framework.Success, profile, time.Duration(p.Monotonic()-began))
	}
}
