package etcd

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/lease"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/etcd/wal"
	"github.com/fauxkube/fauxkube/cluster/etcd/watch"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var deposed = marks.New("etcd: a leader learns that it is none any more")

// Member is a running etcd process. A restart creates a new Member.
type Member struct {
	config  MemberConfig
	process *host.Process
	// incarnation is the process incarnation to which the member belongs.
	incarnation uint32
	kinds       *kinds
	methods     *methods
	ops         *ops
	metrics     memberMetrics
	draws       *sim.Stream
	canonical   *Canonical
	bugs        bugs
	points      points
	// told contains the changes before the last ones, for a planted bug.
	told []*mvcc.Record
	// asked is for another planted bug.
	asked askedReads

	id, clusterID uint64
	cluster       cluster
	peers         map[uint64]*peer
	serving       bool
	stopped       bool
	failure       error

	// Consensus.
	node    *raft.RawNode
	storage *logStorage
	log     *wal.Log
	term    uint64
	// confirmed is the last term in which this member was the leader and has applied the first entry of its term.
	confirmed uint64
	role      raft.StateType
	leader    uint64
	clock     electionClock
	originals originals
	// ready is the output of raft that is being saved.
	ready  raft.Ready
	saving bool
	// held is true if the round must wait until the configuration change at this index has been applied, because raft
	// needs it to continue.
	held    bool
	holdAt  uint64
	savedAt sim.Monotonic
	onSaved func(error)
	// waiting contains entries to propose, including those forwarded by followers.
	waiting     []*raftpb.Entry
	drainArmed  bool
	outstanding commands
	sweepArmed  bool
	// commands and requests are counters for generating command and lease IDs.
	commands, requests uint64

	// Data.
	store     *mvcc.Store
	lessor    *lease.Lessor
	hub       *watch.Hub
	history   uint64
	lineage   lineage
	committed uint64
	applied   uint64
	toApply   []*raftpb.Entry
	applying  []*raftpb.Entry
	confState *raftpb.ConfState
	alarms    alarms
	snapshots snapshots
	backend   backend

	// Requests in progress.
	reads       reads
	leases      leases
	watches     watches
	compactions compactions
}

// StartMember starts a member in the process's current incarnation. It uses the data on the disk if there is any, and
// otherwise the configuration. Call it from the process's start function.
func StartMember(p *host.Process, c MemberConfig) *Member {
	c = c.withDefaults()
	m := &Member{
		config: c, process: p, incarnation: p.Incarnation(), kinds: registerKinds(p), methods: methodsOf(c.Network), ops: opsOf(p),
		metrics: newMemberMetrics(c.Metrics), draws: p.Stream("etcd/" + c.Name), canonical: c.Canonical, bugs: plantedIn(p),
		id: memberID(c.Name), peers: map[uint64]*peer{}, points: pointsIn(p),
	}
	m.onSaved = m.saved
	m.listen()
	m.recover()
	return m
}

// ID returns the member's ID.
func (m *Member) ID() uint64 { return m.id }

// Name returns the member's name.
func (m *Member) Name() string { return m.config.Name }

// IsLeader reports whether the member believes to be the leader.
func (m *Member) IsLeader() bool { return m.role == raft.StateLeader }

// Leader returns the ID of the leader known to the member, or 0.
func (m *Member) Leader() uint64 { return m.leader }

// Term returns the member's term.
func (m *Member) Term() uint64 { return m.term }

// AppliedIndex returns the index of the last applied entry.
func (m *Member) AppliedIndex() uint64 { return m.applied }

// LastIndex returns the index of the last entry in the member's log. It may not be durable yet.
func (m *Member) LastIndex() uint64 { return m.lineage.last() }

// CompactedIndex returns the index up to which the member has discarded its log. A follower whose log ends before it needs a snapshot.
func (m *Member) CompactedIndex() uint64 { return m.storage.offset() }

// Store returns the member's keyspace. It is for observers and must not be modified.
func (m *Member) Store() *mvcc.Store { return m.store }

// Lessor returns the member's leases. It is for observers and must not be modified.
func (m *Member) Lessor() *lease.Lessor { return m.lessor }

// Failure returns the error because of which the member has stopped, or nil.
func (m *Member) Failure() error { return m.failure }

// Serving reports whether the member has started and is running.
func (m *Member) Serving() bool { return m.serving && !m.stopped && m.process.IsUp() }

// run proposes waiting entries and processes raft's output until there is nothing left to do, or until it must wait for
// the disk.
func (m *Member) run() {
	for !m.saving && !m.stopped {
		m.propose()
		if !m.node.HasReady() {
			return
		}
		m.handle(m.node.Ready())
	}
}

// handle starts a round of raft: it processes a change of the leader, sends the messages that need not wait for the
// disk, queues committed entries, and saves entries and votes.
func (m *Member) handle(rd raft.Ready) {
	m.originals.restore(&rd)
	m.ready = rd
	m.learnEntries(&rd) // This must come first, because the member may have become leader in this round.
	m.learnRole(&rd)
	m.learnReadStates(rd.ReadStates)
	m.enqueue(rd.CommittedEntries)
	m.noteConfChange(rd.CommittedEntries)
	if m.bugs.singleMemberAcks {
		m.enqueueEarly(rd.Entries)
	}
	if m.IsLeader() {
		m.send(rd.Messages) // The followers can work in parallel with this member's disk.
	} else if m.bugs.ackBeforeSync || m.bugs.voteBeforeSync {
		m.sendEarly()
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		m.install(rd.Snapshot)
		return
	}
	m.save()
}

