package etcd

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// reads contains the linearizable reads of a member. A read needs all entries that were committed when it arrived. Only
// the leader knows the commit index, and it must confirm with a majority that it is still the leader. All reads that
// arrive before such a round starts share it. Later ones wait for the next round.
type reads struct {
	// next contains the reads for the next round, current those of the round in progress, and agreed those that wait
	// until their index has been applied.
	next, current []read
	agreed        []agreedRead
	// asking is true while a round is in progress. Its requests have the IDs from first to last.
	asking      bool
	first, last uint64
	began       sim.Monotonic
	retry       sim.Timer
}

// read is a request that waits until the member's data is recent enough.
type read struct {
	call    *network.ServerCall
	arrived sim.Monotonic
}

type agreedRead struct {
	read
	index uint64
}

// serveRange handles a range request: immediately if it is serializable, and otherwise after a round.
func (m *Member) serveRange(c *network.ServerCall, serializable bool) {
	if serializable || m.bugs.readsLocal {
		m.serveRead(c)
		return
	}
	m.awaitRound(c)
}

// awaitRound handles a request after a round.
func (m *Member) awaitRound(c *network.ServerCall) {
	m.reads.next = append(m.reads.next, read{c, m.monotonic()})
	if !m.reads.asking {
		m.startRound()
	}
}

// awaitCommitted handles a request on the leader, after everything committed so far has been applied.
func (m *Member) awaitCommitted(c *network.ServerCall) {
	m.reads.agreed = append(m.reads.agreed, agreedRead{read{c, m.monotonic()}, m.committed})
	m.serveReads()
}

// startRound requests the leader's commit index for all waiting reads.
func (m *Member) startRound() {
	r := &m.reads
	r.current, r.next = r.next, nil
	r.asking, r.began, r.first = true, m.monotonic(), r.last+1
	m.askIndex()
}

// askIndex sends a ReadIndex request to raft, with a new ID each time. raft forgets such requests when the leader
// changes.
func (m *Member) askIndex() {
	r := &m.reads
	if !m.bugs.readIndexReused || m.monotonic() == r.began {
		r.last++
	}
	context := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, m.id), r.last)
	if m.bugs.readIndexReused {
		m.noteRead(context)
	}
	m.node.ReadIndex(context)
	r.retry = m.process.For(repeatWait).At(readIndexRetry, 0, m.kinds.readRetry, 0, m)
	m.wake()
}

// readRetry repeats an unanswered request until the reads time out.
func readRetry(_ uint64, ref any) {
	m := ref.(*Member)
	if m.stopped || !m.reads.asking {
		return
	}
	if m.monotonic().Sub(m.reads.began) >= m.config.requestTimeout() {
		m.failReadRound(ErrTimeout)
		return
	}
	m.askIndex()
}

// answers reports whether a response belongs to the current round. The response to any of the round's requests is
// valid, because all were sent after the reads had arrived. If the round-trip time exceeds the retry interval, only
// earlier requests ever get a response.
func (r *reads) answers(s *raft.ReadState, self uint64) bool {
	if !r.asking || len(s.RequestCtx) != 16 || binary.BigEndian.Uint64(s.RequestCtx) != self {
		return false
	}
	question := binary.BigEndian.Uint64(s.RequestCtx[8:])
	return question >= r.first && question <= r.last
}

// learnReadStates handles raft's responses.
func (m *Member) learnReadStates(states []raft.ReadState) {
	r := &m.reads
	for i := range states {
		s := &states[i]
		if !r.answers(s, m.id) {
			continue
		}
		m.endRound()
		index := max(s.Index, m.unconfirmed())
		if m.bugs.readsBeforeApplied {
			index = 0
		}
		for _, x := range r.current {
			r.agreed = append(r.agreed, agreedRead{x, index})
		}
		r.current = nil
		m.serveReads()
		m.nextRound()
	}
}

// unconfirmed returns the end of the log if the member of a single-member cluster has not applied an entry of its
// current term yet. raft then immediately returns the commit index from the disk, which may be older than acknowledged
// entries.
func (m *Member) unconfirmed() uint64 {
	if len(m.confState.GetVoters()) > 1 || m.confirmed == m.term {
		return 0
	}
	return m.log.LastIndex()
}

func (m *Member) endRound() {
	m.reads.asking = false
	m.process.Cancel(m.reads.retry)
}

func (m *Member) nextRound() {
	if len(m.reads.next) > 0 && !m.reads.asking {
		m.startRound()
	}
}

// failReadRound fails the reads of the current round and starts the next one.
func (m *Member) failReadRound(err error) {
	if !m.reads.asking {
		return
	}
	m.endRound()
	failed := m.reads.current
	m.reads.current = nil
	for _, x := range failed {
		x.call.Fail(err)
	}
	m.nextRound()
}

// serveReads handles the reads whose index has been applied.
func (m *Member) serveReads() {
	r := &m.reads
	n := 0
	for n < len(r.agreed) && r.agreed[n].index <= m.applied {
		m.serveRead(r.agreed[n].call)
		n++
	}
	if n == len(r.agreed) {
		r.agreed = nil
	} else {
		r.agreed = r.agreed[n:]
	}
}

// servedRead is a read whose result is known, and which waits until its CPU time has passed.
type servedRead struct {
	member   *Member
	call     *network.ServerCall
	response any
	size     int
}

// serveRead reads the current data. The response is sent when the CPU time has passed.
func (m *Member) serveRead(c *network.ServerCall) {
	s := &servedRead{member: m, call: c}
	units := int64(1)
	var err error
	switch r := c.Payload().(type) {
	case *mvcc.RangeRequest:
		var response *mvcc.RangeResponse
		if response, err = m.store.Range(r); err == nil {
			m.fill(&response.Header)
			s.response, s.size = response, response.SizeBytes()
			units = int64(len(response.KVs))
		}
	case *mvcc.TxnRequest:
		var response *mvcc.TxnResponse
		if response, err = m.store.ReadTxn(r); err == nil {
			m.fill(&response.Header)
			s.response, s.size = response, response.SizeBytes()
		}
	case *MemberListRequest:
		s.response, s.size = &MemberListResponse{Header: m.header(), Members: m.cluster.sorted()}, 256
	case *LeaseKeepAliveRequest:
		m.renew(r, c)
		return
	case *LeaseTimeToLiveRequest:
		m.tellTimeToLive(r, c)
		return
	}
	if err != nil {
		c.Fail(err)
		return
	}
	m.process.Charge(m.ops.read, units, 0, m.kinds.read, 0, s)
}

func answerRead(_ uint64, ref any) {
	s := ref.(*servedRead)
	s.call.Reply(s.response, s.size)
}
