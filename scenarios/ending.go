package scenarios

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// closing is the last phase of a run. It begins when everything is decided, and lasts until the cluster has converged.
type closing struct {
	begun bool
	from  sim.Time
	look  sim.Timer
	// latest is when every wait is cut: at the user's timeout, or else at the overall limit.
	latest sim.Time
}

// armLimits bounds the run's simulated time from step time 0.
func (r *run) armLimits() {
	world, began := r.simulation.World(), r.simulation.Now()
	r.closing.latest = began.Add(ending.OverallLimit)
	if d := r.options.Duration; d > 0 {
		world.After(d, func() { r.end(expectations.Ending{Why: fmt.Sprintf("the run was cut off at %v", d)}) })
		return
	}
	timeout := r.plan.Scenario.Spec.Timeout.Duration()
	if timeout == 0 {
		timeout = steps.DefaultTimeout + r.plan.TimeToPlace()
	}
	r.limit = began.Add(timeout)
	if !hasDefaultTimeout(r.plan.Scenario) || r.limit > r.closing.latest || r.store != nil {
		r.closing.latest = r.limit
	}
	if e := r.options.experiment; e != nil { // The failed run may have gone on beyond the timeout.
		r.limit = max(r.limit, min(began.Add(e.least+time.Second), r.closing.latest))
	}
	var expire func()
	expire = func() {
		if hasDefaultTimeout(r.plan.Scenario) && r.work.IsReplaying() { // A replay notices a stall itself.
			world.After(timeout, expire)
			return
		}
		now := r.simulation.Now()
		if until := max(r.limit, r.overtime()); until > now {
			world.After(until.Sub(now), expire)
			return
		}
		e := expectations.Ending{Why: fmt.Sprintf("the scenario's timeout of %v was reached", timeout), TimedOut: true}
		if more := now.Sub(began) - timeout; more > 0 {
			e.Why += fmt.Sprintf(" and had been extended by %v", more.Round(time.Second))
		}
		if r.stepsDone() && !r.judge.Undecided() {
			e = expectations.Ending{} // Everything is decided; only the wait for convergence is cut short.
		}
		r.end(e)
	}
	world.After(timeout, expire)
}

// overtime returns until when a run goes on that has reached its timeout. Faults and arrivals that outlast the limit get no more time:
// they can cause progress for ever.
func (r *run) overtime() sim.Time {
	switch {
	case r.simulation.Now() >= r.closing.latest || r.lifts > 0 || r.lastFault > r.limit || len(r.work.Loads) > 0 && !r.stepsDone():
		return 0
	case r.closing.begun && r.stepsDone() && !r.judge.Undecided():
		return r.pending()
	}
	return r.awaitUnmet(0)
}

// awaitUnmet returns until when a step or an expectation without a deadline of the user's may still succeed. It moves the run's limit so
// that the closing phase can follow.
func (r *run) awaitUnmet(patience time.Duration) sim.Time {
	a := &judges.Agenda{Now: r.simulation.Now(), Limit: r.closing.latest}
	if r.endRule.Pending(a, ending.Goal{Unmet: true, Patience: patience}); a.Until > 0 {
		r.limit = max(r.limit, min(a.Until.Add(r.quiet()+r.desired.Patience()), a.Limit))
	}
	return a.Until
}

// extension returns how much more time an expectation with a default deadline gets. That deadline has allowed for the progress of the
// first minute.
func (r *run) extension() time.Duration {
	return r.awaitUnmet(desired.Patience - desired.QuietPeriod).Sub(r.simulation.Now())
}

// end ends the run after the current step of the kernel.
func (r *run) end(e expectations.Ending) {
	if r.ended {
		return
	}
	r.ended, r.endedAt, r.ending = true, r.simulation.Now(), e
	r.simulation.Stop(nil)
}

// fail ends the run because it cannot continue.
func (r *run) fail(why string, args ...any) {
	if !r.started {
		r.problem = fmt.Sprintf(why, args...)
	}
	r.end(expectations.Ending{Why: fmt.Sprintf(why, args...), Broken: true})
}

func (r *run) stepsDone() bool {
	for _, s := range r.steps {
		if !s.HasEnded && s.heldBy == nil {
			return false
		}
	}
	return !r.script.open
}

// endIfDone ends the run if everything is decided. It is called whenever that may have changed.
func (r *run) endIfDone() {
	if !r.started || r.ended || r.options.Duration > 0 || r.lifts > 0 || !r.stepsDone() || r.judge.Undecided() {
		return
	}
	if _, failed := r.judge.FirstFailure(); failed {
		r.end(expectations.Ending{})
		return
	}
	if r.store != nil {
		r.store.considerEnd()
		return
	}
	now := r.simulation.Now()
	if !r.closing.begun {
		r.closing.begun, r.closing.from = true, now
		if r.causes.firstFailed != nil { // The verdict is known. The other objects only get the time to start.
			r.closing.latest = min(r.closing.latest, now.Add(r.quiet()+r.desired.Patience()))
		}
	}
	r.simulation.Cancel(r.closing.look)
	if until := r.pending(); until > now {
		r.closing.look = r.simulation.World().After(until.Sub(now), r.endIfDone)
		return
	}
	r.end(expectations.Ending{})
}

// pending returns until when the run has to go on.
func (r *run) pending() sim.Time {
	r.desired.Disturbed(max(r.closing.from, r.lastFault))
	a := &judges.Agenda{Now: r.simulation.Now(), Limit: r.closing.latest}
	awaitsCluster := r.work.Recording() == nil || r.desired.HasUnconverged(r.work.MayBeUnfinished)
	if awaitsCluster {
		r.endRule.Pending(a, ending.Goal{Horizon: r.limit, StateOnly: r.options.EndWhenQuiet || r.causes.firstFailed != nil})
	}
	if r.work.Recording() != nil {
		r.awaitOwnChanges(a)
	}
	a.Watch(r.work.LastDeparture(r.limit).Add(time.Second), "the last object of a workload leaves")
	r.panel.await(a)
	if a.Until == 0 && awaitsCluster {
		r.endRule.Overdue(a)
	}
	return a.Until
}

// awaitOwnChanges limits the end of a replay to what the scenario itself has done. The recorded cluster may never come to rest, so the run
// asks again soon whether the scenario's objects have.
func (r *run) awaitOwnChanges(a *judges.Agenda) {
	const lookEvery = 10 * time.Second
	a.Until = min(a.Until, a.Now.Add(lookEvery))
	if last := max(r.work.LastOwnChange(), r.lastFault); last > 0 {
		a.Watch(last.Add(r.quiet()), "the cluster reacts to the last step")
	}
}

func (r *run) quiet() time.Duration { return r.desired.Quiet() }

func hasDefaultTimeout(s *Scenario) bool { return s.Spec.Timeout == 0 || s.TimeoutExtensible }
