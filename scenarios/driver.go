package scenarios

import (
	"context"
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// Driver adds steps to a run in such a way that a scenario with these steps has the same digest. It is for package hunttest.
type Driver struct{ *Execution }

// Drive is Start for a scenario whose last step has GoTest.
func Drive(s *Scenario, o Options) (Driver, error) {
	if s.Spec.Store != nil || len(s.Spec.Steps) == 0 || s.Spec.Steps[len(s.Spec.Steps)-1].GoTest == "" {
		return Driver{}, errors.New("want a scenario without spec.store whose last step has goTest")
	}
	e, err := Start(s, o)
	if err != nil {
		return Driver{}, err
	}
	e.script.driven = true
	e.steered = true
	return Driver{e}, nil
}

// Add adds a chaos, kubectl or wait step with GoTest. The run must have stopped where the step before has ended.
func (d Driver) Add(next format.Step) error {
	planned, err := d.plan.appendStep(next.Name, next)
	if err != nil {
		return err
	}
	planned.previous = d.last().plannedStep
	s := &step{plannedStep: planned}
	d.steps = append(d.steps, s)
	d.byID[s.ID] = s
	return nil
}

// Idle reports whether the last step has ended.
func (d Driver) Idle() bool { return d.last().hasEnded }

// Continue runs until the run ends, or stop returns true. stop is asked after each step of the kernel.
func (d Driver) Continue(ctx context.Context, stop func() bool) error {
	return d.advance(ctx, func() (sim.Time, bool) { return d.simulation.Now(), d.ended || stop() })
}

// Outcome returns the line of the report for a step, which must exist, and why its faults have had no effect. Secrets are not redacted.
func (d Driver) Outcome(name string) (row reports.Step, idle []string) {
	s := d.byID[name]
	for _, f := range s.injected {
		idle = slices.Concat(idle, f.Idle())
	}
	return d.row(s), idle
}

func (d Driver) last() *step { return d.steps[len(d.steps)-1] }
