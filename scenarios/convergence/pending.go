package convergence

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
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
	if t.simulation.Mode() == sim.Hunt {
		return HuntPatience
	}
	return Patience
}

// Quiet returns how long every desired state must have held: longer than the grace period after which a silent node shows, which is 50 s
// by default.
func (t *Tracker) Quiet() time.Duration {
	if s := t.cluster.Topology().ControllerManager; s != nil {
		return max(QuietPeriod, s.NodeLifecycle.MonitorGracePeriod+10*time.Second)
	}
	return QuietPeriod
}

// Disturbed records that a step or a fault has acted at a time.
func (t *Tracker) Disturbed(at sim.Time) { t.disturbed = max(t.disturbed, at) }

// Pending is the rule for waiting: go on while something makes progress or is due. Periodic work, and retries of what keeps failing, are
// neither.
func (t *Tracker) Pending(a *judges.Agenda) {
	deaths := t.restarts()
	switch since, settled := t.Since(); {
	case deaths.KeepsDying() && settled: // Each restart changes the state, which is no progress.
		a.Watch(max(t.disturbed, t.health.Progress()).Add(max(t.Quiet(), t.Hesitation())), "the cluster reacts to the last change")
	case deaths.KeepsDying():
		a.Watch(deaths.Patience, "the cluster reaches its desired state")
	case settled:
		a.Watch(max(t.lastSettled, t.disturbed).Add(max(t.Quiet(), t.Hesitation())), "the cluster reacts to the last change")
		a.Add(t.Scheduled(a.Limit), "a CronJob is due")
	default:
		a.Watch(max(since.Add(t.Patience()), deaths.Patience), "the cluster reaches its desired state")
	}
	for _, j := range []judges.Judge{deaths, t.cronJobs()} {
		j.Pending(a)
	}
	t.due(a)
}
