package etcd

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Errors of membership changes, with etcd's messages (api/v3rpc/rpctypes/error.go).
var (
	ErrMemberExists     = errors.New("etcdserver: member ID already exist")
	ErrPeerURLExists    = errors.New("etcdserver: Peer URLs already exists")
	ErrMemberNotFound   = errors.New("etcdserver: member not found")
	ErrMemberNotLearner = errors.New("etcdserver: can only promote a learner member")
	ErrLearnerNotReady  = errors.New("etcdserver: can only promote a learner member which is in sync with leader")
	ErrTooManyLearners  = errors.New("etcdserver: too many learner members in cluster")
	ErrUnhealthy        = errors.New("etcdserver: unhealthy cluster")
)

// maxLearners is the maximum number of learners (etcd's default). readyPercent is the part of the leader's log that a
// learner must have in order to be promoted (etcdserver/server.go: readyPercentThreshold).
const (
	maxLearners  = 1
	readyPercent = 90
)

// cluster contains the members as of the applied index, and the IDs of removed members, which are never reused.
type cluster struct {
	members map[uint64]Peer
	removed map[uint64]bool
}

// sorted returns the members sorted by ID.
func (c *cluster) sorted() []Peer {
	all := make([]Peer, 0, len(c.members))
	for _, id := range slices.Sorted(maps.Keys(c.members)) {
		all = append(all, c.members[id])
	}
	return all
}

// restore sets the members to those of a snapshot.
func (c *cluster) restore(m *Member, i *image) {
	c.members, c.removed = maps.Clone(i.members), maps.Clone(i.removed)
	if c.removed == nil {
		c.removed = map[uint64]bool{}
	}
	m.connectPeers()
}

// membershipChange is the context of a raft configuration change.
type membershipChange struct {
	Member Peer
	// Promote means that a learner becomes a voting member. Its other attributes do not change.
	Promote bool
	// Command identifies the request that waits for the change.
	Command uint64
}

// MemberAddRequest adds a member that has not been started yet.
type MemberAddRequest struct{ Member Peer }

// MemberRemoveRequest removes a member.
type MemberRemoveRequest struct{ ID uint64 }

// MemberPromoteRequest promotes a learner to a voting member.
type MemberPromoteRequest struct{ ID uint64 }

// MemberListRequest requests the list of members. With Linearizable, the member asks the leader first.
type MemberListRequest struct{ Linearizable bool }

// MemberListResponse contains the members sorted by ID. It is also the response to membership changes.
type MemberListResponse struct {
	Header  mvcc.Header
	Members []Peer
}

// changeMembers validates and proposes a membership change. This always happens on the leader, because only the leader
// knows the progress of learners and is connected to all members. In etcd, every member is connected to all others and
// can therefore check the health of the cluster itself.
func (m *Member) changeMembers(call *network.ServerCall) {
	if !m.IsLeader() {
		m.toLeader(call)
		return
	}
	change, context, err := m.proposedChange(call.Payload())
	if err != nil {
		call.Fail(err)
		return
	}
	c := m.newCommand(call.Payload(), 256, call)
	context.Command = c.id
	if change.Context, err = json.Marshal(context); err != nil {
		panic("etcd: encoding a membership change: " + err.Error())
	}
	data, err := proto.Marshal(change)
	if err != nil {
		panic("etcd: encoding a configuration change: " + err.Error())
	}
	m.await(c)
	m.waiting = append(m.waiting, &raftpb.Entry{Type: raftpb.EntryConfChange.Enum(), Data: data})
	m.wake()
}

// proposedChange returns the raft configuration change for a request. The strict reconfiguration check rejects changes
// after which the cluster would have no quorum. Whether the change is consistent with the list of members is checked
// when it is applied.
func (m *Member) proposedChange(request any) (change *raftpb.ConfChange, context membershipChange, err error) {
	switch r := request.(type) {
	case *MemberAddRequest:
		context.Member = r.Member.withID()
		change = &raftpb.ConfChange{Type: raftpb.ConfChangeAddNode.Enum(), NodeId: new(context.Member.ID)}
		if context.Member.Learner {
			change.Type = raftpb.ConfChangeAddLearnerNode.Enum()
		}
		err = m.mayAdd()
	case *MemberRemoveRequest:
		change = &raftpb.ConfChange{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: new(r.ID)}
		err = m.mayRemove(r.ID)
	case *MemberPromoteRequest:
		context.Member, context.Promote = m.cluster.members[r.ID], true
		change = &raftpb.ConfChange{Type: raftpb.ConfChangeAddNode.Enum(), NodeId: new(r.ID)}
		err = m.mayPromote(r.ID)
	}
	return change, context, err
}

// mayAdd checks that a quorum exists if the new member is counted as a voting member that is down, even if it is a
// learner (etcdserver/util.go: isConnectedToQuorumAfterAddingNewMemberSince).
func (m *Member) mayAdd() error {
	if n := m.voters(); n > 1 && m.reachedVoters() < quorum(n+1) {
		return ErrUnhealthy
	}
	return nil
}

