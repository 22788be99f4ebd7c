package scenarios

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/expectations"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/sim"
)

// closing is the last phase of a run. It begins when everything is decided, and lasts until the cluster has converged.
type closing struct {
	begun bool
	from  sim.Time
	look  sim.Timer
}

// armLimits bounds the run's simulated time from step time 0.
func (r *run) armLimits() {
	world := r.simulation.World()
	if d := r.options.Duration; d > 0 {
		world.After(d, func() { r.end(expectations.Ending{Why: fmt.Sprintf("the run was cut off at %v", d)}) })
		return
	}
	timeout := r.plan.scenario.Spec.Timeout.Duration()
	if timeout == 0 {
		timeout = DefaultTimeout + r.plan.timeToPlace()
	}
	r.limit = r.simulation.Now().Add(timeout)
	var expire func()
	expire = func() {
		if more := r.limit.Sub(r.simulation.Now()); more > 0 { // See extendReadiness.
			timeout += more
			world.After(more, expire)
			return
		}
		e := expectations.Ending{Why: fmt.Sprintf("the scenario's timeout of %v was reached", timeout), TimedOut: true}
		if r.stepsDone() && !r.judge.Undecided() {
			e = expectations.Ending{} // Everything is decided; only the wait for convergence is cut short.
		}
		r.end(e)
	}
	world.After(timeout, expire)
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
		if !s.hasEnded {
			return false
		}
	}
	return true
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
	disturbed := max(r.closing.from, r.lastFault)
	r.settling.Disturbed(disturbed)
	extendForDoubts(r)
	a := &judges.Agenda{Now: r.simulation.Now(), Limit: r.limit}
	since, settled := r.settling.Since()
	if settled && r.options.EndWhenQuiet {
		a.Watch(max(since, disturbed).Add(r.quiet()), "the cluster reacts to the last change")
	} else {
		r.settling.Pending(a)
	}
	a.Watch(r.lastDeparture().Add(time.Second), "the last object of a workload leaves")
	for _, j := range r.judges {
		if j != judges.Judge(r.lasting) || !r.options.EndWhenQuiet {
			j.Pending(a)
		}
	}
	return a.Until
}

func (r *run) quiet() time.Duration { return r.settling.Quiet() }
