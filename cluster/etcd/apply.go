package etcd

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
)

// enqueue queues committed entries. They are applied in order, concurrently with further rounds of raft.
func (m *Member) enqueue(entries []*raftpb.Entry) {
	if m.bugs.singleMemberAcks {
		entries = m.dropQueued(entries)
	}
	if len(entries) == 0 {
		return
	}
	m.committed = max(m.committed, entries[len(entries)-1].GetIndex())
	if len(m.toApply) == 0 {
		m.toApply = entries[:len(entries):len(entries)]
	} else {
		m.toApply = append(m.toApply, entries...)
	}
	m.startApply()
}

// smallBatch is the number of entries in a batch that cost etcd.apply. Further ones cost etcd.apply.batched. In `make measure`, an entry
// took a third of etcd.apply with 1000 clients. It was cheaper with 100 too, but `make accuracy` has validated etcd.apply for such batches.
const smallBatch = 100

// startApply charges the CPU time for all queued entries. They are applied when it has passed.
func (m *Member) startApply() {
	if m.applying != nil || len(m.toApply) == 0 {
		return
	}
	m.applying, m.toApply = m.toApply, nil
	entries, first := int64(len(m.applying)), m.applying[0].GetIndex()
	if entries <= smallBatch {
		m.process.Charge(m.ops.apply, entries, 0, m.kinds.applied, first, m)
		return
	}
	m.process.ChargeFunc(m.ops.batched, entries-smallBatch, func() {
		m.process.Charge(m.ops.apply, smallBatch, 0, m.kinds.applied, first, m)
	})
}

func applyEntries(first uint64, ref any) {
	m := ref.(*Member)
	if m.points.beforeApply.Armed() && m.isApplying(first) && m.interrupted(m.points.beforeApply, func() { m.applyBatch(first) }) {
		return
	}
	m.applyBatch(first)
}

// isApplying reports whether the current batch begins at an index. A snapshot from the leader may have replaced it.
func (m *Member) isApplying(first uint64) bool {
	return !m.stopped && len(m.applying) > 0 && m.applying[0].GetIndex() == first
}

func (m *Member) applyBatch(first uint64) {
	if !m.isApplying(first) {
		return
	}
	batch := m.applying
	for _, e := range batch {
		m.applyEntry(e)
	}
	m.applying = nil
	m.afterApply()
	if m.points.afterApply.Armed() && m.applying == nil && m.interrupted(m.points.afterApply, func() { m.releaseBatch(first) }) {
		m.applying = batch // This keeps the next batch from starting.
		m.run()
		return
	}
	m.applyNext()
}

func (m *Member) releaseBatch(first uint64) {
	if m.isApplying(first) {
		m.applying = nil
		m.applyNext()
	}
}

func (m *Member) applyNext() {
	m.startApply()
	if m.node.HasReady() {
		m.run()
	}
}

// afterApply continues requests that waited until the state was recent enough.
func (m *Member) afterApply() {
	m.metrics.applied.Set(int64(m.applied))
	m.metrics.committed.Set(int64(m.committed))
	m.serveReads()
	m.flushWatches()
	m.release()
	m.maybeSnapshot()
}

// applyEntry applies an entry of the log. If this member proposed it, it sends the response.
func (m *Member) applyEntry(e *raftpb.Entry) {
	if e.GetIndex() != m.applied+1 {
		panic("etcd: entries applied out of order")
	}
	m.applied = e.GetIndex()
	if e.GetType() != raftpb.EntryNormal {
		m.applyConfChange(e)
		return
	}
	c := commandOf(e)
	if c == nil { // The first entry of a new leader: all entries of earlier terms have been applied.
		m.history = m.canonical.observe(m, e, nil, nil)
		if m.IsLeader() && e.GetTerm() == m.term {
			m.confirmed = e.GetTerm()
			m.promoteLessor()
		}
		return
	}
	mine := c.proposer == m && c.listed && m.canAnswer(c)
	full := m.full(spaceBytes(c.request))
	response, size, err := m.applyCommand(c, mine)
	changes := m.changesOf(c, err)
	m.history = m.canonical.observe(m, e, changes, err)
	if m.bugs.changesToldAgain {
		changes = m.toldAgain(c, changes)
	}
	if len(changes) > 0 {
		m.hub.Notify(changes)
		m.backend.note(m, len(changes))
	}
	switch {
	case full && err == nil:
		m.failFull(c, mine)
	case mine && isCompaction(c):
		m.answerCompaction(c, response, size, err)
	case mine:
		m.answer(c, response, size, err)
	}
}

func isCompaction(c *Command) bool {
	_, ok := c.request.(*mvcc.CompactionRequest)
	return ok
}

// canAnswer reports whether this member still has the data for the response. If not, the client gets no response and
// times out. This cannot happen in etcd; it is a consequence of sharing records between snapshots.
func (m *Member) canAnswer(c *Command) bool {
	r, ok := c.request.(*mvcc.TxnRequest)
	return !ok || m.store.CanAnswer(r)
}

// changesOf returns the changes made by a command. The keyspace only keeps those of its last write.
func (m *Member) changesOf(c *Command, err error) []*mvcc.Record {
	if err != nil {
		return nil
	}
	switch c.request.(type) {
	case *mvcc.PutRequest, *mvcc.DeleteRangeRequest, *mvcc.TxnRequest, *LeaseRevokeRequest, *LeaseExpiry:
		return m.store.Changes()
	default:
		return nil
	}
}

// applyCommand applies a command. The result is the same on every member. Only the member that responds to the client
// creates a response.
func (m *Member) applyCommand(c *Command, respond bool) (response any, size int, err error) {
	if err := m.alarms.refuse(c.request); err != nil {
		return nil, 0, err
	}
	switch r := c.request.(type) {
	case *mvcc.PutRequest:
		response, err := m.store.Put(r, respond)
		if response == nil {
			return nil, 0, err
		}
		m.fill(&response.Header)
		return response, response.SizeBytes(), err
	case *mvcc.TxnRequest:
		return m.applyTxn(r, respond)
	case *mvcc.DeleteRangeRequest:
		response := m.store.DeleteRange(r, respond)
		if response == nil {
			return nil, 0, nil
		}
		m.fill(&response.Header)
		return response, response.SizeBytes(), nil
	case *mvcc.CompactionRequest:
		return m.applyCompaction(r)
	case *LeaseGrantRequest:
		return m.applyGrant(r)
	case *LeaseRevokeRequest:
		return m.applyRevoke(r.ID)
	case *LeaseExpiry:
		return m.applyRevoke(r.ID)
	case *AlarmRequest:
		return m.applyAlarm(r)
	case *PublishRequest:
		m.cluster.started(r.ID)
		return nil, 0, nil
	default:
		panic("etcd: an unknown command was committed")
	}
}

func (m *Member) applyTxn(r *mvcc.TxnRequest, respond bool) (any, int, error) {
	response, err := m.store.Txn(r, respond)
	if response == nil {
		return nil, 0, err
	}
	m.fill(&response.Header)
	return response, response.SizeBytes(), err
}

// fill completes a header whose revision is already set.
func (m *Member) fill(h *mvcc.Header) {
	h.ClusterID, h.MemberID, h.RaftTerm = m.clusterID, m.id, m.term
}

// headerBytes is the modelled size of a response that contains only a header.
const headerBytes = 32

// worked marks the end of CPU work that nobody waits for.
func worked(_ uint64, ref any) {
	if m := ref.(*Member); !m.stopped {
		m.updateSizes()
	}
}