// mayRemove allows removing learners and disconnected voting members in any case (etcdserver/server.go:
// mayRemoveMember).
func (m *Member) mayRemove(id uint64) error {
	p, ok := m.cluster.members[id]
	if !ok || p.Learner || !m.hears(id) || m.reachedVoters()-1 >= quorum(m.voters()-1) {
		return nil
	}
	return ErrUnhealthy
}

func (m *Member) mayPromote(id uint64) error {
	if _, ok := m.cluster.members[id]; !ok {
		return ErrMemberNotFound
	}
	if !m.learnerReady(id) {
		return ErrLearnerNotReady
	}
	return nil
}

func (m *Member) learnerReady(id uint64) bool {
	var leader, learner uint64
	m.node.WithProgress(func(other uint64, _ raft.ProgressType, p tracker.Progress) {
		if other == m.id {
			leader = p.Match
		}
		if other == id {
			learner = p.Match
		}
	})
	return learner*100 >= leader*readyPercent
}

func quorum(voters int) int { return voters/2 + 1 }

func (m *Member) voters() (n int) {
	for _, p := range m.cluster.sorted() {
		if !p.Learner {
			n++
		}
	}
	return n
}

// healthInterval is how long a member must have been connected to be considered healthy (etcdserver/server.go:
// HealthInterval).
const healthInterval = 5 * time.Second

// reachedVoters returns the number of healthy voting members, including this one.
func (m *Member) reachedVoters() (n int) {
	for _, p := range m.cluster.sorted() {
		other := m.peers[p.ID]
		if !p.Learner && (p.ID == m.id || other != nil && other.isHealthy(m.process.Monotonic())) {
			n++
		}
	}
	return n
}

func (m *Member) votersConnectedFor(span time.Duration) (n int) {
	for _, p := range m.cluster.sorted() {
		if !p.Learner && (p.ID == m.id || m.connectedFor(p.ID) > span) {
			n++
		}
	}
	return n
}

// applyConfChange applies a committed configuration change. If it is invalid, it has no effect.
func (m *Member) applyConfChange(e *raftpb.Entry) {
	change := &raftpb.ConfChange{}
	if err := proto.Unmarshal(e.Data, change); err != nil {
		panic("etcd: decoding a configuration change: " + err.Error())
	}
	var context membershipChange
	if len(change.Context) > 0 {
		if err := json.Unmarshal(change.Context, &context); err != nil {
			panic("etcd: decoding a membership change: " + err.Error())
		}
	}
	err := m.validate(change, &context)
	if err != nil {
		change.NodeId = new(raft.None)
	}
	m.confState = m.node.ApplyConfChange(change)
	if err == nil {
		m.adopt(change, &context)
	}
	m.history = m.canonical.observe(m, e, nil, err)
	m.answerMembership(context.Command, err)
	m.snapshots.wanted = true
}

// validate checks that a change is consistent with the list of members (membership/cluster.go:
// ValidateConfigurationChange).
func (m *Member) validate(change *raftpb.ConfChange, context *membershipChange) error {
	p, exists := m.cluster.members[change.GetNodeId()]
	switch {
	case m.cluster.removed[change.GetNodeId()]:
		return ErrMemberNotFound
	case change.GetType() == raftpb.ConfChangeRemoveNode || context.Promote:
		if !exists {
			return ErrMemberNotFound
		}
		if context.Promote && !p.Learner {
			return ErrMemberNotLearner
		}
		return nil
	case exists:
		return ErrMemberExists
	default:
		return m.cluster.validateNew(context.Member)
	}
}

func (c *cluster) validateNew(p Peer) error {
	learners := 0
	for _, other := range c.sorted() {
		if other.PeerAddress == p.PeerAddress {
			return ErrPeerURLExists
		}
		if other.Learner {
			learners++
		}
	}
	if p.Learner && learners >= maxLearners {
		return ErrTooManyLearners
	}
	return nil
}

// adopt updates the list of members. A member that has been removed stops.
func (m *Member) adopt(change *raftpb.ConfChange, context *membershipChange) {
	switch {
	case change.GetType() == raftpb.ConfChangeRemoveNode:
		m.canonical.forget(m.cluster.members[change.GetNodeId()].Name)
		delete(m.cluster.members, change.GetNodeId())
		m.cluster.removed[change.GetNodeId()] = true
		if change.GetNodeId() == m.id {
			m.process.At(leaveDelay, 0, m.kinds.leave, 0, m)
		}
	case context.Promote:
		p := m.cluster.members[change.GetNodeId()]
		p.Learner = false
		m.cluster.members[change.GetNodeId()] = p
	default:
		m.cluster.members[change.GetNodeId()] = context.Member
	}
	m.connectPeers()
}

// leaveDelay is how long a removed member goes on, so that the others learn about the change. A leader stays one during that time.
const leaveDelay = time.Second

// ErrRemoved is the Failure of a member that has been removed from the cluster.
var ErrRemoved = errors.New("the member has been permanently removed from the cluster")

func leave(_ uint64, ref any) { ref.(*Member).fail(ErrRemoved) }

func (m *Member) answerMembership(command uint64, err error) {
	for c := m.outstanding.first; c != nil; c = c.next {
		if c.id == command {
			m.answer(c, &MemberListResponse{Header: m.header(), Members: m.cluster.sorted()}, 256, err)
			return
		}
	}
}
