package invariants

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// checkLeases checks that a Lease changes its holder only if it has expired or was released. A former holder may still
// believe to be the leader, because leader election does not guarantee that there is only one leader at any time.
//
// Exceptions: candidates measure the expiry with their own clocks, which may drift, and users who write or delete a
// Lease can make anybody its holder.
func checkLeases(c *Checker, broken report) {
	on(c, api.Leases, func(old, new *coordinationv1.Lease) {
		if old == nil || new == nil || old.Spec.HolderIdentity == nil || new.Spec.HolderIdentity == nil {
			return
		}
		was, is := *old.Spec.HolderIdentity, *new.Spec.HolderIdentity
		if was == is || was == "" || is == "" || !c.byComponent() {
			return
		}
		lasts := time.Duration(api.Deref(old.Spec.LeaseDurationSeconds, 0)) * time.Second
		// Candidates compare times of renewal in whole seconds, so they can miss those of the last second.
		if c.writes.writtenAfter(old, c.now.Add(max(lasts/10, time.Second)-lasts)) {
			broken(new, "%s acquired it from %s, which had renewed it less than %v before", is, was, lasts)
		}
	})
}
