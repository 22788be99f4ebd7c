package etcd

import (
	"errors"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Errors of leadership transfers, with etcd's messages (api/v3rpc/rpctypes/error.go).
var (
	ErrBadLeaderTransferee   = errors.New("etcdserver: bad leader transferee")
	ErrTimeoutLeaderTransfer = errors.New("etcdserver: request timed out, leader transfer took too long")
)

// handoverCheck is the interval at which the old leader checks whether the transfer has completed
// (etcdserver/server.go: one tick).
const handoverCheck = 100 * time.Millisecond

// handover is a leadership transfer in progress.
type handover struct {
	member *Member
	heir   uint64
	began  sim.Monotonic
	// done is called with the result.
	done func(succeeded bool)
}

// handOver transfers the leadership to another member.
func (m *Member) handOver(heir uint64, done func(succeeded bool)) {
	m.node.TransferLeader(heir)
	m.wake()
	h := &handover{member: m, heir: heir, began: m.monotonic(), done: done}
	h.proceed()
}

func (h *handover) proceed() {
	m := h.member
	switch {
	case m.stopped:
	case m.leader == h.heir:
		h.done(true)
	case m.monotonic().Sub(h.began) >= m.config.requestTimeout():
		h.done(false)
	default:
		m.process.At(handoverCheck, 0, m.kinds.handover, 0, h)
	}
}

func handoverDue(_ uint64, ref any) { ref.(*handover).proceed() }

// MoveLeaderRequest transfers the leadership to another member. Only the leader accepts it.
type MoveLeaderRequest struct{ TargetID uint64 }

func (m *Member) moveLeader(r *MoveLeaderRequest, call *network.ServerCall) {
	p, ok := m.cluster.members[r.TargetID]
	switch {
	case !m.IsLeader():
		call.Fail(ErrNotLeader)
		return
	case !ok || p.Learner:
		call.Fail(ErrBadLeaderTransferee)
		return
	}
	m.handOver(r.TargetID, func(succeeded bool) {
		if !succeeded {
			call.Fail(ErrTimeoutLeaderTransfer)
			return
		}
		call.Reply(&EmptyResponse{m.header()}, headerBytes)
	})
}

// Shutdown stops the member gracefully, as after SIGTERM. A leader first transfers the leadership to the voting member
// with the longest connection. done, which may be nil, is called before the process ends.
func (m *Member) Shutdown(done func()) {
	m.process.Disturb()
	leave := func(bool) {
		m.stopped = true
		if done != nil {
			done()
		}
		m.process.Kill()
	}
	heir := m.longestConnected()
	if !m.Serving() || !m.IsLeader() || heir == 0 {
		leave(true)
		return
	}
	m.handOver(heir, leave)
}

// longestConnected returns the voting member with the longest connection, or 0 if there is none. Among equals, it
// returns the lowest ID.
func (m *Member) longestConnected() (longest uint64) {
	for _, p := range m.cluster.sorted() {
		if !p.Learner && m.connectedFor(p.ID) > m.connectedFor(longest) {
			longest = p.ID
		}
	}
	return longest
}
