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
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/needs"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// deployer is the user of a scenario's kubectl commands.
const deployer = "kubernetes-admin"

// Record is what has happened since Watch.
type Record struct {
	cluster *cluster.Cluster
	// services are those that had endpoints, and byKey finds them.
	services []*service
	byKey    map[string]*service
	// wasDown has the workloads that have had no pod that serves.
	wasDown map[reports.Ref]bool
	// deleted has the objects that the deployment has deleted.
	deleted map[reports.Ref]bool
	// autoscalers has the HorizontalPodAutoscaler of each workload that has one.
	autoscalers map[reports.Ref]reports.Ref
	resets      []Reset
}

// Reset says that a deployment has lowered the number of replicas that an autoscaler had set.
type Reset struct {
	Workload, Autoscaler reports.Ref
	From, To             int32
	// ToDefault says that the manifest has lost its number. The record cannot tell, and leaves it to the caller.
	ToDefault bool
}

// Watch begins to record.
func Watch(c *cluster.Cluster) *Record {
	r := &Record{
		cluster: c, byKey: map[string]*service{}, wasDown: map[reports.Ref]bool{}, deleted: map[reports.Ref]bool{},
		autoscalers: map[reports.Ref]reports.Ref{},
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](c.Store().List(api.HorizontalPodAutoscalers, "", nil)) {
		target, _ := needs.ScaleTarget(h)
		r.autoscalers[target] = refs.Of(h)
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
		case c.Resource == api.Services, c.Resource == api.EndpointSlices:
			r.serviceChanged(c)
		case isDeployer && c.Old != nil && c.New != nil:
			r.noteReset(c)
		case isDeployer && c.New == nil:
			r.deleted[refs.Of(c.Old)] = true
		}
	}
}

func (r *Record) noteReset(c *cluster.Change) {
	workload := refs.Of(c.New)
	autoscaler, isScaled := r.autoscalers[workload]
	from, _ := api.ReplicasOf(c.Old)
	to, _ := api.ReplicasOf(c.New)
	if isScaled && to.Desired < from.Desired {
		r.resets = append(r.resets, Reset{Workload: workload, Autoscaler: autoscaler, From: from.Desired, To: to.Desired})
	}
}

// Resets leaves out those of autoscalers that are gone.
func (r *Record) Resets() []Reset {
	return slices.DeleteFunc(slices.Clone(r.resets), func(reset Reset) bool {
		_, _, exists := refs.Get(r.cluster.Store(), reset.Autoscaler)
		return !exists
	})
}
