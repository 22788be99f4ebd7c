package scenarios

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/sim"
)

func viewOf(r *run) judges.Run {
	return judges.Run{Progress: runProgress{r}, Simulation: r.simulation, Cluster: r.cluster, Scenario: r.plan.scenario}
}

// runProgress implements judges.Progress.
type runProgress struct{ r *run }

func (v runProgress) StepsDone() bool { return v.r.stepsDone() }

func (v runProgress) lastStep() (ended sim.Time) {
	for _, s := range v.r.steps {
		ended = max(ended, s.ended)
	}
	return ended
}

func (v runProgress) Failed() bool {
	_, failed := v.r.judge.FirstFailure()
	return failed
}

func (v runProgress) Undecided() bool { return v.r.judge.Undecided() }

func (v runProgress) Settled() bool {
	_, settled := v.r.settling.Since()
	return settled
}

func (v runProgress) Broken() bool                    { return v.r.ending.Broken }
func (v runProgress) Stopped() bool                   { return v.r.partial != "" }
func (v runProgress) HasDuration() bool               { return v.r.options.Duration > 0 }
func (v runProgress) AwaitsLift() bool                { return v.r.lifts > 0 }
func (v runProgress) LastFault() sim.Time             { return v.r.lastFault }
func (v runProgress) Closing() bool                   { return v.r.closing.begun }
func (v runProgress) ClosingSince() sim.Time          { return v.r.closing.from }
func (v runProgress) Quiet() time.Duration            { return v.r.quiet() }
func (v runProgress) SettleLimit() time.Duration      { return v.r.settling.Patience() }
func (v runProgress) Since(at sim.Time) time.Duration { return v.r.since(at) }
