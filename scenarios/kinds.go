package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// stepKinds lists the kinds of steps. Each is a type with a file of its own, which decodes, validates and runs it. To add
// one, implement action and add it here.
var stepKinds = []format.Action{Kubectl{}, Nodes{}, Chaos{}, Workload{}, Jobs{}, Demand{}, Requests{}, Lookup{}, Etcd{}, Wait(""), ReplacePods(""), Helm{}}

// StepKinds returns a value of each kind of step.
func StepKinds() []format.Action { return slices.Clone(stepKinds) }

// action is a kind of step. Its value is what the file says, and doesn't change.
type action interface {
	format.Action
	// prepare parses everything that the action consists of, such as commands and expressions, before the run begins.
	// Errors are *format.Error; plan.problem makes them.
	prepare(p *plan, s *plannedStep) (operation, error)
}

// operation is an action that is ready to run.
type operation interface {
	// String describes it in one line for the report.
	String() string
	// disturbs reports whether it changes the cluster, so that the time until the cluster has converged again is measured.
	disturbs() bool
	// perform runs it, and returns what it printed.
	perform(r *run, t *sim.Task, s *step) (output string, err error)
}

// reporter reports what is wrong with a field.
type reporter = func(field, format string, args ...any)
