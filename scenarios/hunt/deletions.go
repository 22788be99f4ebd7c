package hunt

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// This file is about the check that a controller's own faults do not make it delete objects that it otherwise keeps.

func courseOf(state *controllercheck.State, commands []command) controllercheck.Course {
	c := controllercheck.Course{State: state}
	for _, command := range commands {
		c.Commands = append(c.Commands, command.Began)
	}
	slices.Sort(c.Commands)
	return c
}

// comparison is what remains of a run's findings after it has been compared with runs without faults, and what that has added.
type comparison struct {
	findings []reports.Finding
	// stated begins with what spec.endState needs for the first finding that isComparative.
	stated   []format.ObjectState
	warnings []reports.Note
	// uncompared is Result.Uncompared.
	uncompared string
}

func isComparative(f *reports.Finding) bool {
	return isOtherEndState(*f) || f.Code == reports.CodeDeletedUnderFault
}

// compare judges the end state and the deletions of a run. Deletions come first, since they often cause the other differences.
func (c *EndStateCheck) compare(ctx context.Context, s *scenarios.Scenario, run *scenarios.Execution, report *reports.Report, watch func(*sim.Simulation)) (result comparison, err error) {
	state, stated := run.EndState()
	result.stated = stated
	result.findings, result.uncompared, err = c.judge(ctx, s, state, report, watch)
	commands := commandsOf(s, report, c.Added)
	if err != nil || c.History == nil || result.uncompared == endedOtherwise || !keepOrder(c.Commands, commands) {
		return result, err
	}
	losses, err := c.History.Losses(c.Reference, courseOf(state, commands), func(until float64) (*controllercheck.State, error) {
		bare, _, err := runToEnd(ctx, c.withoutFaults(s, seconds(until)+afterSteps), report.Seed, nil, watch)
		return bare, err
	})
	for _, l := range slices.Backward(losses) {
		if f := l.Finding; l.Precious {
			result.findings, result.stated = slices.Insert(result.findings, 0, f), slices.Insert(result.stated, 0, l.Stated)
		} else if !slices.ContainsFunc(result.warnings, func(n reports.Note) bool { return n.Subject == f.Subject }) {
			result.warnings = append(result.warnings, reports.Note{Kind: reports.Remark, Code: f.Code, Subject: f.Subject, Objects: f.Objects, Message: f.Object + ": " + f.Message})
		}
	}
	return result, err
}
