package cluster

import (
	"errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/etcd/check"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
)

// Violation is the error of a failed check, with the data that identifies it.
type Violation struct {
	// Guarantee is empty if Err does not come from one of the cluster's checks.
	Guarantee invariants.ID
	// Resource, Namespace and Name identify the object. Resource is nil for the guarantees of etcd and of watches.
	Resource        *api.Resource
	Namespace, Name string
	// Revision is the newest committed revision at the time At.
	Revision int64
	At       sim.Time
	Err      error
}

func (v *Violation) Error() string { return v.Err.Error() }

func (v *Violation) Unwrap() error { return v.Err }

// Identify describes the error of a failed check. It records the current time and revision, so call it from the function
// that receives the error: that of OnViolation, or that of a checker of package etcd/check.
func (c *Cluster) Identify(err error) *Violation {
	v := &Violation{Revision: c.store.checked, At: c.simulation.Now(), Err: err}
	var (
		invariant     *invariants.Violation
		overcommitted *OvercommitError
		evicted       *EvictionError
		stored        *etcd.Violation
		watched       *watchcheck.Violation
	)
	switch {
	case errors.As(err, &invariant):
		v.Guarantee, v.Resource, v.Namespace, v.Name = invariant.Check.ID, invariant.Resource, invariant.Namespace, invariant.Name
	case errors.As(err, &overcommitted):
		v.Guarantee, v.Resource, v.Name = gpuCapacity, api.Nodes, overcommitted.Node
	case errors.As(err, &evicted):
		v.Guarantee, v.Resource, v.Name = evictionOrder, api.Nodes, evicted.Node
	case errors.As(err, &stored):
		v.Guarantee = etcdGuarantees[stored.Guarantee]
	case errors.As(err, &watched):
		v.Guarantee = watchGuarantees[watched.Guarantee]
	}
	return v
}

// IDs of the guarantees outside of package invariants. They appear in reports and must not change.
const (
	gpuCapacity   invariants.ID = "gpu-capacity"
	evictionOrder invariants.ID = "kubelet-eviction-order"
)

var etcdGuarantees = map[etcd.Guarantee]invariants.ID{
	etcd.OneLeaderATerm:      "raft-election-safety",
	etcd.LogMatching:         "raft-log-matching",
	etcd.LeaderCompleteness:  "raft-leader-completeness",
	etcd.StateMachineSafety:  "raft-state-machine-safety",
	etcd.SnapshotsAreHistory: "raft-snapshots",
	check.AppliedAsTheModel:  "etcd-apply",
	check.OnceAtMost:         "etcd-at-most-once",
	check.CommittedFirst:     "etcd-commit-before-response",
	check.AnsweredRight:      "etcd-responses",
	check.ReadsAreRecent:     "etcd-linearizable-reads",
	check.RefusedWithReason:  "etcd-rejections",
	check.LeasesLast:         "etcd-lease-ttl",
	check.NothingHangs:       "etcd-requests-end",
	check.MembersAreEqual:    "etcd-members-converge",
	check.ProgressIsMade:     "etcd-progress",
	check.MembersRemember:    "etcd-durability",
	check.LossIsLimited:      "etcd-minority-loss",
	check.WatchersCatchUp:    "etcd-watchers-catch-up",
}

var watchGuarantees = map[watchcheck.Guarantee]invariants.ID{
	watchcheck.True:         "watch-true",
	watchcheck.Ordered:      "watch-ordered",
	watchcheck.Unique:       "watch-unique",
	watchcheck.Reliable:     "watch-reliable",
	watchcheck.Atomic:       "watch-atomic",
	watchcheck.Resumable:    "watch-resumable",
	watchcheck.Bookmarkable: "watch-bookmarkable",
	watchcheck.Complete:     "list-complete",
}
