package scenarios

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// Perform adds a step to a run whose steps have begun, and starts it. It also works after the run has ended. text is the YAML of a
// chaos, nodes, kubectl or wait step without a time, or a chaos document.
//
// Perform returns an error if the step is invalid. Otherwise the step runs while the simulation advances, and done is called from
// within the simulation when it has ended. The step is part of the report like those of the scenario.
func (e *Execution) Perform(text string, done func(output string, err error)) error {
	if !e.started || e.store != nil {
		return errors.New("steps can only be added to a cluster that has started")
	}
	planned, err := e.plan.addStep(text)
	if err != nil {
		return err
	}
	if e.plan.readsHeartbeats {
		e.simulation.DisturbUntil() // For the rest of the run.
	}
	e.steered = true
	s := &step{plannedStep: planned, added: true}
	e.steps, e.byID[s.ID] = append(e.steps, s), s
	e.operator().Go("step "+s.ID, func(t *sim.Task) {
		e.perform(t, s)
		if s.failure != "" {
			done(s.output, errors.New(s.failure))
			return
		}
		done(s.output, nil)
	})
	return nil
}

// addStep prepares a step for a cluster that is already running. The other kinds of steps need components that must be there from the start.
func (p *plan) addStep(text string) (*plannedStep, error) {
	const file = "step"
	decoded, err := format.DecodeStep(file, []byte(text), stepKinds)
	if err != nil {
		return nil, err
	}
	switch decoded.Do.(type) {
	case Chaos, Nodes, Kubectl, Wait:
	default:
		return nil, &format.Error{File: file, Line: decoded.Line, What: "only chaos, nodes, kubectl and wait steps can be added to a running cluster"}
	}
	if decoded.HasAt || decoded.At > 0 || decoded.After != (format.After{}) {
		return nil, &format.Error{File: file, Line: decoded.Line, What: "the step begins at once: remove at and after"}
	}
	return p.appendStep(file, decoded)
}

// appendStep prepares a step, and adds it to the plan. Errors name file.
func (p *plan) appendStep(file string, decoded format.Step) (*plannedStep, error) {
	original, extended := p.scenario, *p.scenario
	extended.Spec.Steps = slices.Concat(original.Spec.Steps, []format.Step{decoded})
	extended.File, extended.Read = file, func(path string) ([]byte, error) { return read(original, path) }
	all, err := extended.ExpandSteps(stepKinds)
	if err != nil {
		return nil, err
	}
	p.scenario = &extended // Errors then name the step instead of the scenario's file.
	defer func() { p.scenario = original }()
	planned := &plannedStep{Step: &all[len(all)-1]}
	if planned.operation, err = planned.Do.(action).prepare(p, planned); err != nil {
		return nil, p.redacted(err)
	}
	original.Spec.Steps = extended.Spec.Steps // The plan has its own copy of the scenario.
	p.steps, p.byID[planned.ID] = append(p.steps, planned), planned
	return planned, nil
}
