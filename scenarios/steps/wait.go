package steps

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/sim"
)

// Wait is a step that waits until a CEL expression holds.
type Wait string

// Field implements format.Action.
func (Wait) Field() string { return "wait" }

// Description implements format.Action.
func (Wait) Description() string { return "Wait until this CEL expression is true." }

// Validate implements format.Action.
func (w Wait) Validate(report func(field, format string, args ...any)) {
	if w == "" {
		report("", "want an expression")
	}
}

func (w Wait) prepare(p *Preparation, s *Planned) (Operation, error) {
	program, err := p.CompileExpression(string(w))
	if err != nil {
		return nil, p.Problem(s.Line, s.Field+".wait", err)
	}
	switch p.RoleOf(s.Step) {
	case format.RoleLeftAlone:
		return idling{Condition{program}}, nil
	case format.RoleRest:
		return resting{Condition{program}}, nil
	}
	return Condition{program}, nil
}

// idling is the step of LeftAlone.
type idling struct{ Condition }

func (idling) String() string { return "nothing is done to the cluster until now" }

// Condition is the compiled expression of a step that waits.
type Condition struct{ *expressions.Program }

func (c Condition) String() string { return "wait for " + c.Text }

func (Condition) Disturbs() bool { return false }

func (c Condition) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	limit := s.Within.Duration()
	if limit == 0 {
		limit = sim.Forever
	}
	began := r.Simulation().Now()
	left := func() time.Duration {
		if limit == sim.Forever {
			return limit
		}
		return max(limit-r.Simulation().Now().Sub(began), 0)
	}
	for {
		wait := r.Judge().Await(c.Program)
		wasFalse := !wait.IsSet()
		if wasFalse {
			if err := s.await(t, wait, left()); err != nil {
				return "", err
			}
		}
		switch refuted, wrong := wait.Refuted(t, wasFalse, left()); {
		case len(wrong) > 0:
			err := fmt.Errorf("the status of %v still does not show a fault after %v, so it cannot meet %s", wrong[0], s.Within, c.Text)
			return "", &stepError{err, reports.ReasonTimedOut, wrong, nil}
		case refuted:
			s.Touched = nil
		case wasFalse:
			return "", nil
		default:
			return "", s.await(t, wait, left())
		}
	}
}

// await waits until an expression holds, for as long as limit.
func (s *Step) await(t *sim.Task, wait *expectations.Wait, limit time.Duration) error {
	s.Waiting = wait
	program, atOnce := wait.Program(), wait.IsSet()
	if t.Wait(limit, s.Waiting) < 0 {
		s.Waiting.Look() // The time alone may have changed its value.
	}
	s.Waiting.Stop()
	for _, call := range program.Found.Calls() {
		if call.Key != "" {
			s.Touched = append(s.Touched, refs.To(call.Resource, call.Key))
		}
	}
	if s.Waiting.Err != nil || !s.Waiting.IsSet() {
		return s.waitError(program)
	}
	if atOnce {
		s.Waiting.WarnIfEarly(s.ID)
	}
	s.NeverFound, s.Waiting = s.Waiting.Unfound(), nil
	return nil
}

// waitError is the error of a wait whose expression is false or cannot be evaluated.
func (s *Step) waitError(program *expressions.Program) error {
	objects, value := s.Waiting.Problem()
	if s.Waiting.Err != nil {
		return &stepError{fmt.Errorf("%s cannot be evaluated: %w", program.Text, s.Waiting.Err), "EvaluationError", objects, nil}
	}
	return &stepError{fmt.Errorf("still false after %v: %s%s", s.Within, program.Text, s.WaitState()), reports.ReasonTimedOut, objects,
		value}
}

// WaitState is what an expression that does not hold looks like.
func (s *Step) WaitState() string {
	text := ""
	if s.Waiting.Absent != "" {
		text += "; " + s.Waiting.Absent
	}
	for _, side := range s.Waiting.Explain() {
		text += "; " + side
	}
	return text
}

// resting is the step between two deployments. It ends when the cluster has been at rest for a time, or at its limit.
type resting struct{ Condition }

func (resting) String() string { return "wait until the cluster is at rest" }

func (resting) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	const (
		rest      = 30 * time.Second // An autoscaler looks twice in this time.
		lookEvery = 2 * time.Second
	)
	for {
		t.Sleep(lookEvery)
		now := r.Simulation().Now()
		since, settled := r.Tracker().Since()
		if settled && now.Sub(max(since, s.Began)) >= rest || now.Sub(s.Began) >= s.Within.Duration() {
			return "", nil
		}
	}
}
