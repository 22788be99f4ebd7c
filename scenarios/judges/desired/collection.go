package desired

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// collection knows the removed objects whose dependents the garbage collector may still be deleting. A CronJob removes Jobs for ever, so
// a run can end during that work.
type collection struct {
	// until is a reaction time after each removal, or after the last deletion of a dependent.
	until map[types.UID]sim.Time
	// sweep is when the entries that are over are dropped next.
	sweep sim.Time
}

func (c *collection) follow(change *cluster.Change, now sim.Time) {
	deleted := change.Old != nil && (change.New == nil || change.Old.GetDeletionTimestamp() == nil && change.New.GetDeletionTimestamp() != nil)
	if !deleted || change.Resource == api.Events {
		return
	}
	if now >= c.sweep {
		open := map[types.UID]sim.Time{}
		for uid, until := range c.until { //sim:unordered it fills a map
			if until > now {
				open[uid] = until
			}
		}
		c.until, c.sweep = open, now.Add(Reaction)
	}
	if change.New == nil {
		c.until[change.Old.GetUID()] = now.Add(Reaction)
	}
	for _, owner := range change.Old.GetOwnerReferences() {
		if c.until[owner.UID] > now {
			c.until[owner.UID] = now.Add(Reaction)
		}
	}
}

// deadline returns until when the collector may take to delete an object. It is not in the future unless an owner has just gone.
func (c *collection) deadline(o api.Object) (until sim.Time) {
	for _, owner := range o.GetOwnerReferences() {
		until = max(until, c.until[owner.UID])
	}
	return until
}

// IsCollected reports whether an object whose owner has gone still has time to go.
func (t *Tracker) IsCollected(o api.Object) bool {
	now, deleted := t.Simulation.Now(), o.GetDeletionTimestamp()
	if deleted != nil { // It lies in the future until the grace period is over.
		return now < t.TimeOf(deleted.Time).Add(Reaction)
	}
	return now < t.collection.deadline(o)
}

// EachCollected calls visit for the objects that have just lost an owner, with the time that the garbage collector has for them.
func (t *Tracker) EachCollected(visit func(r *api.Resource, o api.Object, until sim.Time)) {
	store, now := t.Cluster.Store(), t.Simulation.Now()
	if now >= t.collection.sweep.Add(Reaction) {
		return
	}
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			if until := t.collection.deadline(o); until > now {
				visit(r, o, until)
			}
		}
	}
}
