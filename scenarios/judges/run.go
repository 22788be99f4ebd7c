package judges

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// Run is what every judge can read of a run.
type Run struct {
	Progress
	Simulation *sim.Simulation
	Cluster    *cluster.Cluster
	Scenario   *format.Scenario
}

// Progress says how far a run has come.
type Progress interface {
	// StepsDone reports whether all steps have ended.
	StepsDone() bool
	// Failed reports whether an expectation has failed.
	Failed() bool
	// Undecided reports whether an expectation is still open.
	Undecided() bool
	// Settled reports whether the cluster matches its desired state.
	Settled() bool
	// Broken reports whether the run has ended because it could not continue.
	Broken() bool
	// Stopped reports whether the run was stopped from outside.
	Stopped() bool
	// HasDuration reports whether the user has set the time at which the run ends.
	HasDuration() bool
	// AwaitsLift reports whether a fault is still to be lifted.
	AwaitsLift() bool
	// LastFault returns when a fault last acted or was lifted.
	LastFault() sim.Time
	// Closing reports whether everything is decided, so that the run only waits for the cluster.
	Closing() bool
	// ClosingSince returns when that wait began.
	ClosingSince() sim.Time
	// Quiet returns how long the desired state must hold for the run to end.
	Quiet() time.Duration
	// SettleLimit returns how long the run waits for that.
	SettleLimit() time.Duration
	// Since converts a time to the time since the steps began.
	Since(at sim.Time) time.Duration
}

// Seconds returns a time as reports have it.
func (r Run) Seconds(at sim.Time) *float64 {
	s := r.Since(at).Seconds()
	return &s
}
