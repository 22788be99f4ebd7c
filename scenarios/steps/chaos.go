package steps

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/sim"
)

var faultWait = sim.FaultWait("the duration of a fault")

// Chaos is a step that injects a fault. It is done when the fault is in place.
type Chaos format.Chaos

// Field implements format.Action.
func (Chaos) Field() string { return "chaos" }

// Description implements format.Action.
func (Chaos) Description() string {
	return "Inject a fault, written in the format of Chaos Mesh. The step ends as soon as the fault is in place."
}

// Validate implements format.Action. Package fault validates the document when the step is prepared.
func (Chaos) Validate(func(field, format string, args ...any)) {}

// ActsOnStore implements format.StoreAction.
func (Chaos) ActsOnStore() {}

func (c Chaos) prepare(p *Preparation, s *Planned) (Operation, error) {
	if c.File == "" {
		f, err := fault.Parse(p.Scenario.File, s.Field+".chaos", (*format.Chaos)(&c))
		return Injections{{f, c.Metadata.Namespace, ""}}, err
	}
	if c.Kind != "" || c.APIVersion != "" || c.Spec.Node != nil {
		return nil, p.Problem(c.Line, s.Field+".chaos.file", errors.New("the file has the whole fault: remove the other fields"))
	}
	data, err := p.read(c.File)
	if err != nil {
		return nil, p.Problem(c.Line, s.Field+".chaos.file", err)
	}
	documents, err := format.DecodeChaos(c.File, data)
	if err != nil {
		return nil, err
	}
	var all Injections
	var problems []error
	for _, document := range documents {
		f, err := fault.Parse(c.File, "", document)
		if err != nil {
			problems = append(problems, err)
		}
		all = append(all, injection{f, document.Metadata.Namespace, c.File + ":" + strconv.Itoa(document.Line) + ": "})
	}
	return all, errors.Join(problems...)
}

// Injections are the faults of a step, each with the namespace in which its selectors look if they name none.
type Injections []injection

type injection struct {
	*fault.Fault
	namespace string
	source    string // the beginning of its notes: file and line, unless the step contains the document
}

func (all Injections) String() string {
	names := make([]string, len(all))
	for n, i := range all {
		names[n] = i.Fault.String()
	}
	return strings.Join(names, ", ")
}

func (Injections) Disturbs() bool { return true }

// Perform puts the faults in place, and has each lifted after its duration.
func (all Injections) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	var victims []string
	for n, i := range all {
		id := s.ID
		if n > 0 {
			id += "/" + strconv.Itoa(n)
		}
		done, err := i.Inject(t, r.Faults(), id, i.namespace)
		if err != nil {
			return strings.Join(victims, "\n"), err
		}
		victims = append(victims, done.Victims...)
		s.Injected = append(s.Injected, done)
		if i.Duration > 0 {
			release := r.Faults().Run.Hold()
			r.Simulation().World().For(faultWait).After(i.Duration, func() {
				done.Lift()
				release()
			})
		}
	}
	return strings.Join(victims, "\n"), nil
}

// DocumentsJudge returns the judge of what the documents of faults say.
func (w *Work) DocumentsJudge() *judges.DocumentsJudge {
	j := &judges.DocumentsJudge{}
	for _, s := range w.steps {
		faults, _ := s.Operation.(Injections)
		for _, i := range faults {
			j.All = append(j.All, judges.Document{
				Step: s.ID, Title: s.Title(), Field: s.Field + ".chaos.", Source: i.source, Notes: i.Notes(),
			})
		}
		for _, done := range s.Injected {
			j.All = append(j.All, judges.Document{Step: s.ID, Title: s.Title(), Notes: done.Notes()})
		}
	}
	return j
}

// Schedules returns the repetitions of the step's faults.
func (s *Step) Schedules() (all []fault.Repetitions) {
	for _, done := range s.Injected {
		all = append(all, done.Schedules()...)
	}
	return all
}

// FaultEnd is when a fault was lifted, or had done what it does.
func (s *Step) FaultEnd(now sim.Time) sim.Time {
	if !s.HasEnded {
		return now
	}
	end := s.Ended
	if all, ok := s.Operation.(Injections); ok {
		for _, i := range all {
			end = max(end, s.Ended.Add(i.Duration))
		}
	}
	return end
}

// SchedulesJudge returns the judge of the faults that repeat.
func (w *Work) SchedulesJudge() *judges.SchedulesJudge {
	j := &judges.SchedulesJudge{}
	for _, s := range w.steps {
		if sends, ok := s.Operation.(Sender); ok && s.HasBegan && sends.For == 0 && sends.Count == 0 {
			j.Endless = cmp.Or(j.Endless, s.Title())
		}
		for _, x := range s.Schedules() {
			j.All = append(j.All, judges.Schedule{Step: s.ID, Title: s.Title(), Repetitions: x})
		}
	}
	return j
}

// IdleFaults returns the faults that had no effect.
func (w *Work) IdleFaults() (all []judges.FaultStep) {
	for _, s := range w.steps {
		for _, done := range s.Injected {
			if idle := done.Idle(); len(idle) > 0 {
				all = append(all, judges.FaultStep{ID: s.ID, Title: s.Title(), MayFail: s.MayFail, Touched: s.Touched, Idle: idle})
			}
		}
	}
	return all
}

// IsFault reports whether a step may inject a fault.
func IsFault(s *Planned) bool {
	_, is := s.Do.(Chaos)
	return is || failsNodes(s) || s.GoTest != "" // A test can inject one at any time.
}
