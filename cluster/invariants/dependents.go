package invariants

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// dependents counts the dependents of each owner, and checks that they are deleted after the owner.
//
// The garbage collector processes a queue with a rate limit, so the time is counted from its last write, and from when
// its controller manager last became leader. Objects that are already being deleted are excluded, because their node
// may be down or another finalizer may keep them.
type dependents struct {
	*Checker
	broken report
	paused func() bool
	of     map[types.UID]int32
	// wrote is when the garbage collector last wrote anything.
	wrote sim.Time
}

// collectionFollows is how long the garbage collector may be idle while there is work. Its back-off after failures can
// reach 1000 s, but only if the control plane fails permanently.
const collectionFollows = 5 * time.Minute

func checkDependents(c *Checker, broken report) {
	d := &dependents{Checker: c, broken: broken, of: map[types.UID]int32{}}
	d.paused = c.pausedBy(c.switchedOff("garbage-collector-controller", garbageCollector), c.unsteady(&c.managers, collectionFollows))
	onAny(c, d.changed)
}

func (d *dependents) changed(old, new api.Object) {
	if d.by(garbageCollector) {
		d.wrote = d.now
	}
	was, is := ownersOf(old), ownersOf(new)
	if !api.Shared(was, is) {
		for i := range is {
			d.of[is[i].UID]++
		}
		for i := range was {
			if d.of[was[i].UID]--; d.of[was[i].UID] == 0 {
				delete(d.of, was[i].UID)
			}
		}
	}
	if new == nil && d.of[old.GetUID()] > 0 {
		d.lookLater(old)
	}
}

// ownersOf returns the owners of an object that is not being deleted.
func ownersOf(o api.Object) []metav1.OwnerReference {
	if o == nil {
		return nil
	}
	if m := api.Meta(o); m.DeletionTimestamp == nil {
		return m.OwnerReferences
	}
	return nil
}

func (d *dependents) lookLater(owner api.Object) {
	d.later(d.now.Add(collectionFollows), func() {
		switch left := d.of[owner.GetUID()]; {
		case left == 0:
		case d.now.Sub(d.wrote) < collectionFollows || d.paused():
			d.lookLater(owner)
		default:
			d.broken(owner, "it was deleted, but for %v the garbage collector has not deleted %d of its dependents", collectionFollows, left)
		}
	})
}
