// Package knownbugs notices the circumstances in which known bugs of Kubernetes' controller manager and scheduler strike. It reads only the
// store's commits, and how far the watches of a process have come, so it works for the models and for real programs alike.
package knownbugs

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/routine"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Name is that of the library's scenario that shows a bug.
type Name string

// The bugs.
const (
	StaleEndpoints   Name = "stale-endpoints"
	LeakedReplicaSet Name = "leaked-replicaset"
	StaleClaim       Name = "stale-claim"
	DaemonSetFlood   Name = "daemonset-flood"
)

// Record follows one run.
type Record struct {
	cluster *cluster.Cluster
	met     map[Name]bool
	// owners are the objects that have had dependents. deleted has the revision at which such an object, or a claim, has gone.
	owners  map[types.UID]bool
	deleted map[object]int64
	failed  map[daemonsOfNode]int
	slices  sliceWrites
}

type object struct {
	resource *api.Resource
	key      string
}

// Follow begins the record of a cluster that has not run yet.
func Follow(c *cluster.Cluster) *Record {
	r := &Record{
		cluster: c, met: map[Name]bool{}, owners: map[types.UID]bool{}, deleted: map[object]int64{}, failed: map[daemonsOfNode]int{},
	}
	c.Store().OnCommit(r.commit)
	return r
}

// Met reports whether the run has had the circumstances of a bug so far. The bug need not have done harm.
func (r *Record) Met(bug Name) bool {
	return r.met[bug] || bug == StaleEndpoints && r.slices.stalled(r.cluster.Simulation().Now())
}

func (r *Record) commit(c cluster.Commit) {
	r.slices.poll(c.At, func(revision int64) bool {
		return isBehind(r.cluster.ControllerManagerProcesses(), api.EndpointSlices, revision)
	})
	for i := range c.Changes {
		change := &c.Changes[i]
		if routine.Is(change.Resource) {
			continue
		}
		r.followOwners(change, c.Revision)
		switch change.Resource {
		case api.Pods:
			r.slices.podChanged(change.Key)
			r.followPod(change)
		case api.EndpointSlices:
			r.slices.written(change, &c)
		}
	}
}

// isBehind reports whether a process that watches a resource has not been told of a revision.
func isBehind(all []*host.Process, resource *api.Resource, revision int64) bool {
	return slices.ContainsFunc(all, func(p *host.Process) bool {
		return slices.ContainsFunc(client.KnownTo(p), func(k client.Known) bool { return k.Resource == resource && k.Revision < revision })
	})
}

// followOwners notices an owner that is created again before the controller manager knows that it was deleted.
func (r *Record) followOwners(change *cluster.Change, revision int64) {
	key := object{change.Resource, change.Key}
	if change.New == nil {
		if r.owners[change.Old.GetUID()] || change.Resource == api.PersistentVolumeClaims {
			r.deleted[key] = revision
		}
		return
	}
	for _, owner := range api.Meta(change.New).OwnerReferences {
		r.owners[owner.UID] = true
	}
	if change.Old != nil || change.Resource == api.PersistentVolumeClaims {
		return
	}
	if gone, was := r.deleted[key]; was && isBehind(r.cluster.ControllerManagerProcesses(), change.Resource, gone) {
		r.met[LeakedReplicaSet] = true
	}
}
