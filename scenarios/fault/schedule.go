package fault

import (
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

const scheduleExample = `
apiVersion: chaos-mesh.org/v1alpha1
kind: Schedule
metadata: {name: restless, namespace: shop}
spec:
  schedule: "@every 30s"
  type: PodChaos
  podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}
`

// Schedule repeats a fault until the scenario's steps and their requests, loads and workloads have ended, and injects it at
// least once. Each time has victims of its own.
type Schedule struct {
	// Schedule is a cron expression in UTC, optionally with seconds, or @every with a duration.
	Schedule string `json:"schedule"`
	// StartingDeadlineSeconds and HistoryLimit are accepted, but have no effect: nothing is late, and nothing is kept.
	StartingDeadlineSeconds int `json:"startingDeadlineSeconds,omitempty" jsonschema:"minimum=0"`
	HistoryLimit            int `json:"historyLimit,omitempty" jsonschema:"minimum=0"`
	// ConcurrencyPolicy says whether the fault is injected again while the one before still lasts. The default is Forbid.
	ConcurrencyPolicy string `json:"concurrencyPolicy,omitempty" jsonschema:"enum=Forbid,enum=Allow"`
	Type              string `json:"type"`
	// Chaos is the spec of the repeated fault. In files, its field is named like the kind.
	Chaos Spec `json:"-"`

	times    cron.Schedule
	repeated *Fault
}

// chaosCron is the form of Chaos Mesh's cron expressions.
var chaosCron = cron.NewParser(cron.SecondOptional | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor)

func parseSchedule(d *document) (Spec, error) {
	s := &Schedule{}
	if n := d.node("type"); n != nil {
		s.Type = n.Value
	}
	if s.Type == "" || s.Type == "Workflow" || s.Type == "Schedule" {
		return nil, d.fail("spec.type", "%q: want the kind of a fault, such as PodChaos", s.Type)
	}
	rest, spec := without(d.chaos.Spec.Node, fieldOf(s.Type))
	if err := format.DecodeStrict(d.file, d.path("spec"), rest, s); err != nil {
		return nil, err
	}
	if strings.Contains(s.Schedule, "TZ=") { // The library would ask the host about the time zone.
		return nil, d.fail("spec.schedule", "%q: time zones are not simulated; the cluster's clocks show UTC", s.Schedule)
	}
	var err error
	if s.times, err = chaosCron.Parse(s.Schedule); err != nil {
		return nil, d.fail("spec.schedule", "%q is not a cron expression: %v", s.Schedule, err)
	}
	if s.times.Next(time.Unix(0, 0).UTC()).IsZero() {
		return nil, d.fail("spec.schedule", "%q never happens", s.Schedule)
	}
	if s.repeated, err = d.embedded(d.path("spec"), "type", s.Type, spec, rest.Line); err != nil {
		return nil, err
	}
	s.Chaos = s.repeated.spec
	return s, nil
}

func (s *Schedule) inject(i *injection) error {
	r := &repetition{Schedule: s, injection: i, run: i.World.run()}
	r.count.Schedule, i.done.repetitions, i.actsLater = s.Schedule, &r.count, true
	i.hit(fmt.Sprintf("%v: %s", s.repeated, s.Schedule), r.idle, r.stop)
	r.release = r.run.Hold()
	i.Cluster.Operator().Go("schedule "+i.id, r.repeat)
	return nil
}

// Repetitions counts what a Schedule has done at the times at which it was due.
type Repetitions struct {
	// Schedule is the cron expression.
	Schedule string
	// Fired counts injections, Forbidden the times at which the previous fault still lasted, and Missed failed injections.
	Fired, Forbidden, Missed int
	// OutOfWork is true if it stopped because the steps and their work had ended.
	OutOfWork bool
}

// Schedules returns the counts of a Schedule, or of the Schedules in a Workflow.
func (i *Injected) Schedules() (all []Repetitions) {
	if i.repetitions != nil {
		all = append(all, *i.repetitions)
	}
	for _, part := range i.parts {
		all = append(all, part.Schedules()...)
	}
	return all
}

// repetition is a Schedule on its way.
type repetition struct {
	*Schedule
	*injection
	run     Run
	release func() // lets the run end; called after the first time
	all     []*Injected
	lasting int // how many of all have not ended
	stopped bool
	count   Repetitions
}

func (r *repetition) now() time.Time { return r.Simulation.Start().Add(r.Simulation.Now().Duration()) }

// repeat injects the fault at each time of the schedule.
func (r *repetition) repeat(t *sim.Task) {
	for n := 1; ; n++ {
		t.Sleep(r.times.Next(r.now()).Sub(r.now()))
		if r.stopped || n > 1 && r.run.StepsDone() {
			r.count.OutOfWork = !r.stopped
			break
		}
		if r.lasting == 0 || r.ConcurrencyPolicy == "Allow" {
			release := r.run.Hold()
			r.once(t, n)
			release()
		} else {
			r.count.Forbidden++
		}
		if n == 1 {
			r.release()
		}
	}
}

// once injects the fault. If it cannot be injected the first time, the step fails; later its victims may be gone for a while.
func (r *repetition) once(t *sim.Task, n int) {
	done, err := r.repeated.Inject(t, r.World, fmt.Sprintf("%s/%d", r.id, n), r.namespace)
	if err != nil {
		r.count.Missed++
	}
	switch {
	case err != nil && n == 1:
		r.run.Fail(err)
		r.stopped = true
		return
	case err != nil:
		r.run.Note(fmt.Sprintf("time %d: %v", n, err))
		return
	}
	for _, victim := range done.Victims {
		r.run.Note(fmt.Sprintf("time %d: %s", n, victim))
	}
	r.count.Fired++
	r.done.direction = done.direction
	r.all = append(r.all, done)
	if len(done.lifts) == 0 {
		return
	}
	r.lasting++
	if r.repeated.Duration > 0 {
		release := r.run.Hold()
		r.Simulation.World().After(r.repeated.Duration, func() {
			r.lasting--
			done.Lift()
			release()
		})
	}
}

// stop ends the repetition and the faults that still last.
func (r *repetition) stop() {
	r.stopped = true
	for _, done := range r.all {
		done.Lift()
	}
}

// idle is the effect of all repetitions together.
func (r *repetition) idle() (text string) {
	if len(r.all) == 0 {
		return idle(fmt.Sprintf("the time of the schedule %q did not come", r.Schedule.Schedule))()
	}
	for _, done := range r.all {
		found := done.Idle()
		if len(found) == 0 {
			return ""
		}
		text = found[0]
	}
	return text
}
