package lease

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim"
)

// Errors with etcd's messages (api/v3rpc/rpctypes/error.go). The error for a lease that does not exist is
// mvcc.ErrLeaseNotFound.
var (
	ErrExists      = errors.New("etcdserver: lease already exists")
	ErrTTLTooLarge = errors.New("etcdserver: too large lease TTL")
	ErrNotPrimary  = errors.New("not a primary lessor")
	// ErrExpiring: the lease has expired and is being revoked. The response to a renewal must wait for this.
	ErrExpiring = errors.New("lease is being revoked")
)

// Constants of etcd (server/lease/lessor.go).
const (
	maxTTLSeconds = 9_000_000_000
	// CheckInterval is the interval at which the leader checks for expired leases.
	CheckInterval = 500 * time.Millisecond
	// RevokesPerCheck limits the number of revocations per check, which allows 1000 per second.
	RevokesPerCheck = revokesPerSecond / 2
	// revokesPerSecond is also the number of leases above which a new leader spreads their expiry times.
	revokesPerSecond = 1000
	// retryInterval is the time after which the revocation of an expired lease is proposed again, in case the first
	// proposal was lost.
	retryInterval = 3 * time.Second
)

const forever = sim.Monotonic(math.MaxInt64)

// Lease is one lease.
type Lease struct {
	ID         int64
	TTLSeconds int64
	keys       map[string]struct{}
	// expiry is when the lease expires. On members that are not the leader, it never does.
	expiry sim.Monotonic
	// check is when the lease must be checked next, which is not before its expiry. place is its position in the heap,
	// or -1.
	check sim.Monotonic
	place int
}

func (l *Lease) ttl() time.Duration {
	return time.Duration(min(l.TTLSeconds, math.MaxInt64/int64(time.Second)-1)) * time.Second
}

// Lessor manages the leases of a member.
type Lessor struct {
	leases        map[int64]*Lease
	deadlines     heap
	primary       bool
	minTTLSeconds int64
}

// New returns an empty lessor that is not primary. minTTLSeconds is the minimum TTL of leases.
func New(minTTLSeconds int64) *Lessor {
	return &Lessor{leases: map[int64]*Lease{}, minTTLSeconds: minTTLSeconds}
}

// Len returns the number of leases.
func (le *Lessor) Len() int { return len(le.leases) }

// Primary reports whether the member is the leader.
func (le *Lessor) Primary() bool { return le.primary }

// Exists implements mvcc.Leases.
func (le *Lessor) Exists(id int64) bool { return le.leases[id] != nil }

// Attach implements mvcc.Leases.
func (le *Lessor) Attach(id int64, key string) {
	le.leases[id].keys[key] = struct{}{}
}

// Detach implements mvcc.Leases. The lease may no longer exist, because a revocation deletes the lease before its keys.
func (le *Lessor) Detach(id int64, key string) {
	if l := le.leases[id]; l != nil {
		delete(l.keys, key)
	}
}

// Grant creates a lease.
func (le *Lessor) Grant(id, ttlSeconds int64, now sim.Monotonic) (*Lease, error) {
	switch {
	case id == 0:
		return nil, mvcc.ErrLeaseNotFound
	case ttlSeconds > maxTTLSeconds:
		return nil, ErrTTLTooLarge
	case le.leases[id] != nil:
		return nil, ErrExists
	}
	l := le.add(id, ttlSeconds)
	if le.primary {
		le.refresh(l, now, 0)
	}
	return l, nil
}

func (le *Lessor) add(id, ttlSeconds int64) *Lease {
	l := &Lease{
		ID: id, TTLSeconds: max(ttlSeconds, le.minTTLSeconds), keys: map[string]struct{}{}, expiry: forever, place: -1,
	}
	le.leases[id] = l
	return l
}

func (le *Lessor) refresh(l *Lease, now sim.Monotonic, extend time.Duration) {
	l.expiry = now.Add(l.ttl()).Add(extend)
	l.check = l.expiry
	le.deadlines.fix(l)
}

// Keys returns the keys of a lease in sorted order.
func (le *Lessor) Keys(id int64) []string {
	if l := le.leases[id]; l != nil {
		return slices.Sorted(maps.Keys(l.keys))
	}
	return nil
}

// Revoke deletes a lease and returns its keys, which the caller must delete.
func (le *Lessor) Revoke(id int64) ([]string, error) {
	l := le.leases[id]
	if l == nil {
		return nil, mvcc.ErrLeaseNotFound
	}
	delete(le.leases, id)
	le.deadlines.remove(l)
	return slices.Sorted(maps.Keys(l.keys)), nil
}

