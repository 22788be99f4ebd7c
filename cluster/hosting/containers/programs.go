package containers

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/launch"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
)

// Program is a real program that runs on each host of the control plane.
type Program struct {
	Component foreign.Component
	// File is empty in a replay.
	File string
	// Version is the release of Kubernetes that it was built from, or that its requests name. It is empty if neither says so.
	Version string
	// Emulates says that it is newer than the cluster, and was told to behave like the cluster's version.
	Emulates bool
	// Activity sums up its starts.
	Activity ControllerActivity
	// Starts have the static pod of their host as their Pod.
	Starts []*ControllerStart
	// Command has its arguments and files.
	Command launch.Command
	// Release is the version that is known before it starts.
	Release string

	// gates has an entry for each start.
	gates []*gate.Program
}

// MissedStep reports whether the clock of a host has jumped. That of a program cannot.
func (p *Program) MissedStep() bool {
	return slices.ContainsFunc(p.gates, func(g *gate.Program) bool { return g.State().MissedStep })
}

// Outside lists addresses other than the API's that the program has tried to reach.
func (p *Program) Outside() (all []string) {
	for _, g := range p.gates {
		all = append(all, g.State().Outside...)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// Programs returns the real programs of a cluster's control plane. Do not change them.
func (run *Runner) Programs() []*Program { return run.programs }

// Program returns the real program with the name of a process, such as kube-scheduler, or nil.
func (run *Runner) Program(name string) *Program {
	for _, p := range run.programs {
		if p.Component.Program() == name {
			return p
		}
	}
	return nil
}

func recordedPrograms(all []*Program) (recorded []recording.Program) {
	for _, p := range all {
		recorded = append(recorded, recording.Program{Component: string(p.Component), Version: p.Release})
	}
	return recorded
}
