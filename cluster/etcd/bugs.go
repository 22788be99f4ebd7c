package etcd

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/etcd/watch"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Bug is a bug that can be planted in a member, to prove that the checks detect it. Some are modelled after real bugs
// of etcd. The name is that of the failpoint.
type Bug struct {
	Name string
	// Issue is the number of the etcd issue, if there is one.
	Issue string
	What  string
	plant func(*bugs)
}

// Bugs returns the bugs that can be planted in a member. See ClientBugs for those in clients.
func Bugs() []Bug { return memberBugs }

// bugs selects the planted bugs of a member. It is read once when the member starts, so that other runs only pay for
// checking a bool. In BenchmarkPutThreeMembersThousandClients, removing all these checks made no measurable difference
// (ratio of CPU times 0.995, median of eight pairs of runs).
type bugs struct {
	ackBeforeSync, voteBeforeSync  bool
	singleMemberAcks               bool
	indexBeforeState               bool
	stateBeforeIndex               bool
	revisionFromRecords            bool
	changesToldAgain               bool
	readIndexReused                bool
	readsLocal, readsBeforeApplied bool
	oldLeaderRevokes               bool
	watch                          watch.Bugs
	keys                           mvcc.Bugs
}

var memberBugs = []Bug{
	{"etcd/ack-before-sync", "", "a follower acknowledges entries before they are durable", func(b *bugs) { b.ackBeforeSync = true }},
	{"etcd/vote-before-sync", "", "a member votes before the vote is durable", func(b *bugs) { b.voteBeforeSync = true }},
	{"etcd/single-member-acks", "14370", "the only member applies writes and responds before its log is durable", func(b *bugs) { b.singleMemberAcks = true }},
	{"etcd/index-before-state", "13766", "under load, a snapshot's index is newer than its content", func(b *bugs) { b.indexBeforeState = true }},
	{"etcd/state-before-index", "20426", "under load, a snapshot's content is newer than its index", func(b *bugs) { b.stateBeforeIndex = true }},
	{"etcd/revision-from-records", "17780", "after a restart, the revision is that of the newest record remaining after compaction", func(b *bugs) {
		b.revisionFromRecords, b.keys.CompactionDropsTombstone = true, true
	}},
	{"etcd/read-index-reused", "20418", "a retried ReadIndex request uses the same request ID", func(b *bugs) { b.readIndexReused = true }},
	{"etcd/stale-read", "", "a linearizable read returns local data without asking the leader", func(b *bugs) { b.readsLocal = true }},
	{"etcd/read-before-applied", "3879", "a linearizable read does not wait until the commit index has been applied", func(b *bugs) { b.readsBeforeApplied = true }},
	{"etcd/old-leader-revokes", "12528, 15247", "a former leader with a stalled disk revokes leases through its successor", func(b *bugs) { b.oldLeaderRevokes = true }},
	{"etcd/txn-reads-own-floor", "18667", "a range in a transaction is checked against this member's own compaction progress", func(b *bugs) { b.keys.TxnJudgesByFloor = true }},

	{"etcd/progress-out-of-step", "15220", "a watcher that lags behind gets progress notifications", func(b *bugs) { b.watch.ProgressOutOfStep = true }},
	{"etcd/progress-behind-start", "15271", "a progress notification is older than the watch's start revision", func(b *bugs) { b.watch.ProgressBehindStart = true }},
	{"etcd/restore-rewinds", "", "after a snapshot from the leader, watches restart at their initial revision", func(b *bugs) { b.watch.RestoreRewinds = true }},
	{"etcd/future-watch-lowered", "20221", "after a snapshot from the leader, watches with a future start revision get older events", func(b *bugs) { b.watch.FutureLowered = true }},
	{"etcd/changes-told-again", "17247", "a transaction without writes repeats the events of the previous one", func(b *bugs) { b.changesToldAgain = true }},
	{"etcd/starved-watch-skips", "17529", "a slow watch skips compacted revisions instead of ending", func(b *bugs) { b.watch.StarvedSkips = true }},
	{"etcd/compaction-drops-delete", "18089", "slow watches miss a deletion at the compacted revision", func(b *bugs) { b.keys.CompactionDropsTombstone = true }},
	{"etcd/watches-share-start", "PR 4528", "watches that catch up together all get the events since the oldest of their positions", func(b *bugs) { b.watch.SharesStart = true }},
	{"etcd/restore-skips-events", "9086", "after a snapshot from the leader, watches miss the events up to it", func(b *bugs) { b.watch.RestoreSkips = true }},
	{"etcd/watch-misses-delete", "19179", "a watch that starts at the compacted revision misses a deletion at that revision", func(b *bugs) { b.watch.MissesDeleteAtCompaction = true }},
}

