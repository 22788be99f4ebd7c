package ending

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// OverallLimit cuts a wait for which the user has set no deadline.
const OverallLimit = 6 * time.Hour

// Rule says how long a run has to go on.
type Rule struct {
	// FindsOrphans says that the run reports objects without an owner, and must therefore wait for the garbage collector.
	FindsOrphans bool
	// MeasuresConvergence says that the run has such a measure, to which every late reaction to a step matters.
	MeasuresConvergence bool
	// Watches reports whether an expectation without a verdict reads a kind, or with nil whether there is such an expectation.
	Watches func(*api.Resource) bool

	state      *desired.Tracker
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	health     *health.Record
	// tainted is when the taints of each node changed last.
	tainted map[string]sim.Time
	// asked is the last outlook of the cluster. usageChanged is when a container last reached the end of its described usage.
	asked        *timers
	usageChanged sim.Time
	// sightings has timers by their texts.
	sightings map[string]sighting
}

// NewRule returns the rule for the cluster that a tracker follows.
func NewRule(state *desired.Tracker) *Rule {
	s, c := state.Simulation, state.Cluster
	return &Rule{
		FindsOrphans: s.Mode() == sim.Hunt, state: state, simulation: s, cluster: c, health: health.Of(c), tainted: map[string]sim.Time{},
		sightings: map[string]sighting{},
	}
}

// Commit notes new taints. The rule must see a commit before the tracker does, whose callback may ask it.
func (r *Rule) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		if node, ok := c.Changes[i].New.(*corev1.Node); ok {
			if old, _ := c.Changes[i].Old.(*corev1.Node); old == nil || !slices.Equal(old.Spec.Taints, node.Spec.Taints) {
				r.tainted[node.Name] = r.simulation.Now()
			}
		}
	}
}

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
func (r *Rule) Pending(a *judges.Agenda, g Goal) {
	const reacts, converges = "the cluster reacts to the last change", "the cluster reaches its desired state"
	deaths, horizon := r.state.Restarts(), min(g.Horizon, a.Limit)
	switch since, converged := r.state.Since(); {
	case g.Unmet:
		a.Watch(max(g.Since, r.health.Progress()).Add(cmp.Or(g.Patience, r.state.Patience())), converges)
		r.due(a, a.Limit, horizon)
		return
	case converged && g.StateOnly:
		a.Watch(max(since, r.state.LastDisturbance()).Add(r.state.Quiet()), reacts)
		return
	case converged:
		changed := r.health.Progress() // Each restart changes the state, which is no progress.
		if !deaths.KeepsDying() {
			changed = r.state.LastConverged()
			a.Add(r.lastSchedule(horizon), "a CronJob is due")
			r.failuresAhead(a)
		}
		changed = max(changed, r.state.LastDisturbance())
		a.Watch(changed.Add(r.state.Quiet()), reacts)
		for _, d := range r.timers().windows {
			a.Watch(min(changed.Add(d.In), horizon), "%s", d.What)
		}
		r.due(a, horizon, horizon)
		r.decisiveTimersAhead(a)
	default:
		if a.Watch(deaths.Patience, converges); !deaths.KeepsDying() {
			a.Watch(since.Add(r.state.Patience()), converges)
		} else if r.hasLostPod(since) { // Its replacement is no progress, but would be a finding of its own before it has started.
			a.Watch(since.Add(desired.Reaction), converges)
		}
		r.due(a, a.Limit, horizon)
	}
	deaths.Pending(a)
	schedules := r.state.CronJobs()
	for _, w := range schedules.CronJobs {
		one := schedules
		one.CronJobs = []*health.Workload{w}
		a.UpTo(max(horizon, r.inDoubtUntil(w)), one.Pending)
	}
}

// hasLostPod reports whether a whole pod has died since a time.
func (r *Rule) hasLostPod(since sim.Time) bool {
	return slices.ContainsFunc(r.health.Troubled(), func(w *health.Workload) bool {
		return slices.ContainsFunc(w.Series, func(s *health.Series) bool { return s.Last.Container == "" && s.At >= since })
	})
}
