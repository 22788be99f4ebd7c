package endstate

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// This file is about the check that a controller's own faults do not make it delete objects that it otherwise keeps.

func CourseOf(state *controllercheck.State, commands []surveys.Command) controllercheck.Course {
	c := controllercheck.Course{State: state}
	for _, command := range commands {
		c.Commands = append(c.Commands, command.Began)
	}
	slices.Sort(c.Commands)
	return c
}

// Comparison is what remains of a run's findings after it has been compared with runs without faults, and what that has added.
type Comparison struct {
	Findings []reports.Finding
	// Stated begins with what spec.endState needs for the first finding that IsComparative.
	Stated   []format.ObjectState
	Warnings []reports.Note
	// Uncompared says why the end state was not compared.
	Uncompared string
}

// Compare judges the end state and the deletions of a run. Deletions come first, since they often cause the other differences.
func Compare(
	ctx context.Context, c *EndStateCheck, s *scenarios.Scenario, run *scenarios.Execution, report *reports.Report,
	watch func(*sim.Simulation),
) (result Comparison, err error) {
	state, stated := run.EndState()
	result.Stated = stated
	result.Findings, result.Uncompared, err = Judge(ctx, c, s, state, report, watch)
	commands := surveys.CommandsOf(s, report, c.Added)
	if err != nil || c.History == nil || result.Uncompared == endedOtherwise || !keepOrder(c.Commands, commands) {
		return result, err
	}
	losses, err := c.History.Losses(c.Reference, CourseOf(state, commands), func(until float64) (*controllercheck.State, error) {
		bare, _, err := RunToEnd(ctx, c.withoutFaults(s, timeline.Seconds(until)+timeline.AfterSteps), report.Seed, nil, watch)
		return bare, err
	})
	for _, l := range slices.Backward(losses) {
		if f := l.Finding; l.Precious {
			result.Findings, result.Stated = slices.Insert(result.Findings, 0, f), slices.Insert(result.Stated, 0, l.Stated)
		} else if !slices.ContainsFunc(result.Warnings, func(n reports.Note) bool { return n.Subject == f.Subject }) {
			result.Warnings = append(result.Warnings, reports.Note{
				Kind: reports.Remark, Code: f.Code, Subject: f.Subject, Objects: f.Objects, Message: f.Object + ": " + f.Message,
			})
		}
	}
	return result, err
}
