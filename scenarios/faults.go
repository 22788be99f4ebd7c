package scenarios

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/sim"
)

// act is a time at which a step disturbed the cluster. Most steps act once, when they begin. A Schedule, a Workflow and a
// fault that waits for writes act later, and may do so several times.
type act struct {
	step *step
	at   sim.Time
	// stoppedReceivers is the value of judges.StoppedReceivers just before.
	stoppedReceivers int
	// fault and firing are nil unless the step injects faults.
	fault  *fault.Injected
	firing *episodes.Firing
}

func (r *run) newAct(s *step) act {
	return act{step: s, at: r.simulation.Now(), stoppedReceivers: judges.StoppedReceivers(r.work.Traffic)}
}

// disturbances returns the acts of all steps at a time or later, in order.
func (r *run) disturbances(from sim.Time) (all []act) {
	for _, s := range r.steps {
		for _, a := range s.acts {
			if a.at >= from {
				all = append(all, a)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b act) int { return cmp.Compare(a.at, b.at) })
	return all
}

// Hold implements fault.Run.
func (f stepRun) Hold() (release func()) {
	f.run.lifts++
	f.step.holds++
	return func() {
		f.run.lifts--
		f.step.holds--
		f.run.faultEnds(f.step)
		f.run.endIfDone()
	}
}

// StepsDone implements fault.Run.
func (f stepRun) StepsDone() bool { return !f.step.Added && f.run.stepsDone() && !f.run.workGoesOn() }

// Note implements fault.Run.
func (f stepRun) Note(text string) { f.step.later = append(f.step.later, text) }

// Fail implements fault.Run.
func (f stepRun) Fail(err error) {
	if f.step.tolerates(err) {
		f.step.allowed = err.Error()
		return
	}
	f.step.Failure = err.Error()
	f.run.fail("step %s failed", f.step.Title())
}

// Acts implements fault.Observer.
func (f stepRun) Acts() func(*fault.Injected) {
	a := f.run.newAct(f.step)
	a.firing = f.Changes().Fires()
	return func(done *fault.Injected) {
		a.fault = done
		f.step.acts, f.step.Touched = append(f.step.acts, a), append(f.step.Touched, done.Objects...)
		f.run.lastFault = f.run.simulation.Now()
		if f.step.isOver() { // The fault has waited for its moment, so the recovery begins now.
			f.run.disturbed.Begin(f.step.ID, f.step.Disturbance)
			f.run.disturbed.End(f.step.ID)
		}
		detection := f.run.desired.Detection(done.Objects, done.Lasts())
		targets := slices.Clone(done.Objects)
		for _, name := range done.Harm().Machines {
			targets = append(targets, refs.To(api.Nodes, name))
		}
		if a.firing.Acted(targets, detection, done.Lasts()); done.Harm().Aspects&(decision.CPU|decision.Memory) != 0 {
			a.firing.Stresses()
		}
		f.run.judge.FaultActed(done.Objects, detection)
	}
}

// Lifts implements fault.Observer.
func (f stepRun) Lifts(done *fault.Injected) {
	for _, a := range f.step.acts { // A fault that has only waited for its moment has none, and needs no repair.
		if a.fault == done {
			a.firing.Lifts()
		}
	}
}

// faultEnds records that one of a step's faults is over.
func (r *run) faultEnds(s *step) {
	r.lastFault = r.simulation.Now()
	s.faultEnded = r.seconds(r.simulation.Now())
	r.endDisturbance(s)
}

// workGoesOn reports whether the clients of the store, or what finished steps have started, are still at work.
func (r *run) workGoesOn() bool {
	now := r.simulation.Now()
	if r.store != nil {
		return r.now() < r.store.spec.Duration.Duration()
	}
	return r.work.GoesOn(now, r.limit)
}

// faultsOf returns the faults of a step that have changed something.
func faultsOf(s *step, described *past.Step) (all []past.Disturbance) {
	if !described.Fault {
		return nil
	}
	for _, a := range s.acts {
		harm := a.fault.Harm()
		if harm.Aspects == 0 || a.fault.ChangedNothing() {
			continue
		}
		h := past.Disturbance{
			Step: described, What: "injected " + harm.Name, From: a.at, To: max(harm.Lifted, a.at), Aspects: harm.Aspects,
			Objects: a.fault.Objects, Delay: harm.Delay,
		}
		if a.fault.Lasts() {
			h.To = past.Never
		}
		for _, name := range harm.Machines {
			h.Objects = append(h.Objects, refs.To(api.Nodes, name))
		}
		for _, p := range harm.Processes {
			h.Processes = append(h.Processes, past.Process{Program: p.Program(), Machine: p.Machine().Name()})
		}
		all = append(all, h)
	}
	return all
}
