package cluster

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
)

// Coverage lists every check of the cluster, with the time since the start of the simulation in which it was paused.
func (c *Cluster) Coverage() []invariants.Coverage {
	now := c.simulation.Now()
	all := append(c.store.checks.Coverage(now), invariants.Coverage{Guarantee: gpuCapacity}, invariants.Coverage{Guarantee: evictionOrder})
	for _, g := range []etcd.Guarantee{etcd.OneLeaderATerm, etcd.LogMatching, etcd.LeaderCompleteness, etcd.StateMachineSafety, etcd.SnapshotsAreHistory} {
		all = append(all, invariants.Coverage{Guarantee: etcdGuarantees[g]})
	}
	var pauses []invariants.Pause
	if d := c.store.unwatchedUntil(now); d > 0 {
		pauses = []invariants.Pause{{Reason: invariants.Restored, Duration: d}}
	}
	for _, g := range watchcheck.Guarantees() {
		all = append(all, invariants.Coverage{Guarantee: watchGuarantees[g], Pauses: pauses})
	}
	return all
}

// unwatchedUntil returns for how long watches have gone unchecked because they began before a restore.
func (s *Store) unwatchedUntil(now sim.Time) time.Duration {
	if s.watchChecker.Skips() {
		return s.unwatched + now.Sub(s.committedAt)
	}
	return s.unwatched
}
