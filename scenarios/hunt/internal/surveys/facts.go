package surveys

import (
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/uses"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// Facts is a scenario with what its run without faults has shown.
type Facts struct {
	Scenario *scenarios.Scenario
	// Digest is that of the run without faults. It changes with everything that the scenario reads, and with the simulator.
	Digest string
	// Steps is when the scenario's last step ends in a run without faults.
	Steps time.Duration
	// Began is when each of them began.
	Began []time.Duration
	// Faults are the IDs of those that inject one.
	Faults []string
	// Nodes are the workers that exist from beginning to end. Zones are theirs, if there are several.
	Nodes []string
	Zones map[string][]string
	// Joining are the workers that join later. They get faults, but no operations, which would fail if such a node never came.
	Joining []joiningNode
	// Hosts are those of the control plane, which also have the members of the store.
	Hosts      []string
	ApiServers int
	Members    int
	Workloads  []Workload
	Disks      bool // volumes are attached to nodes
	Traffic    bool // steps send requests, or applications connect by themselves
	// JudgedRequests are the steps with requests that an expectation is about.
	JudgedRequests []string
	// Owners are the other objects that had pods.
	Owners []Workload
	// Uses are what both depended on.
	Uses []uses.Use
	// Seed and Record are those of the run without faults.
	Seed   uint64
	Record *feedback.Record
	// Changing are the resources with objects that components watch and write.
	Changing []string
	// AtEnd are steps that follow the last fault.
	AtEnd []format.Step
	// Finally are expectations that trials have besides the scenario's.
	Finally []format.Expectation
	// StartUp is how long the slowest workload takes to get a new pod ready.
	StartUp time.Duration
	// Busy is when the scenario itself takes machines away.
	Busy []timeline.Span
	// Immediate are the expectations that are met when their time begins, by ID. They must be so again when it ends, which may be
	// during a fault. Trials check them after the last fault instead.
	Immediate map[string]bool
	// Passing are the expectations whose condition was met only for a while. Faults can keep that from being seen, however long one waits.
	Passing map[string]bool
	// StoreAlone says that nothing but the store runs.
	StoreAlone bool
	// Imported says that the cluster begins with a dump, and ExternalHosts that none of its nodes hosts the control plane. broken is what
	// did not work in it.
	Imported, ExternalHosts bool
	broken                  map[reports.Ref]bool
	// ClusterFile is the path of the dump that spec.cluster.from names.
	ClusterFile string
	// Replaced are the components of the control plane that are real programs.
	Replaced []foreign.Component
	// Programs describes them.
	Programs      []reports.Program
	ManagerWrites ManagerWrites
	// OfPrograms is nil unless there are encounters of the controller manager.
	OfPrograms *EndStates
	// Services is nil unless built servers or clients run.
	Services *Services
	// Controllers is nil unless a real controller runs. Commands then has the times of the scenario's kubectl steps.
	Controllers *Controllers
	Commands    []Command
}

// readTwin notes what a hunt must leave alone in an imported cluster.
func (g *Facts) readTwin(headless bool) error {
	twin, err := planning.TwinOf(g.Scenario)
	if twin == nil {
		return err
	}
	g.Imported, g.ExternalHosts, g.broken = true, headless, map[reports.Ref]bool{}
	for _, b := range twin.Broken {
		g.broken[b.Object], g.broken[b.Workload] = true, true
	}
	return nil
}

// Serves reports whether workloads answer requests.
func (g *Facts) Serves() bool { return g.Traffic && len(g.Workloads) > 0 }

func (g *Facts) HasRealScheduler() bool { return slices.Contains(g.Replaced, foreign.Scheduler) }

// Lacks reports whether a rare event or a failpoint is in a model that a real program replaces.
func (g *Facts) Lacks(name string) bool {
	return slices.ContainsFunc(g.Replaced, func(c foreign.Component) bool { return cluster.IsInModel(name, c) })
}

// Observe finishes a run of a scenario that has not begun, and returns what it shows.
func Observe(ctx context.Context, run *scenarios.Execution, s *scenarios.Scenario) (*Facts, *reports.Report, error) {
	resized, joining, seen := followResizing(run), followNodes(run), followControllers(run)
	recorder := Follow(run, s, func(string) bool { return true })
	managerWrites := followManagerWrites(run)
	run.FollowEndState(nil)
	report, err := run.Finish(ctx)
	if err != nil {
		return nil, nil, err
	}
	g := &Facts{Scenario: s, Digest: report.Digest, StoreAlone: s.Spec.Store != nil, ApiServers: len(run.Cluster().APIServerProcesses())}
	g.Seed, g.Record = report.Seed, recorder.Finish(report)
	for _, m := range run.Cluster().ControlPlane() {
		g.Hosts = append(g.Hosts, m.Name())
	}
	if err := g.readTwin(len(run.Cluster().Topology().ControlPlane.Hosts) == 0); err != nil {
		return nil, nil, err
	}
	for _, p := range run.Cluster().Containers().Programs() {
		g.Replaced = append(g.Replaced, p.Component)
	}
	g.Members = len(run.Cluster().EtcdProcesses())
	g.readSteps(report)
	g.findImmediate(report)
	g.findJudgedRequests(report)
	if report.Held() {
		g.findPassing(ctx, run)
	}
	if g.StoreAlone {
		g.Steps = max(g.Steps, s.Spec.Store.Duration.Duration())
		return g, report, nil
	}
	origin := run.Simulation().Now().Add(-run.Now())
	g.Traffic = len(report.Traffic) > 0 || slices.ContainsFunc(g.Scenario.Spec.Cluster.Applications, topology.ConnectsUnasked)
	g.Disks = run.Cluster().Store().Count(api.VolumeAttachments) > 0
	g.findNodes(run.Cluster(), run.Simulation().Start().Add(origin.Duration()))
	g.Joining = slices.DeleteFunc(*joining, func(n joiningNode) bool {
		return slices.Contains(g.Nodes, n.name) || slices.Contains(g.Hosts, n.name)
	})
	g.findChanging(run.Cluster())
	g.findServices(run.Cluster())
	g.findWorkloads(run.Cluster(), run.Simulation().Start().Add(origin.Duration()))
	g.addOwners(recorder.Owners())
	g.Uses = uses.Find(run.Cluster(), g.Scenario.Spec.Cluster.Applications, recorder.Owners())
	for i := range g.Workloads {
		w := &g.Workloads[i]
		w.SizedBy, w.SizedAt = g.firstStepAfter(report, resized[w.uid].Sub(origin))
	}
	if !report.Held() {
		return g, report, nil
	}
	g.Programs = report.ControlPlane
	g.ManagerWrites = managerWrites
	g.findControllers(seen, run, report)
	return g, report, nil
}

// findChanging lists the resources with objects that components keep writing.
func (g *Facts) findChanging(c *cluster.Cluster) {
	for _, r := range []*api.Resource{
		api.Pods, api.Nodes, api.Leases, api.ReplicaSets, api.ControllerRevisions, api.Jobs, api.CronJobs, api.EndpointSlices,
		api.Endpoints,
		api.PersistentVolumeClaims, api.PersistentVolumes, api.VolumeAttachments, api.PodDisruptionBudgets,
	} {
		if len(c.Store().List(r, "", nil)) > 0 {
			g.Changing = append(g.Changing, r.Name)
		}
	}
}

// IsAboutWorkloads reports whether the hunt looks for weaknesses of an application, and not for bugs of components.
func (g *Facts) IsAboutWorkloads() bool {
	return len(g.Workloads)+len(g.Owners) > 0 && g.Controllers == nil && len(g.Replaced) == 0 && len(g.Scenario.Spec.Bugs) == 0
}

// Follow records the feedback of a run that has not begun.
func Follow(run *scenarios.Execution, s *scenarios.Scenario, wanted func(workload string) bool) *feedback.Recorder {
	r := feedback.NewRecorder(run.Now)
	run.FollowMargins(r)
	if s.Spec.Store == nil {
		r.FollowPods(run.Cluster().Store(), wanted)
		r.FollowNodes(run.Cluster().Store())
	}
	return r
}
