package scenarios

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/effects"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/traffic"
	"github.com/fauxkube/fauxkube/sim"
)

// act is a time at which a step disturbed the cluster. Most steps act once, when they begin. A Schedule, a Workflow and a
// fault that waits for writes act later, and may do so several times.
type act struct {
	step *step
	at   sim.Time
	// stoppedReceivers is the value of traffic.StoppedReceivers just before.
	stoppedReceivers int
	// fault is nil unless the step injects faults.
	fault *fault.Injected
}

func (r *run) newAct(s *step) act {
	return act{step: s, at: r.simulation.Now(), stoppedReceivers: traffic.StoppedReceivers(r.traffic)}
}

// Acts implements fault.Observer.
func (f faultRun) Acts() func(*fault.Injected) {
	a := f.run.newAct(f.step)
	return func(done *fault.Injected) {
		a.fault = done
		f.step.acts, f.step.touched = append(f.step.acts, a), append(f.step.touched, done.Objects...)
		f.run.lastFault = f.run.simulation.Now()
		f.run.judge.FaultActed(f.run.settling.Detection(done.Objects, done.Lasts()))
	}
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

// workGoesOn reports whether the requests, loads or workloads of finished steps have not reached their end yet.
func (r *run) workGoesOn() bool {
	now := r.simulation.Now()
	if r.store != nil {
		return r.now() < r.store.spec.Duration.Duration()
	}
	for _, s := range r.steps {
		l, ok := s.operation.(lasting)
		if !ok || !s.hasEnded {
			continue
		}
		d, _ := l.lasts()
		if sends, ok := l.(sender); ok && sends.For > 0 {
			d = sends.For // Without the wait for the last responses.
		}
		if now < s.ended.Add(d) {
			return true
		}
	}
	return now < r.lastDeparture()
}

// lastDeparture returns when the last object of a workload leaves. Workloads that last beyond the timeout are not waited for.
func (r *run) lastDeparture() (last sim.Time) {
	for _, l := range r.loads {
		if leaves := l.LastDeparture(); leaves <= r.limit {
			last = max(last, leaves)
		}
	}
	return last
}

func (s *step) schedules() (all []fault.Repetitions) {
	for _, done := range s.injected {
		all = append(all, done.Schedules()...)
	}
	return all
}

// reportSchedules adds how often each Schedule fired.
func (r *run) reportSchedules(report *reports.Report) {
	endless := slices.IndexFunc(r.steps, func(s *step) bool {
		sends, ok := s.operation.(sender)
		return ok && s.hasBegan && sends.For == 0 && sends.Count == 0
	})
	for _, s := range r.steps {
		for _, x := range s.schedules() {
			report.Schedules = append(report.Schedules, reports.Schedule{Step: s.ID, Expression: x.Schedule, Fired: x.Fired, Forbidden: x.Forbidden, Missed: x.Missed})
			text := fmt.Sprintf("step %s: the schedule %q fired %s", s.title(), x.Schedule, layout.Count(x.Fired, "time"))
			if x.Forbidden > 0 {
				text += fmt.Sprintf("; %s the previous fault still lasted", layout.Count(x.Forbidden, "time"))
			}
			if x.Missed > 0 {
				text += fmt.Sprintf("; %s it could not be injected", layout.Count(x.Missed, "time"))
			}
			note := reports.Note{Kind: reports.Remark, Code: reports.CodeScheduleFired, Subject: s.ID, Message: text}
			if x.OutOfWork && endless >= 0 {
				note.Kind, note.Code = reports.Skipped, reports.CodeScheduleEnded
				note.Message += fmt.Sprintf("; it did not go on during the requests of step %s, which have no end: set their field for", r.steps[endless].title())
			}
			report.AddNote(note)
		}
	}
}

// idleFaults returns the faults that had no effect.
func idleFaults(steps []*step) (all []effects.FaultStep) {
	for _, s := range steps {
		for _, done := range s.injected {
			if idle := done.Idle(); len(idle) > 0 {
				all = append(all, effects.FaultStep{ID: s.ID, Title: s.title(), MayFail: s.MayFail, Touched: s.touched, Idle: idle})
			}
		}
	}
	return all
}
