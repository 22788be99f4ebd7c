package etcd

import (
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/lease"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/etcd/wal"
	"github.com/fauxkube/fauxkube/sim/disk"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

// image is a member's complete data at an index. It is immutable. Creating one copies one pointer per key.
type image struct {
	seal
	index, term uint64
	confState   *raftpb.ConfState
	store       *mvcc.Snapshot
	leases      []lease.Granted
	members     map[uint64]Peer
	removed     map[uint64]bool
	alarms      alarms
	// history and lineage are the hashes of the applied history and of the log up to this index.
	history, lineage uint64
}

// snapshot returns the image as a raft snapshot, which refers to it by pointer.
func (i *image) snapshot() *raftpb.Snapshot {
	return &raftpb.Snapshot{
		Data:     i.reference(),
		Metadata: &raftpb.SnapshotMetadata{Index: new(i.index), Term: new(i.term), ConfState: i.confState},
	}
}

func imageOf(s *raftpb.Snapshot) *image { return (*image)(dereference(s.Data)) }

// sizeBytes returns the modelled size for sending the image: that of the database file.
func (i *image) sizeBytes() int { return int(i.store.SizeBytes()) + 64<<10 }

// image returns the member's current data.
func (m *Member) image() *image {
	index := m.applied
	if m.bugs.indexBeforeState {
		index = min(m.queued(), m.storage.last())
	}
	if _, known := m.lineage.at(index - 1); m.bugs.stateBeforeIndex && known && m.queued() > index {
		index--
	}
	term, err := m.storage.Term(index)
	must(err)
	lineage, ok := m.lineage.at(index)
	if !ok {
		panic(fmt.Sprintf("etcd: %s takes a snapshot at %d with a log from %d to %d", m.config.Name, index, m.lineage.base, m.lineage.last()))
	}
	return &image{
		index: index, term: term, lineage: lineage, confState: m.confState, store: m.store.Snapshot(),
		leases: m.lessor.Snapshot(), members: maps.Clone(m.cluster.members),
		removed: maps.Clone(m.cluster.removed), alarms: m.alarms.clone(), history: m.history,
	}
}

// snapshots is the state of a member's snapshots.
type snapshots struct {
	// last is the index of the newest snapshot. wanted requests a new one before it is due.
	last   uint64
	wanted bool
	// writing is true while a snapshot is being written.
	writing bool
	// cut is the index of the last snapshot for which a new log segment was created. release is the index before which
	// old segments can be deleted once the new one is durable.
	cut, release uint64
}

// fileBytes is the modelled size of a snapshot file. It contains only the members, the configuration and the index,
// because the keyspace is in the database file.
const fileBytes = 8 << 10

func (m *Member) snapshotName(index uint64) string {
	return fmt.Sprintf("%ssnap/%016x.snap", m.config.diskPrefix(), index)
}

// maybeSnapshot writes a snapshot if enough entries have been applied since the last one, or after a configuration
// change.
func (m *Member) maybeSnapshot() {
	s := &m.snapshots
	due := m.applied-s.last >= m.config.SnapshotEntries || s.wanted && m.applied > s.last
	if !due || s.writing || m.appliesUnsaved() || m.stopped {
		return
	}
	s.writing, s.wanted = true, false
	i := m.image()
	m.canonical.logged(m, i.index, i.term, i.lineage)
	m.saveSnapshot(i, m.points.beforeSnapshot, m.points.afterSnapshot, func() { m.snapshotWritten(i) })
}

// appliesUnsaved reports whether applied entries have not been written to the log yet. No snapshot must be created
// then, because its term would be read from an outdated log. etcd also waits for the disk before it creates a snapshot
// (etcdserver/server.go: applyAll).
func (m *Member) appliesUnsaved() bool {
	rd := &m.ready
	return m.saving && (!raft.IsEmptySnap(rd.Snapshot) || len(rd.Entries) > 0 && rd.Entries[0].GetIndex() <= m.applied)
}

// saveSnapshot is writeSnapshot between two failpoints.
func (m *Member) saveSnapshot(i *image, before, after *failpoints.Point, done func()) {
	m.pass(before, func() { m.writeSnapshot(i, func() { m.pass(after, done) }) })
}

// writeSnapshot writes a snapshot file and calls done when it is durable.
func (m *Member) writeSnapshot(i *image, done func()) {
	d := m.process.Machine().Disk()
	finish := func(err error) bool {
		if err != nil && !m.ended() {
			m.fail(fmt.Errorf("snapshot: %w", err))
		}
		return err == nil && !m.ended()
	}
	name := m.snapshotName(i.index)
	if d.Exists(name) { // Left by an interrupted attempt before a crash.
		must(d.Remove(name))
	}
	f := d.Open(name)
	if _, err := f.Append(i, fileBytes); !finish(err) {
		return
	}
	f.Sync(func(err error) {
		if !finish(err) {
			return
		}
		d.SyncDirectory(func(err error) {
			if finish(err) {
				done()
			}
		})
	})
}

// snapshotWritten removes data that is no longer needed because of the new snapshot, except for some entries for slow
// followers.
func (m *Member) snapshotWritten(i *image) {
	s := &m.snapshots
	s.writing = false
	if i.index <= s.last { // A newer snapshot has arrived from the leader.
		return
	}
	m.mark(i, false)
	m.storage.setSnapshot(i.snapshot())
	if keep := m.config.CatchUpEntries; i.index > m.storage.offset()+keep {
		m.storage.compact(i.index - keep)
		m.lineage.compact(i.index - keep)
	}
	m.maybeSnapshot()
}

// mark records a durable snapshot in the log.
func (m *Member) mark(i *image, reset bool) {
	m.snapshots.last = i.index
	if err := m.log.Mark(wal.SnapshotMark{Index: i.index, Term: i.term, Reset: reset}); err != nil {
		m.fail(fmt.Errorf("write-ahead log: %w", err))
		return
	}
	m.canonical.keep(m.config.Name, i.index)
}

// trimLog starts a new log segment if the current one is full or a snapshot was created. Old segments are deleted when
// the new one is durable, so that recovery always finds one of them.
func (m *Member) trimLog() {
	s := &m.snapshots
	if s.release > 0 {
		m.log.Release(s.release)
		m.removeSnapshots(s.release)
		s.release = 0
	}
	if !m.log.Durable() || !m.log.Full() && s.cut >= s.last {
		return
	}
	if err := m.log.Cut(); err != nil {
		m.fail(fmt.Errorf("write-ahead log: %w", err))
		return
	}
	s.cut, s.release = s.last, s.last
}

// removeSnapshots removes snapshot files before an index. Their disk space and memory are released when the removal is
// durable.
func (m *Member) removeSnapshots(before uint64) {
	d := m.process.Machine().Disk()
	oldest := m.snapshotName(before)
	for _, name := range d.List(m.config.diskPrefix() + "snap/") {
		if name < oldest {
			must(d.Remove(name))
		}
	}
	d.SyncDirectory(func(error) {}) // If this fails, so will the next sync of the log.
}

// load reads the newest valid snapshot recorded in the log, or returns nil if there is none.
func (s *snapshots) load(m *Member, marks []wal.SnapshotMark, done func(*image, error)) {
	marks = slices.Clone(marks)
	d := m.process.Machine().Disk()
	var try func()
	try = func() {
		if len(marks) == 0 {
			done(nil, nil)
			return
		}
		newest := marks[len(marks)-1]
		marks = marks[:len(marks)-1]
		d.Open(m.snapshotName(newest.Index)).Load(func(records []disk.Record, err error) {
			if err != nil || len(records) != 1 || records[0].State != disk.Intact {
				try()
				return
			}
			s.last = newest.Index
			done(records[0].Payload.(*image), nil)
		})
	}
	try()
}

// install replaces the member's data by a snapshot from the leader, first on the disk and then in memory.
func (m *Member) install(from *raftpb.Snapshot) {
	received := imageOf(from)
	i := *received
	i.store = received.store.Clone() // Each member has its own records.
	m.saving = true
	m.saveSnapshot(&i, m.points.beforeInstall, m.points.duringInstall, func() {
		m.mark(&i, true)
		if m.stopped {
			return
		}
		if err := m.log.Append(m.ready.Entries, m.ready.HardState); err != nil {
			m.fail(fmt.Errorf("write-ahead log: %w", err))
			return
		}
		m.log.Sync(func(err error) {
			switch {
			case m.ended():
				return
			case err != nil:
				m.fail(fmt.Errorf("write-ahead log: %w", err))
				return
			}
			m.installed(&i)
		})
	})
}

// installed switches to the new data. Entries waiting to be applied are already included in it.
func (m *Member) installed(i *image) {
	m.storage.install(i.snapshot())
	m.toApply, m.applying = nil, nil
	m.hub.Flush()
	m.restore(i)
	m.hub.Restore(m.store)
	m.armWatchSync()
	m.canonical.begin(m, i)
	m.afterApply()
	m.saving = false
	m.finishTurn()
	m.run()
}
