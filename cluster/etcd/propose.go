package etcd

import (
	"errors"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/network"
)

var handingOver = marks.New("etcd: writes wait while the leadership is handed over")

var overloaded = marks.New("etcd: a member refuses requests because it cannot apply them fast enough")

// ErrLostEntries is the Failure of a member whose disk has lost acknowledged entries.
var ErrLostEntries = errors.New("the log has lost acknowledged entries")

// newID returns a unique ID for a command.
func (m *Member) newID() uint64 {
	m.commands++
	return content.Mix(m.id^uint64(m.incarnation)<<32, m.commands)
}

// newCommand creates a command for a request. call may be nil.
func (m *Member) newCommand(request any, sizeBytes int, call *network.ServerCall) *Command {
	return &Command{
		id: m.newID(), request: request, sizeBytes: sizeBytes,
		proposer: m, call: call, arrived: m.process.Monotonic(),
	}
}

// submit proposes a request after the CPU time for decoding it.
func (m *Member) submit(request any, sizeBytes int, call *network.ServerCall) {
	switch {
	case m.committed > m.applied+maxCommittedGap:
		overloaded.Reach(m.process)
		call.Fail(ErrTooManyRequests)
		return
	case sizeBytes > m.config.MaxRequestBytes:
		call.Fail(ErrRequestTooLarge)
		return
	}
	c := m.newCommand(request, sizeBytes, call)
	m.await(c)
	m.process.Charge(m.ops.request, kibibytes(sizeBytes), 0, m.kinds.decoded, 0, c)
}

// proposeOwn proposes a request of the member itself. done, which may be nil, is called with the result.
func (m *Member) proposeOwn(request any, done func(error)) {
	c := m.newCommand(request, commandBytes, nil)
	if c.done = done; done != nil {
		m.await(c)
	}
	m.waiting = append(m.waiting, c.entry())
	m.wake()
}

// kibibytes converts a size to KiB, rounded up.
func kibibytes(sizeBytes int) int64 { return int64(sizeBytes+1023) >> 10 }

// decoded continues with a request after it has been decoded.
func decoded(_ uint64, ref any) {
	c := ref.(*Command)
	m := c.proposer
	if m.stopped {
		return
	}
	m.waiting = append(m.waiting, c.entry())
	m.wakeOrRun()
}

// wake starts a round of raft at the end of this instant, so that all requests of one instant are proposed together. If
// the member is waiting for the disk, the next round starts when the disk is done.
func (m *Member) wake() {
	if !m.drainArmed && m.serving && !m.saving {
		m.drainArmed = true
		m.process.At(0, 0, m.kinds.drain, 0, m)
	}
}

// wakeOrRun is like wake, but starts the round immediately if no further event is due at this instant. It must be the
// last action of an event.
func (m *Member) wakeOrRun() {
	if !m.drainArmed && m.serving && m.process.LastOfInstant() {
		m.run()
		return
	}
	m.wake()
}

func drain(_ uint64, ref any) {
	m := ref.(*Member)
	m.drainArmed = false
	if !m.stopped {
		m.run()
	}
}

// propose passes all waiting entries to raft in a single proposal. A leader appends them to its log, and a follower
// forwards them to the leader. If there is no leader, they wait.
func (m *Member) propose() {
	if len(m.leases.expiries) > 0 {
		m.proposeExpiries()
	}
	if len(m.waiting) == 0 || m.leader == 0 {
		return
	}
	proposal := &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(m.id), Entries: m.waiting}
	err := m.node.Step(proposal)
	if errors.Is(err, raft.ErrProposalDropped) {
		handingOver.Reach(m.process)
		return // A leadership transfer is in progress. The next round tries again.
	}
	if err != nil {
		panic("etcd: proposing: " + err.Error())
	}
	if m.node.BasicStatus().RaftState == raft.StateLeader { // Ask raft, because m.role may be one round old.
		m.originals.keep(proposal)
		clear(m.waiting) // The leader has copied the entries to its log.
		m.waiting = m.waiting[:0]
	} else { // The entries are on their way to the leader, so the slice cannot be reused.
		m.waiting = make([]*raftpb.Entry, 0, len(m.waiting))
	}
}

// await adds a command to the list of commands waiting for a result.
func (m *Member) await(c *Command) {
	m.outstanding.add(c)
	m.metrics.pending.Set(int64(m.outstanding.count))
	m.armSweep()
}

// armSweep sets the timer for the oldest request. All requests have the same timeout, so one timer is enough.
func (m *Member) armSweep() {
	if m.sweepArmed || m.outstanding.first == nil {
		return
	}
	m.sweepArmed = true
	left := m.config.requestTimeout() - m.monotonic().Sub(m.outstanding.first.arrived)
	m.process.For(timeoutWait).At(left, 0, m.kinds.sweep, 0, m)
}

func sweep(_ uint64, ref any) {
	m := ref.(*Member)
	m.sweepArmed = false
	if m.stopped {
		return
	}
	for c := m.outstanding.first; c != nil; c = m.outstanding.first {
		if m.monotonic().Sub(c.arrived) < m.config.requestTimeout() {
			break
		}
		m.metrics.failed.Inc()
		m.answer(c, nil, 0, m.timeoutError(c))
	}
	m.waiting = slices.DeleteFunc(m.waiting, m.abandoned)
	m.armSweep()
}

// abandoned reports whether nobody waits any more for an entry that has not been proposed yet.
func (m *Member) abandoned(e *raftpb.Entry) bool {
	if e.GetType() != raftpb.EntryNormal || len(e.Data) == 0 {
		return false
	}
	c := commandOf(e)
	return c.proposer == m && !c.listed
}

// timeoutError returns the specific error for a timeout (etcdserver/server.go: parseProposeCtxErr).
func (m *Member) timeoutError(c *Command) error {
	since := m.monotonic().Sub(c.arrived)
	switch {
	case m.clock.leaderFailedSince(m, c.arrived):
		return ErrTimeoutDueToLeaderFail
	case m.IsLeader() && m.votersConnectedFor(since) < quorum(m.voters()),
		!m.IsLeader() && m.leader != 0 && m.connectedFor(m.leader) <= since:
		return ErrTimeoutDueToConnectionLost
	default:
		return ErrTimeout
	}
}

// answer sends the result of a command to whoever waits for it.
func (m *Member) answer(c *Command, response any, sizeBytes int, err error) {
	call, done := c.call, c.done
	c.call, c.done = nil, nil
	m.outstanding.remove(c)
	m.metrics.pending.Set(int64(m.outstanding.count))
	if call != nil {
		reply(call, response, sizeBytes, err)
	}
	if done != nil {
		done(err)
	}
}

// takeCall removes the call from a committed command, in order to respond later. The timeout for committing no longer
// applies.
func (m *Member) takeCall(c *Command) *network.ServerCall {
	if c.proposer != m {
		return nil
	}
	call := c.call
	c.call = nil
	m.answer(c, nil, 0, nil)
	return call
}

func reply(call *network.ServerCall, response any, sizeBytes int, err error) {
	if err != nil {
		call.Fail(err)
		return
	}
	call.Reply(response, sizeBytes)
}
