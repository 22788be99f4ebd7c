package etcd

import (
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim"
)

// electionClock determines when a member campaigns and sends heartbeats. raft's election timeout uses a global random
// source, so it is never allowed to expire. Instead, every member except the leader has a deadline with jitter from the
// simulation's random stream. It is drawn again for each term and role, and extended by each message from the leader.
// Only the leader ticks.
type electionClock struct {
	heartbeat time.Duration
	ticks     int
	timeout   time.Duration
	// contact is when the last message from the leader arrived. lastTick is the time of a tick; a follower's ticks
	// would follow it at regular intervals.
	contact, lastTick sim.Monotonic
	// elected is when the current leader became known.
	elected sim.Monotonic
	timer   sim.Timer
	ticking bool
	// unsent counts the heartbeats that raft has produced for past ticks.
	unsent int
}

// Purposes of a member's random stream.
const (
	purposeElection sim.Purpose = iota
	purposeProgress
	purposeClient
)

// start sets the first deadline. As in etcd, it is early: a starting member skips all but two ticks of the election
// timeout (etcdserver/server.go: adjustTicks).
func (c *electionClock) start(m *Member) {
	c.heartbeat, c.ticks = m.config.HeartbeatInterval, m.config.electionTicks()
	c.contact, c.lastTick = m.process.Monotonic(), m.process.Monotonic()
	c.timeout = 2*c.heartbeat + c.jitter(m)
	c.arm(m, c.timeout)
}

func (c *electionClock) jitter(m *Member) time.Duration {
	return time.Duration(m.draws.Int63n(purposeElection, int64(m.config.ElectionTimeout)))
}

func (c *electionClock) drawAnew(m *Member) {
	c.timeout = m.config.ElectionTimeout + c.jitter(m)
	c.contact = m.process.Monotonic()
}

func (c *electionClock) arm(m *Member, after time.Duration) {
	m.process.Cancel(c.timer)
	c.timer = m.process.For(electionWait).At(after, 0, m.kinds.election, 0, m)
}

// electionDue is called at the deadline. If the leader has sent messages in the meantime, the deadline is extended.
func electionDue(_ uint64, ref any) {
	m := ref.(*Member)
	c := &m.clock
	if m.stopped || c.ticking {
		return
	}
	if left := c.timeout - m.process.Monotonic().Sub(c.contact); left > 0 {
		c.arm(m, left)
		return
	}
	c.drawAnew(m)
	c.arm(m, c.timeout)
	if err := m.node.Campaign(); err != nil && err != raft.ErrProposalDropped {
		panic("etcd: campaigning: " + err.Error())
	}
	m.run()
}

// heard extends the deadline after a message from a leader of the current or a newer term.
func (c *electionClock) heard(m *Member, message *raftpb.Message) {
	switch message.GetType() {
	case raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgSnap:
		if message.GetTerm() >= m.term {
			c.contact = m.process.Monotonic()
		}
	}
}

// transferContext marks a request for a vote that a follower must not ignore, although it has a leader (raft.go: campaignTransfer).
const transferContext = "CampaignTransfer"

// admitVote makes raft consider a request for a vote if the leader has been silent for an election timeout. raft would know that from
// its ticks, but a member that is not the leader must not tick: raft would then campaign after its own random timeout. The decision uses
// raft's own state, because m.role may be outdated while the disk is busy.
func (c *electionClock) admitVote(m *Member, message *raftpb.Message) *raftpb.Message {
	kind := message.GetType()
	if kind != raftpb.MsgVote && kind != raftpb.MsgPreVote || m.node.BasicStatus().RaftState != raft.StateFollower {
		return message
	}
	if m.process.Monotonic().Sub(c.lastTick)/c.heartbeat-c.contact.Sub(c.lastTick)/c.heartbeat < time.Duration(c.ticks) {
		return message
	}
	forced := shallowCopy(message)
	forced.Context = []byte(transferContext)
	return forced
}

// startTicking starts a leader's heartbeats.
func (c *electionClock) startTicking(m *Member) {
	c.ticking, c.lastTick = true, m.process.Monotonic()
	m.process.Cancel(c.timer)
	c.timer = m.process.For(heartbeatWait).At(c.heartbeat, 0, m.kinds.tick, 0, m)
}

func (c *electionClock) stopTicking(m *Member) {
	c.ticking = false
	c.lastTick = m.process.Monotonic()
	c.arm(m, c.timeout)
}

func tick(_ uint64, ref any) {
	m := ref.(*Member)
	c := &m.clock
	if m.stopped || !c.ticking {
		return
	}
	c.timer = m.process.For(heartbeatWait).At(c.heartbeat, 0, m.kinds.tick, 0, m)
	c.lastTick = m.process.Monotonic()
	if m.node.BasicStatus().RaftState == raft.StateLeader {
		m.node.Tick()
	}
	m.run()
}

func (c *electionClock) leaderElected(m *Member) { c.elected = m.process.Monotonic() }

// leaderFailedSince reports whether the leader has changed since start.
func (c *electionClock) leaderFailedSince(m *Member, start sim.Monotonic) bool {
	return start.Sub(c.elected.Add(-2*m.config.ElectionTimeout)) > 0 && start < c.elected
}
