package convergence

import (
	"cmp"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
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
	// OverallLimit cuts a wait for which the user has set no deadline.
	OverallLimit = 6 * time.Hour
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

// Goal says what a caller of Pending waits for. By default, that is a verdict on the whole cluster.
type Goal struct {
	// Horizon is the time up to which a cluster that is as desired keeps running for what is scheduled in it. An open doubt, such as a
	// first death or a leak, is followed beyond it.
	Horizon sim.Time
	// StateOnly waits for nothing more once the desired state has held for the quiet period.
	StateOnly bool
	// Unmet means that the caller waits for a condition of its own, which is false. It last acted at Since. Patience, if not 0, replaces
	// that of the tracker.
	Unmet    bool
	Since    sim.Time
	Patience time.Duration
}

// Pending is the rule for waiting: go on while something makes progress or is due. Periodic work, and retries of what keeps failing, are
// neither.
func (t *Tracker) Pending(a *judges.Agenda, g Goal) {
	const reacts, converges = "the cluster reacts to the last change", "the cluster reaches its desired state"
	deaths, horizon := t.restarts(), min(g.Horizon, a.Limit)
	switch since, settled := t.Since(); {
	case g.Unmet:
		a.Watch(max(g.Since, t.health.Progress()).Add(cmp.Or(g.Patience, t.Patience())), converges)
		t.due(a, a.Limit, horizon)
		return
	case settled && g.StateOnly:
		a.Watch(max(since, t.disturbed).Add(t.Quiet()), reacts)
		return
	case settled:
		changed := t.health.Progress() // Each restart changes the state, which is no progress.
		if !deaths.KeepsDying() {
			changed = t.lastSettled
			a.Add(t.Scheduled(horizon), "a CronJob is due")
			t.troublesAhead(a)
		}
		changed = max(changed, t.disturbed)
		a.Watch(changed.Add(t.Quiet()), reacts)
		for _, d := range t.timers().windows {
			a.Watch(min(changed.Add(d.In), horizon), "%s", d.What)
		}
		t.due(a, horizon, horizon)
		t.decisiveTimersAhead(a)
	default:
		if a.Watch(deaths.Patience, converges); !deaths.KeepsDying() {
			a.Watch(since.Add(t.Patience()), converges)
		} else if t.hasLostPod(since) { // Its replacement is no progress, but would be a finding of its own before it has started.
			a.Watch(since.Add(reaction), converges)
		}
		t.due(a, a.Limit, horizon)
	}
	deaths.Pending(a)
	schedules := t.cronJobs()
	for _, w := range schedules.CronJobs {
		one := schedules
		one.CronJobs = []*health.Workload{w}
		a.UpTo(max(horizon, t.inDoubtUntil(w)), one.Pending)
	}
}
