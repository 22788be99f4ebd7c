package etcd

import (
	"errors"
	"math"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/lease"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/network"
)

var lateExpiry = marks.New("etcd: leases expire on a member that does not lead any more")

// leases is the state of a member's leases: waiting renewals, and the leader's checks for expired leases.
type leases struct {
	check sim.Timer
	// promoted is when this member became leader. Checks for expired leases run at multiples of 500 ms from then on.
	promoted sim.Monotonic
	// renewals contains renewals that wait for the revocation of an expired lease.
	renewals []renewal
	// expiries contains revocations of expired leases that have not been proposed yet.
	expiries []*raftpb.Entry
}

type renewal struct {
	id   int64
	call *network.ServerCall
}

// LeaseExpiry is the leader's request to revoke an expired lease. Unlike a client's request, it is never forwarded to
// another leader. A member that has not noticed that it is no longer the leader, because its disk has stalled or it was
// paused, must not revoke leases that the new leader has extended (etcd issues 12528, 15247).
type LeaseExpiry struct{ ID int64 }

// expire requests the revocation of leases. Whether this member is still the leader is checked when they are proposed.
func (m *Member) expire(ids []int64) {
	for _, id := range ids {
		e := m.newCommand(&LeaseExpiry{id}, commandBytes, nil).entry()
		if m.bugs.oldLeaderRevokes {
			m.waiting = append(m.waiting, e)
		} else {
			m.leases.expiries = append(m.leases.expiries, e)
		}
	}
}

// proposeExpiries adds the revocations to the next proposal, or discards them if the member is no longer the leader.
func (m *Member) proposeExpiries() {
	l := &m.leases
	if m.node.BasicStatus().RaftState == raft.StateLeader {
		m.waiting = append(m.waiting, l.expiries...)
	} else if len(l.expiries) > 0 {
		lateExpiry.Reach(m.process)
	}
	l.expiries = nil
}

// commandBytes is the modelled size of a small command.
const commandBytes = 32

func (m *Member) promoteLessor() {
	m.lessor.Promote(m.monotonic(), m.config.ElectionTimeout)
	m.leases.promoted = m.monotonic()
	m.armLeaseCheck()
}

func (m *Member) demoteLessor() {
	m.lessor.Demote()
	m.process.Cancel(m.leases.check)
	m.answerRenewals(func(int64) bool { return true }, lease.ErrNotPrimary)
}

// armLeaseCheck schedules the leader's next check, which is the first one after the next expiry. If all leases are
// renewed in time, no checks are necessary.
func (m *Member) armLeaseCheck() {
	m.process.Cancel(m.leases.check)
	next, ok := m.lessor.NextCheck()
	if !ok || !m.lessor.Primary() {
		return
	}
	due := firstCheck(m.leases.promoted, next).Sub(m.monotonic())
	m.leases.check = m.process.At(max(due, 0), 0, m.kinds.leaseCheck, 0, m)
}

// firstCheck returns the time of a leader's first check that is not before an expiry.
func firstCheck(promoted, expiry sim.Monotonic) sim.Monotonic {
	return promoted.Add((expiry.Sub(promoted) + lease.CheckInterval - 1) / lease.CheckInterval * lease.CheckInterval)
}

func checkLeases(_ uint64, ref any) {
	m := ref.(*Member)
	if m.stopped || !m.lessor.Primary() {
		return
	}
	ids := m.lessor.Expired(m.monotonic())
	m.expire(ids)
	if len(ids) == lease.RevokesPerCheck { // The remaining expired leases are revoked at the next check.
		m.leases.check = m.process.At(lease.CheckInterval, 0, m.kinds.leaseCheck, 0, m)
	} else {
		m.armLeaseCheck()
	}
	m.wake()
}

func (m *Member) applyGrant(r *LeaseGrantRequest) (any, int, error) {
	l, err := m.lessor.Grant(r.ID, r.TTLSeconds, m.monotonic())
	if err != nil {
		return nil, 0, err
	}
	m.armLeaseCheck()
	return &LeaseGrantResponse{Header: m.header(), ID: l.ID, TTLSeconds: l.TTLSeconds}, headerBytes, nil
}

func (m *Member) applyRevoke(id int64) (any, int, error) {
	keys, err := m.lessor.Revoke(id)
	if err != nil {
		return nil, 0, err
	}
	m.store.DeleteKeys(keys)
	m.answerRenewals(func(waits int64) bool { return waits == id }, mvcc.ErrLeaseNotFound)
	return &LeaseRevokeResponse{Header: m.header()}, headerBytes, nil
}

// answerRenewals sends the responses to waiting renewals. If the leader has changed, they are forwarded to the new one.
func (m *Member) answerRenewals(which func(id int64) bool, err error) {
	rest := m.leases.renewals[:0]
	for _, r := range m.leases.renewals {
		switch {
		case !which(r.id):
			rest = append(rest, r)
		case errors.Is(err, lease.ErrNotPrimary):
			r.call.Fail(ErrLeaderChanged)
		default:
			m.replyRenewal(r.call, r.id, 0, err)
		}
	}
	m.leases.renewals = rest
}

