package scenarios

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// step adds the run's own records to what the operation of a step has recorded.
type step struct {
	*steps.Step
	done   sim.Signal
	output string
	// heldBy is the failed step of a unit for which this one waits.
	heldBy *step
	// failedRow is the line of a unit's step in the report, as it was at the failure.
	failedRow *reports.Step
	// allowed is the error of a step that may fail.
	allowed string
	// faultEnded is when the last of the step's faults ended.
	faultEnded *float64
	// later is what the faults did after the step had ended.
	later []string
	// kubectl is nil until the step needs a client.
	kubectl *client.Client
	// acts are the times at which the step has disturbed the cluster.
	acts []act
	// holds counts the faults of the step that keep the run going, and undoneBy are the steps that undo it.
	holds    int
	undoneBy []*step
	// filter is nil without outsideFaults.
	filter *disturbance.Filter
}

// add makes a planned step part of the run.
func (r *run) add(planned *steps.Planned) *step {
	s := &step{Step: r.work.Add(planned)}
	r.steps, r.byID[s.ID] = append(r.steps, s), s
	return s
}

// perform waits for the step's time, does what it says, and tells everybody.
func (r *run) perform(t *sim.Task, s *step) {
	r.awaitTurn(t, s)
	if r.stepsEnd != 0 && r.simulation.Now() >= r.stepsEnd {
		return
	}
	r.stepBegins(s)
	output, err := s.Operation.Perform(stepRun{r, s}, t, s.Step)
	if err == nil && s.GoTest == format.GoTestSettle {
		err = r.awaitRecovery(t)
	}
	stepRun{r, s}.Changes().End()
	s.output = refs.Reword(output)
	if err != nil && (s.tolerates(err) || s.disturbedSince(s.Began)) {
		s.allowed, err = err.Error(), nil
	}
	if err != nil {
		s.Failure, s.Err = err.Error(), err
		s.Ended, s.HasEnded = r.simulation.Now(), true
		r.exhibits.AddStep(s.ID, r.endOf(s), s.Touched)
		if s.Unit != "" {
			r.failUnitStep(s)
			return
		}
		if s.isUndecided() {
			r.fail("step %s was not decided", s.Title())
			return
		}
		r.fail("step %s failed", s.Title())
		return
	}
	r.stepEnds(s)
	r.exhibits.AddStep(s.ID, r.endOf(s), s.Touched)
	s.done.Set()
}

// tolerates reports whether mayFail covers an error. A Go test sets it for all faults, but only because they may find no target.
func (s *step) tolerates(err error) bool {
	return s.MayFail && (!isScripted(s) || !fault.IsInvalid(err))
}

// endOf returns the value of --at for the end of a step. The ID of a step without a name would mean nothing to a reader.
func (r *run) endOf(s *step) string {
	if s.Name == "" {
		return r.since(s.Ended).String()
	}
	return s.ID
}

// awaitTurn sleeps until the step's time, or until its predecessor has ended and the pause is over. It also waits for those in Needs.
func (r *run) awaitTurn(t *sim.Task, s *step) {
	turnWait := sim.GivenWait("the time until a later step", "")
	if s.Name != "" {
		turnWait.Name = "the pause before step " + s.Name
	}
	if s.Previous == nil {
		r.announceStep(s.At.Duration())
		t.For(turnWait).Sleep(s.At.Duration())
	} else {
		t.Wait(sim.Forever, &r.byID[s.Previous.ID].done)
	}
	if pause := s.After.Pause.Duration(); pause > 0 {
		r.announceStep(pause)
		t.For(turnWait).Sleep(pause)
	}
	for _, id := range s.Needs {
		t.Wait(sim.Forever, &r.byID[id].done)
	}
	if delay := r.options.experiment.delayOf(s.ID, r.now()); delay > 0 {
		r.announceStep(delay)
		t.For(turnWait).Sleep(delay)
	}
}

