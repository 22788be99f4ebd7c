package desired

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// QuietPeriod is how long every desired state must have held, at least, until nothing is pending.
	QuietPeriod = time.Minute
	// Patience covers what controllers do without announcing it: pods tolerate a dead node for 5 minutes, and its volumes are detached
	// after 6.
	Patience = 10 * time.Minute
	// HuntPatience is longer than the longest back-off of a work queue, 1000 s, which controllers reach during long faults.
	HuntPatience = 20 * time.Minute
)

// Patience returns how long a cluster that is not as desired may go without progress.
func (t *Tracker) Patience() time.Duration {
	if t.Simulation.Mode() == sim.Hunt {
		return HuntPatience
	}
	return Patience
}

// Quiet returns how long every desired state must have held: longer than the grace period after which a silent node shows, which is 50 s
// by default.
func (t *Tracker) Quiet() time.Duration {
	if s := t.Cluster.Topology().ControllerManager; s != nil {
		return max(QuietPeriod, s.NodeLifecycle.MonitorGracePeriod+10*time.Second)
	}
	return QuietPeriod
}

// LastDisturbance returns the latest time that Disturbed has got.
func (t *Tracker) LastDisturbance() sim.Time { return t.disturbed }

// Disturbed records that a step or a fault has acted at a time.
func (t *Tracker) Disturbed(at sim.Time) { t.disturbed = max(t.disturbed, at) }

// Reaction is how long nodes and controllers take to act on what is due.
const Reaction = 30 * time.Second

// StartTime is how long a pod may take to start before that is a finding where others come and go.
const StartTime = time.Minute

// Restarts returns the judge of the containers and pods that have died.
func (t *Tracker) Restarts() judges.RestartsJudge {
	return judges.RestartsJudge{Record: t.health, Patience: max(t.health.Progress(), t.disturbed).Add(t.Patience())}
}