// grant proposes to create a lease. The ID comes from the client or is generated.
func (m *Member) grant(r *LeaseGrantRequest, call *network.ServerCall) {
	if m.full(leaseQuotaBytes) {
		m.raiseNoSpace(call)
		return
	}
	if r.ID == 0 {
		r = &LeaseGrantRequest{ID: m.newLeaseID(), TTLSeconds: r.TTLSeconds}
	}
	m.submit(r, commandBytes, call)
}

// newLeaseID returns a unique lease ID.
func (m *Member) newLeaseID() int64 {
	m.requests++
	high := m.id<<24 ^ uint64(m.process.Incarnation())<<44
	return int64((high&^0xffffff | m.requests&0xffffff) & math.MaxInt64)
}

// keepAlive renews a lease. Only the leader can do this, so other members forward the request. If the leader's disk has
// stalled, it first verifies that it is still the leader, because a new leader may have revoked the lease (etcdserver:
// ensureLeadership).
func (m *Member) keepAlive(call *network.ServerCall) {
	switch {
	case !m.IsLeader():
		m.toLeader(call)
	case m.heldUp():
		m.awaitRound(call)
	default:
		m.awaitCommitted(call)
	}
}

// heldUpTicks is the number of heartbeats without a round of raft after which a leader must verify its leadership
// (etcdserver/server.go: isActive).
const heldUpTicks = 3

// heldUp reports whether the disk has prevented the member from communicating with the others for a while.
func (m *Member) heldUp() bool {
	return m.saving && m.monotonic().Sub(m.savedAt) >= heldUpTicks*m.config.HeartbeatInterval
}

func (m *Member) renew(r *LeaseKeepAliveRequest, call *network.ServerCall) {
	if !m.IsLeader() || !m.lessor.Primary() {
		call.Fail(ErrLeaderChanged)
		return
	}
	ttl, err := m.lessor.Renew(r.ID, m.monotonic())
	if errors.Is(err, lease.ErrExpiring) {
		m.leases.renewals = append(m.leases.renewals, renewal{r.ID, call})
		return
	}
	m.replyRenewal(call, r.ID, ttl, err)
}

// replyRenewal sends the response to a renewal. If the lease does not exist, the TTL is 0; this is not an error in
// etcd.
func (m *Member) replyRenewal(call *network.ServerCall, id, ttl int64, err error) {
	if err != nil && !errors.Is(err, mvcc.ErrLeaseNotFound) {
		call.Fail(err)
		return
	}
	call.Reply(&LeaseKeepAliveResponse{Header: m.header(), ID: id, TTLSeconds: ttl}, headerBytes)
}

// timeToLive returns the remaining time of a lease, which only the leader knows.
func (m *Member) timeToLive(call *network.ServerCall) {
	if !m.IsLeader() {
		m.toLeader(call)
		return
	}
	m.awaitCommitted(call)
}

func (m *Member) tellTimeToLive(r *LeaseTimeToLiveRequest, call *network.ServerCall) {
	if !m.IsLeader() || !m.lessor.Primary() {
		call.Fail(ErrLeaderChanged)
		return
	}
	left, granted, err := m.lessor.TimeToLive(r.ID, m.monotonic())
	response := &LeaseTimeToLiveResponse{Header: m.header(), ID: r.ID, TTLSeconds: left, GrantedTTLSeconds: granted}
	if err != nil {
		response.TTLSeconds = -1
	}
	if r.Keys {
		response.Keys = m.lessor.Keys(r.ID)
	}
	call.Reply(response, headerBytes+64*len(response.Keys))
}

func (m *Member) listLeases(call *network.ServerCall) {
	response := &LeaseLeasesResponse{Header: m.header()}
	for _, l := range m.lessor.List() {
		response.IDs = append(response.IDs, l.ID)
	}
	call.Reply(response, headerBytes+8*len(response.IDs))
}

// toLeader forwards a call to the leader. If there is none, the call fails, and the client retries.
func (m *Member) toLeader(call *network.ServerCall) {
	p := m.peers[m.leader]
	if p == nil {
		call.Fail(ErrNoLeader)
		return
	}
	asked := m.header()
	p.bulk.Call(call.Method(), call.Payload(), call.SizeBytes(), m.config.requestTimeout(), func(answer any, err error) {
		if err != nil {
			call.Fail(err)
			return
		}
		call.Reply(m.passedOn(answer, asked), headerBytes)
	})
}

// passedOn returns the leader's response with the header of the member that received the request. For a renewal, the
// header is from before the request, because the lease may have been revoked since.
func (m *Member) passedOn(answer any, asked mvcc.Header) any {
	switch a := answer.(type) {
	case *LeaseKeepAliveResponse:
		own := *a
		own.Header = asked
		return &own
	case *LeaseTimeToLiveResponse:
		own := *a
		own.Header = m.header()
		return &own
	case *MemberListResponse:
		return &MemberListResponse{Header: m.header(), Members: a.Members}
	default:
		return answer
	}
}

// serveForwarded handles a call forwarded by another member.
func (m *Member) serveForwarded(call *network.ServerCall) {
	if !m.IsLeader() {
		call.Fail(ErrNotLeader)
		return
	}
	switch call.Payload().(type) {
	case *LeaseKeepAliveRequest:
		m.keepAlive(call)
	case *LeaseTimeToLiveRequest:
		m.timeToLive(call)
	case *MemberAddRequest, *MemberRemoveRequest, *MemberPromoteRequest:
		m.changeMembers(call)
	default:
		call.Fail(ErrNotLeader)
	}
}