// Renew extends a lease by its full TTL, which it returns.
func (le *Lessor) Renew(id int64, now sim.Monotonic) (ttlSeconds int64, err error) {
	if !le.primary {
		return 0, ErrNotPrimary
	}
	l := le.leases[id]
	switch {
	case l == nil:
		return 0, mvcc.ErrLeaseNotFound
	case l.expiry <= now:
		return 0, ErrExpiring
	}
	le.refresh(l, now, 0)
	return l.TTLSeconds, nil
}

// Expiry returns when a lease expires. The lease must exist.
func (le *Lessor) Expiry(id int64) sim.Monotonic { return le.leases[id].expiry }

// TimeToLive returns the remaining time and the TTL of a lease in seconds.
func (le *Lessor) TimeToLive(id int64, now sim.Monotonic) (left, granted int64, err error) {
	l := le.leases[id]
	if l == nil {
		return 0, 0, mvcc.ErrLeaseNotFound
	}
	if l.expiry == forever {
		return math.MaxInt64 / int64(time.Second), l.TTLSeconds, nil
	}
	return int64(l.expiry.Sub(now) / time.Second), l.TTLSeconds, nil
}

// Promote makes the lessor primary. Every lease is extended by its full TTL plus extend.
func (le *Lessor) Promote(now sim.Monotonic, extend time.Duration) {
	le.primary = true
	all := le.List()
	for _, l := range all {
		le.refresh(l, now, extend)
	}
	if len(all) >= revokesPerSecond {
		le.spread(all, now, extend)
	}
}

// spread delays the expiry of leases if too many would expire in the same second. At most three quarters of the maximum
// revocation rate are allowed per second.
func (le *Lessor) spread(all []*Lease, now sim.Monotonic, extend time.Duration) {
	const target = 3 * revokesPerSecond / 4
	slices.SortStableFunc(all, func(a, b *Lease) int { return cmp.Compare(a.expiry, b.expiry) })
	window := all[0].expiry.Sub(now)
	next, inWindow := window+time.Second, int64(0)
	for _, l := range all {
		remaining := l.expiry.Sub(now)
		if remaining > next {
			window, next, inWindow = remaining, remaining+time.Second, 1
			continue
		}
		if inWindow++; inWindow <= target {
			continue
		}
		delay := time.Duration(int64(time.Second)*inWindow/target) - (remaining - window)
		next = window + delay
		le.refresh(l, now, delay+extend)
	}
}

// Demote makes the lessor secondary and clears all expiry times.
func (le *Lessor) Demote() {
	le.primary = false
	le.deadlines = nil
	for _, l := range le.leases { //sim:unordered each lease is handled independently
		l.expiry, l.place = forever, -1
	}
}

// Expired returns the leases to revoke now, in order of expiry, at most RevokesPerCheck.
func (le *Lessor) Expired(now sim.Monotonic) (ids []int64) {
	for len(le.deadlines) > 0 && len(ids) < RevokesPerCheck {
		l := le.deadlines[0]
		if l.check > now {
			break
		}
		ids = append(ids, l.ID)
		l.check = now.Add(retryInterval)
		le.deadlines.fix(l)
	}
	return ids
}

// NextCheck returns when the next lease expires or must be retried. It returns false if there is none.
func (le *Lessor) NextCheck() (sim.Monotonic, bool) {
	if len(le.deadlines) == 0 {
		return 0, false
	}
	return le.deadlines[0].check, true
}

// List returns the leases sorted by ID.
func (le *Lessor) List() []*Lease {
	all := make([]*Lease, 0, len(le.leases))
	for _, id := range slices.Sorted(maps.Keys(le.leases)) {
		all = append(all, le.leases[id])
	}
	return all
}

// Granted is a lease in a snapshot. Its keys are part of the keyspace.
type Granted struct{ ID, TTLSeconds int64 }

// Snapshot returns the leases for a snapshot.
func (le *Lessor) Snapshot() []Granted {
	all := make([]Granted, 0, len(le.leases))
	for _, l := range le.List() {
		all = append(all, Granted{l.ID, l.TTLSeconds})
	}
	return all
}

// Restore returns a lessor with the leases of a snapshot. It is not primary, and the leases have no keys yet.
func Restore(from []Granted, minTTLSeconds int64) *Lessor {
	le := New(minTTLSeconds)
	for _, g := range from {
		le.add(g.ID, g.TTLSeconds)
	}
	return le
}