func (r *run) stepBegins(s *step) {
	s.Began, s.HasBegan = r.simulation.Now(), true
	r.current = s
	r.logStep(s, sim.LogEntry{Text: "begins: " + s.Operation.String(), IsStart: true})
	if s.Disturbs() {
		r.stepTotals.Begin(r.records, s.ID)
		if _, isFault := s.Operation.(steps.Injections); !isFault { // Faults tell when they act.
			s.acts = []act{r.newAct(s)}
		}
	}
	r.countSince(s.ID)
	r.beginDisturbance(s)
	r.judge.StepBegan(s.ID)
	r.records.StepBegan(s.ID)
	if s.BeginsGroup != "" {
		r.records.StepBegan(s.BeginsGroup)
		r.judge.StepBegan(s.BeginsGroup)
	}
	s.BeginChanges(stepRun{r, s}.Changes()) // The scopes that last until this step are closed by now, and so leave it out.
	if _, sends := s.Operation.(steps.Sender); sends || s.Disturbs() {
		r.records.Pods.StepBegan(s.ID)
	}
}

func (r *run) stepEnds(s *step) {
	s.Ended, s.HasEnded = r.simulation.Now(), true
	r.logStep(s, sim.LogEntry{Text: "is done"})
	r.records.Pods.StepEnded(s.ID)
	r.endDisturbance(s)
	r.judge.StepEnded(s.ID)
	r.records.StepEnded(s.ID)
	if s.EndsGroup != "" {
		r.records.StepEnded(s.EndsGroup)
		r.judge.StepEnded(s.EndsGroup)
	}
	if r.options.StepEnded != nil {
		r.options.StepEnded(s.ID)
	}
	r.endIfDone()
}

// logStep tells the run's log of a step. Nothing that the simulation knows of has caused it.
func (r *run) logStep(s *step, e sim.LogEntry) {
	if log := r.simulation.Log(); log != nil {
		r.simulation.World().Because(0)
		e.Component = "step " + s.ID
		r.causes.record.NoteStep(log.Add(e), s.ID)
	}
}

func (r *run) seconds(at sim.Time) *float64 {
	s := r.since(at).Seconds()
	return &s
}

// stepRun is the run as one step and its faults see it. It implements steps.Run, fault.Run and fault.Observer.
type stepRun struct {
	run  *run
	step *step
}

func (f stepRun) Cluster() *cluster.Cluster { return f.run.cluster }

func (f stepRun) Simulation() *sim.Simulation { return f.run.simulation }

func (f stepRun) Work() *steps.Work { return f.run.work }

func (f stepRun) Judge() *expectations.Judge { return f.run.judge }

func (f stepRun) Tracker() *desired.Tracker { return f.run.desired }

func (f stepRun) AwaitsLift() bool { return f.run.lifts > 0 }

func (f stepRun) IsDefined(kind *api.Resource) bool { return f.run.definitions.IsDefined(kind) }

func (f stepRun) BeforeChange() { f.run.review.BeforeChange() }

func (f stepRun) Sends(c *requests.Client) { f.run.disturbed.Sends(f.step.ID, c) }

func (f stepRun) Faults() *fault.World {
	return &fault.World{Simulation: f.run.simulation, Cluster: f.run.cluster, Run: f, Observer: f, Kubectl: f.Kubectl()}
}

func (f stepRun) Prolong(d time.Duration) {
	if r := f.run; hasDefaultTimeout(r.plan.Scenario) {
		r.limit, r.closing.latest = r.limit.Add(d), r.closing.latest.Add(d)
	}
}

// countSince lets all clients count the requests since the beginning of a step, which also ends aggregation.
func (r *run) countSince(step string) {
	if r.work.Traffic != nil {
		r.work.Traffic.Disturb()
	}
	if !slices.Contains(r.plan.CountedSince, step) {
		return
	}
	for _, c := range r.work.Clients {
		c.CountSince(step)
	}
}

// announceStep ends aggregation shortly before a step begins, so that it meets requests in progress.
func (r *run) announceStep(in time.Duration) {
	if r.work.Traffic != nil {
		r.simulation.World().After(in-requests.SettleTime, r.work.Traffic.Disturb)
	}
}
