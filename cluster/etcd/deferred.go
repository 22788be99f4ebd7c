package etcd

import (
	"slices"

	"github.com/fauxkube/fauxkube/sim"
)

// deferredWork is the later work for the disks that the writes which a steady period leaves out would have caused. What is still due
// when the period ends is done, so that a fault meets the same syncs as with all heartbeats. Times are on the leader's clock.
type deferredWork struct {
	// commit is when the backends commit the last write.
	commit sim.Monotonic
	// revocations are those of the leases that KeepKey has renewed. A write would have left each to expire without a key.
	revocations []sim.Monotonic
}

func (d *deferredWork) noteWrite(now sim.Monotonic) {
	if d.commit <= now {
		d.commit = now.Add(backendInterval)
	}
}

func (d *deferredWork) noteRevocation(now, due sim.Monotonic) {
	d.revocations = append(slices.DeleteFunc(d.revocations, func(at sim.Monotonic) bool { return at <= now }), due)
}

func (d *deferredWork) resumeCommit(m *Member, now sim.Monotonic) {
	if b := &m.backend; d.commit > now && !b.armed {
		b.armed = true
		b.note(m, 1)
		m.process.At(d.commit.Sub(now), 0, m.kinds.backend, 0, m)
	}
}

// resumeRevocations has the leader revoke a lease that does not exist at each time. That is logged, and changes nothing.
func (d *deferredWork) resumeRevocations(leader *Member) {
	const noLease = 0
	for _, at := range d.revocations {
		if wait := at.Sub(leader.monotonic()); wait > 0 {
			leader.process.After(wait, func() {
				if !leader.stopped && leader.lessor.Primary() {
					leader.expire([]int64{noLease})
					leader.wake()
				}
			})
		}
	}
}