// ClientBugs returns the bugs that can be planted in clients.
func ClientBugs() []Bug {
	return []Bug{{Name: writeRetried, What: "a client retries a write although the first attempt may have succeeded"}}
}

const writeRetried = "etcd/write-retried"

func plantedIn(p *host.Process) (planted bugs) {
	for i := range memberBugs {
		if failpoints.Planted(p, memberBugs[i].Name) {
			memberBugs[i].plant(&planted)
		}
	}
	return planted
}

// sendEarly sends acknowledgements or votes before they are durable.
func (m *Member) sendEarly() {
	var early, rest []*raftpb.Message
	for _, message := range m.ready.Messages {
		kind := message.GetType()
		if m.bugs.ackBeforeSync && kind == raftpb.MsgAppResp || m.bugs.voteBeforeSync && kind == raftpb.MsgVoteResp {
			early = append(early, message)
		} else {
			rest = append(rest, message)
		}
	}
	m.ready.Messages = rest
	m.send(early)
}

// enqueueEarly applies the entries of a single-member cluster before they are durable.
func (m *Member) enqueueEarly(entries []*raftpb.Entry) {
	if len(m.confState.GetVoters()) != 1 || !m.IsLeader() {
		return
	}
	for i := range entries {
		if entries[i].GetType() != raftpb.EntryNormal || entries[i].GetIndex() != m.queued()+1+uint64(i) {
			return
		}
	}
	m.enqueue(entries)
}

// dropQueued removes entries that have already been queued.
func (m *Member) dropQueued(entries []*raftpb.Entry) []*raftpb.Entry {
	last := m.queued()
	for len(entries) > 0 && entries[0].GetIndex() <= last {
		entries = entries[1:]
	}
	return entries
}

// queued returns the index of the last entry that has been applied or queued for it.
func (m *Member) queued() uint64 {
	for _, list := range [2][]*raftpb.Entry{m.toApply, m.applying} {
		if n := len(list); n > 0 {
			return list[n-1].GetIndex()
		}
	}
	return m.applied
}

// askedReads contains the IDs of the ReadIndex requests that a leader has accepted in a term, in order.
type askedReads struct {
	term uint64
	ids  []string
}

// noteRead records a ReadIndex request if raft will confirm it with heartbeats.
func (m *Member) noteRead(id []byte) {
	status := m.node.BasicStatus()
	if status.RaftState != raft.StateLeader || len(m.confState.GetVoters()) == 1 {
		return
	}
	if m.asked.term != status.GetTerm() {
		m.asked = askedReads{term: status.GetTerm()}
	}
	m.asked.ids = append(m.asked.ids, string(id))
}

// confuseReads makes the response to a heartbeat confirm the newest request with the same ID, and so all requests before that one. Up to
// v3.6, raft's heartbeats contained the request's ID. Now they contain its position in the term, so a reused ID alone does no harm.
func (m *Member) confuseReads(message *raftpb.Message) *raftpb.Message {
	if message.GetType() == raftpb.MsgReadIndex {
		m.noteRead(message.Entries[0].Data)
	}
	if message.GetType() != raftpb.MsgHeartbeatResp || len(message.Context) == 0 || message.GetTerm() != m.asked.term {
		return message
	}
	ids, position := m.asked.ids, binary.LittleEndian.Uint64(message.Context)
	for newest := uint64(len(ids)); newest > position; newest-- {
		if ids[newest-1] == ids[position-1] {
			confused := shallowCopy(message)
			confused.Context = binary.LittleEndian.AppendUint64(nil, newest)
			return confused
		}
	}
	return message
}

// toldAgain returns the previous changes if the transaction made none.
func (m *Member) toldAgain(c *Command, changes []*mvcc.Record) []*mvcc.Record {
	if _, ok := c.request.(*mvcc.TxnRequest); ok && len(changes) == 0 {
		return m.told
	}
	if len(changes) > 0 {
		m.told = append([]*mvcc.Record(nil), changes...)
	}
	return changes
}
