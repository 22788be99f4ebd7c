package steps

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// kinds lists the kinds of steps. Each is a type with a file of its own, which decodes, validates and runs it. To add
// one, implement action and add it here.
var kinds = []format.Action{Kubectl{}, Nodes{}, Chaos{}, Workload{}, Jobs{}, Demand{}, Requests{}, Lookup{}, Etcd{}, Wait(""),
	ReplacePods(""), Helm{}, History{}}

// Kinds returns a value of each kind of step.
func Kinds() []format.Action { return slices.Clone(kinds) }

// action is a kind of step. Its value is what the file says, and doesn't change.
type action interface {
	format.Action
	// prepare parses everything that the action consists of, such as commands and expressions, before the run begins.
	// Errors are *format.Error; Preparation.Problem makes them.
	prepare(p *Preparation, s *Planned) (Operation, error)
}

// Operation is an action that is ready to run.
type Operation interface {
	// String describes it in one line for the report.
	String() string
	// Disturbs reports whether it changes the cluster, so that the time until the cluster has converged again is measured.
	Disturbs() bool
	// Perform runs it, and returns what it printed.
	Perform(r Run, t *sim.Task, s *Step) (output string, err error)
}

// reporter reports what is wrong with a field.
type reporter = func(field, format string, args ...any)

// MakesOwnPods reports whether a step may start pods that are in no manifest.
func (s *Planned) MakesOwnPods() bool {
	switch do := s.Do.(type) {
	case Kubectl:
		return slices.ContainsFunc(do.Commands, func(line string) bool { return len(kubectl.Scan(line).Flags("image")) > 0 })
	case Wait, Nodes, Chaos, Etcd:
		return false
	}
	return true
}
