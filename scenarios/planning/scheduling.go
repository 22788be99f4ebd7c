package planning

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Scheduling is what a comparison needs to know about a scenario before it runs.
type Scheduling struct {
	// Scheduler is the scenario's own, with its feature gates and arguments. It is nil if all is at its default.
	Scheduler *config.Configuration
	// WorkEnds is true if the steps create work that finishes, such as Jobs or objects with a lifetime.
	WorkEnds  bool
	CostTable *reports.CostTable
	// ReplaysJobs is true if a step replays a table of jobs.
	ReplaysJobs bool
	// GPUDriver names a driver that offers GPUs through ResourceClaims, if there is one.
	GPUDriver string
}

// SchedulingOf returns the Scheduling of a scenario. Its errors are those of Check.
func SchedulingOf(s *format.Scenario) (Scheduling, error) {
	p, err := Compile(s)
	if err != nil {
		return Scheduling{}, err
	}
	ends := slices.ContainsFunc(p.AddOns.Manifests, func(m kubectl.Manifest) bool { return steps.RunsToCompletion(m.Object()) })
	replays := slices.ContainsFunc(p.Steps, steps.IsReplay)
	ends = ends || slices.ContainsFunc(p.Steps, (*steps.Planned).CreatesEndingWork)
	return Scheduling{Scheduler: p.Cluster.Scheduler, WorkEnds: ends, CostTable: p.Builder.CostTable(&p.Cluster), ReplaysJobs: replays,
		GPUDriver: p.GPUDriver()}, nil
}

// NodesOf returns the Nodes that a scenario's steps begin with, as cluster.Topology.Nodes does, and whether the cluster has an autoscaler.
func NodesOf(s *format.Scenario) (nodes []*corev1.Node, autoscaled bool, err error) {
	p, err := Compile(s)
	if err != nil {
		return nil, false, err
	}
	nodes, err = p.Cluster.Nodes()
	if err != nil {
		return nil, false, &format.Error{File: p.Scenario.File, Field: "spec.cluster", What: err.Error()}
	}
	return nodes, p.Cluster.Autoscaler != nil, nil
}

// CountNodes returns the number of worker nodes with which a scenario begins.
func CountNodes(s *format.Scenario) (n int, err error) {
	p, err := Compile(s)
	if err != nil {
		return 0, err
	}
	for i := range p.Cluster.NodePools {
		n += p.Cluster.NodePools[i].Count
	}
	return n, nil
}