// learnEntries updates the hashes of the log with the entries of this round.
func (m *Member) learnEntries(rd *raft.Ready) {
	if !raft.IsEmptySnap(rd.Snapshot) {
		i := imageOf(rd.Snapshot)
		m.lineage.restart(i.index, i.lineage)
	}
	m.lineage.extend(m, rd.Entries)
}

// save writes the round's entries and votes to the log. If there are any, it waits for the disk.
func (m *Member) save() {
	rd := &m.ready
	if len(rd.Entries) == 0 && !rd.MustSync && m.holdAt <= m.applied {
		m.finishTurn() // A new commit index alone need not be durable. It is written with the next entries.
		return
	}
	// Configuration changes must be durable, because a removed member can no longer vote.
	if m.points.beforeWAL.Armed() && m.interrupted(m.points.beforeWAL, m.writeLog) {
		m.saving = true
		return
	}
	m.writeLog()
}

func (m *Member) writeLog() {
	if err := m.log.Append(m.ready.Entries, m.ready.HardState); err != nil {
		m.fail(fmt.Errorf("write-ahead log: %w", err))
		return
	}
	m.saving, m.savedAt = true, m.process.Monotonic()
	m.log.Sync(m.onSaved)
}

// saved continues the round when the disk has completed the sync.
func (m *Member) saved(err error) {
	if m.ended() {
		return
	}
	if err != nil {
		m.fail(fmt.Errorf("write-ahead log: %w", err))
		return
	}
	m.metrics.walSync.Observe(m.process.Monotonic().Sub(m.savedAt))
	if m.points.afterWAL.Armed() && m.interrupted(m.points.afterWAL, m.afterSave) {
		return
	}
	m.afterSave()
}

func (m *Member) afterSave() {
	m.saving = false
	m.finishTurn()
	m.trimLog()
	m.maybeSnapshot()
	m.run()
}

// noteConfChange makes the round wait if it contains a configuration change.
func (m *Member) noteConfChange(committed []*raftpb.Entry) {
	for _, e := range committed {
		if e.GetType() != raftpb.EntryNormal {
			m.holdAt = e.GetIndex()
		}
	}
}

// release ends a round that waited for a configuration change.
func (m *Member) release() {
	if m.held && m.applied >= m.holdAt {
		m.held, m.saving = false, false
		m.finishTurn()
		m.wake()
	}
}

// finishTurn sends the messages that had to wait for the disk, and ends the round.
func (m *Member) finishTurn() {
	if m.holdAt > m.applied {
		m.held, m.saving = true, true
		return
	}
	rd := m.ready
	m.ready = raft.Ready{}
	m.storage.append(rd.Entries)
	if !m.IsLeader() {
		m.send(rd.Messages)
	}
	m.node.Advance(rd)
}

// learnRole records changes of role, leader and term.
func (m *Member) learnRole(rd *raft.Ready) {
	if !raft.IsEmptyHardState(rd.HardState) {
		if rd.GetTerm() != m.term {
			m.term = rd.GetTerm()
			m.clock.drawAnew(m)
		}
		m.committed = max(m.committed, rd.GetCommit())
	}
	if rd.SoftState == nil {
		return
	}
	m.process.Disturb()
	before, leaderBefore := m.role, m.leader
	m.role, m.leader = rd.RaftState, rd.Lead
	if before != m.role {
		m.changeRole(before)
	}
	if leaderBefore != m.leader {
		m.changeLeader()
	}
}

// changeRole starts or stops the tasks of a leader.
func (m *Member) changeRole(before raft.StateType) {
	m.clock.drawAnew(m)
	m.logRole()
	switch {
	case m.role == raft.StateLeader:
		m.canonical.leads(m, m.term)
		m.metrics.isLeader.Set(1)
		m.clock.startTicking(m)
	case before == raft.StateLeader:
		deposed.Reach(m.process)
		m.metrics.isLeader.Set(0)
		m.clock.stopTicking(m)
		m.demoteLessor()
	}
}

// changeLeader notifies waiting requests that the leader has changed.
func (m *Member) changeLeader() {
	if m.leader != 0 {
		m.metrics.hasLeader.Set(1)
		m.metrics.leaderChanges.Inc()
		m.clock.leaderElected(m)
		m.failReadRound(ErrLeaderChanged)
	} else {
		m.metrics.hasLeader.Set(0)
	}
	m.watchLeader()
	m.wake()
}

// ended reports whether the member has stopped or its process incarnation has ended. Late callbacks of the disk must
// then be ignored.
func (m *Member) ended() bool { return m.stopped || m.process.Incarnation() != m.incarnation }

// fail stops the member because of an error that it cannot handle.
func (m *Member) fail(err error) {
	if m.stopped {
		return
	}
	m.process.Disturb()
	m.stopped, m.failure = true, err
	if m.config.Exit != nil {
		m.config.Exit(err)
		return
	}
	m.process.Kill()
}
