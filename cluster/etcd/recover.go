package etcd

import (
	"errors"
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/lease"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/etcd/wal"
	"github.com/fauxkube/fauxkube/cluster/etcd/watch"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var emptyLog = marks.New("etcd: a member has lost its disk before it wrote anything")

// Every member starts from a snapshot at this index and term, which contains only the initial configuration. The
// beginning of the log is therefore always compacted, so a member that joins later is sent a snapshot.
const bootstrapIndex, bootstrapTerm = 1, 1

// recover starts the member with the data on its disk, or as a new member.
func (m *Member) recover() {
	d := m.process.Machine().Disk()
	prefix := m.config.diskPrefix() + "wal/"
	if !wal.Exists(d, prefix) {
		m.bootstrap()
		return
	}
	wal.Recover(d, prefix, entrySize, func(l *wal.Log, s *wal.State, err error) {
		switch {
		case m.ended():
		case errors.Is(err, wal.ErrEmpty):
			emptyLog.Reach(m.process)
			for _, name := range d.List(m.config.diskPrefix()) {
				d.Remove(name)
			}
			m.bootstrap()
		case err != nil:
			m.fail(err)
		default:
			m.log = l
			m.loadSnapshot(s)
		}
	})
}

// bootstrapImage returns the initial content of the cluster.
func (m *Member) bootstrapImage() *image {
	i := &image{store: mvcc.New(nil).Snapshot(), members: map[uint64]Peer{}}
	if b := m.config.Restore; b != nil {
		i.store, i.leases = b.Keys.Clone(), b.Leases
	}
	for _, p := range m.config.InitialCluster {
		p = p.withID()
		i.members[p.ID] = p // For a joining member, these are only contact addresses. The leader's snapshot contains the members.
	}
	if voters := m.log.Metadata().Voters; len(voters) > 0 {
		i.index, i.term, i.confState = bootstrapIndex, bootstrapTerm, raftpb.EnsureConfState(&raftpb.ConfState{Voters: voters})
	}
	return i
}

// loadSnapshot loads the newest valid snapshot and continues with the log entries after it.
func (m *Member) loadSnapshot(s *wal.State) {
	m.snapshots.load(m, s.Snapshots, func(i *image, err error) {
		if m.ended() {
			return
		}
		if err == nil && i == nil {
			i = m.bootstrapImage()
		}
		var entries []*raftpb.Entry
		if err == nil {
			entries, err = s.After(i.index)
		}
		if err != nil {
			m.fail(err)
			return
		}
		m.log.Sync(func(err error) { // The data that was read may only be in the page cache.
			switch {
			case m.ended():
			case err != nil:
				m.fail(err)
			default:
				m.start(i, s.HardState, entries)
			}
		})
	})
}

// start starts the member with a snapshot and the log entries after it.
func (m *Member) start(i *image, state *raftpb.HardState, entries []*raftpb.Entry) {
	m.clusterID = m.log.Metadata().ClusterID
	m.storage = newLogStorage()
	if i.index > 0 {
		m.storage.install(i.snapshot())
	}
	m.storage.append(entries)
	m.term, m.committed = max(state.GetTerm(), i.term), max(state.GetCommit(), i.index)
	m.storage.state = &raftpb.HardState{Term: new(m.term), Vote: new(state.GetVote()), Commit: new(m.committed)}
	m.restore(i)
	if m.bugs.revisionFromRecords {
		m.store.RecountRevision()
	}
	m.hub = watch.New(m.store, m.header, m.config.MaxRequestBytes+fragmentOverheadBytes)
	m.hub.Plant(m.bugs.watch)
	m.lineage.restart(i.index, i.lineage)
	if i.index > 0 {
		m.canonical.begin(m, i)
	}
	m.lineage.extend(m, entries)
	m.newNode()
	m.serving = true
	m.clock.start(m)
	m.metrics.quota.Set(m.config.QuotaBytes)
	m.watchLeader()
	m.startAutoCompaction()
	m.publish()
	m.run()
}

// must panics if there is an error, which can only be caused by a programming mistake.
func must(err error) {
	if err != nil {
		panic(fmt.Sprintf("etcd: %v", err))
	}
}

func (m *Member) newNode() {
	node, err := raft.NewRawNode(&raft.Config{
		ID: m.id, Storage: m.storage, Applied: m.applied, Logger: silent{},
		ElectionTick: m.config.electionTicks(), HeartbeatTick: 1,
		// raft's view of an entry is only a few bytes long, so this limit has no effect. The modelled size is checked
		// when messages are sent.
		MaxSizePerMsg: maxMessageBytes, MaxInflightMsgs: maxInflightMessages,
		CheckQuorum: true, PreVote: true,
	})
	if err != nil {
		panic(fmt.Sprintf("etcd: %s: %v", m.config.Name, err))
	}
	m.node = node
}

// restore replaces the member's data by an image.
func (m *Member) restore(i *image) {
	m.lessor = lease.Restore(i.leases, m.config.minLeaseTTLSeconds())
	m.store = mvcc.Restore(i.store, m.lessor)
	m.store.Plant(m.bugs.keys)
	m.history, m.applied, m.confState = i.history, i.index, i.confState
	m.alarms = i.alarms.clone()
	m.cluster.restore(m, i)
}

// header returns the response header for the member's current state.
func (m *Member) header() mvcc.Header {
	return mvcc.Header{ClusterID: m.clusterID, MemberID: m.id, Revision: m.store.Revision(), RaftTerm: m.term}
}

// silent is a logger for raft that discards all messages. Fatal errors and panics become a raftPanic.
type silent struct{}

func (silent) Debug(...any)            {}
func (silent) Debugf(string, ...any)   {}
func (silent) Error(...any)            {}
func (silent) Errorf(string, ...any)   {}
func (silent) Info(...any)             {}
func (silent) Infof(string, ...any)    {}
func (silent) Warning(...any)          {}
func (silent) Warningf(string, ...any) {}

func (silent) Fatal(v ...any)            { panic(raftPanic(fmt.Sprint(v...))) }
func (silent) Fatalf(f string, v ...any) { panic(raftPanic(fmt.Sprintf(f, v...))) }
func (silent) Panic(v ...any)            { panic(raftPanic(fmt.Sprint(v...))) }
func (silent) Panicf(f string, v ...any) { panic(raftPanic(fmt.Sprintf(f, v...))) }

// raftPanic is the message of a panic in raft.
type raftPanic string

func (p raftPanic) Error() string { return "raft: " + string(p) }

// monotonic returns the time of the member's monotonic clock.
func (m *Member) monotonic() sim.Monotonic { return m.process.Monotonic() }
