// Package transition follows a cluster while one version replaces another, and records what only happens in between: Services that have
// no endpoint for a time, and replicas that a deployment takes away from an autoscaler.
//
// It only reads the commits of the store, so a run is the same with and without it.
package transition

import (
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// deployer is the user of a scenario's kubectl commands.
const deployer = "kubernetes-admin"

// Record is what has happened since Watch.
type Record struct {
	cluster *cluster.Cluster
	began   sim.Time
	// services are those that had endpoints, and byKey finds them.
	services []*service
	byKey    map[string]*service
	// wasDown has the workloads that have had no pod that serves.
	wasDown map[reports.Ref]bool
	// deleted has the objects that the deployment has deleted.
	deleted map[reports.Ref]bool
	// autoscalers has the HorizontalPodAutoscaler of each workload that had one.
	autoscalers map[reports.Ref]reports.Ref
	resets      []Reset
}

// Reset says that a deployment has lowered the number of replicas that an autoscaler had set.
type Reset struct {
	Workload, Autoscaler reports.Ref
	From, To             int32
	// ToDefault says that the manifest has lost its number.
	ToDefault bool
}

// Watch begins to record.
func Watch(c *cluster.Cluster) *Record {
	r := &Record{
		cluster: c, byKey: map[string]*service{}, wasDown: map[reports.Ref]bool{}, deleted: map[reports.Ref]bool{},
		autoscalers: autoscalersIn(c.Store()), began: c.Simulation().Now(),
	}
	r.findServices()
	health.Of(c).OnChange(func(w *health.Workload, _ *health.Replica) {
		r.wasDown[w.Ref] = r.wasDown[w.Ref] || w.Serving == 0
	})
	c.Store().OnCommit(r.follow)
	return r
}

func (r *Record) follow(commit cluster.Commit) {
	isDeployer := commit.Author != nil && commit.Author.User != nil && commit.Author.User.Name == deployer
	for i := range commit.Changes {
		switch c := &commit.Changes[i]; {
		case c.Resource == api.Services, c.Resource == api.EndpointSlices, isDeployer && c.Resource == api.Endpoints:
			r.serviceChanged(c, isDeployer)
		case isDeployer && c.Old != nil && c.New != nil:
			r.noteReset(c)
		case isDeployer && c.New == nil:
			r.deleted[refs.Of(c.Old)] = true
		}
	}
}

func (r *Record) noteReset(c *cluster.Change) {
	from, _ := api.ReplicasOf(c.Old)
	to, _ := api.ReplicasOf(c.New)
	if to.Desired < from.Desired {
		r.resets = append(r.resets, Reset{Workload: refs.Of(c.New), From: from.Desired, To: to.Desired})
	}
}

// Resets returns those of workloads that have an autoscaler now. If that is new, the deployment may have lowered the number on
// purpose, so only the workloads count whose manifests have no number.
func (r *Record) Resets(withoutReplicas []reports.Ref) (all []Reset) {
	present := autoscalersIn(r.cluster.Store())
	for _, reset := range r.resets {
		_, wasScaled := r.autoscalers[reset.Workload]
		autoscaler, isScaled := present[reset.Workload]
		reset.Autoscaler, reset.ToDefault = autoscaler, slices.Contains(withoutReplicas, reset.Workload)
		if isScaled && (wasScaled || reset.ToDefault) {
			all = append(all, reset)
		}
	}
	return all
}

func autoscalersIn(store *cluster.Store) map[reports.Ref]reports.Ref {
	all := map[reports.Ref]reports.Ref{}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, "", nil)) {
		target, _ := needs.ScaleTarget(h)
		all[target] = refs.Of(h)
	}
	return all
}
