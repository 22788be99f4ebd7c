package etcd

import (
	"strings"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Steady lets the members of a healthy cluster leave out their heartbeats while the simulation is steady. When the period ends, each
// member is put into the state in which the heartbeats would have left it. It also stands in for requests that clients leave out.
type Steady struct {
	leader    *Member
	followers []*Member
	// written is the prefix of the keys whose writes clients leave out.
	written string
	// nextTick is when the first heartbeat that is left out was due. lastRequest and lastWrite are when a request and a write were left
	// out last. All are on the leader's clock.
	nextTick, lastRequest, lastWrite sim.Monotonic
	deferred                         deferredWork
}

// steadyProgress is the interval between progress notifications in a steady period. A watch must not fall behind the compacted
// revision, which is at least five minutes old.
const steadyProgress = 3 * time.Minute

// NewSteady returns nil unless all members work and follow one leader. written is the prefix of the keys whose writes are left out.
func NewSteady(members []*Member, written string) *Steady {
	s := &Steady{written: written}
	for _, m := range members {
		if m == nil || !m.Serving() || m.leader == 0 || m.leader != members[0].leader || len(m.cluster.members) != len(members) ||
			m.cluster.members[m.id].Learner || m.alarms.raised(AlarmNoSpace) {
			return nil
		}
		if m.IsLeader() {
			s.leader = m
		} else {
			s.followers = append(s.followers, m)
		}
	}
	if s.leader == nil || !s.leader.clock.ticking {
		return nil
	}
	return s
}

// Begin stops the timers of the members until the simulation's steady period ends.
func (s *Steady) Begin() {
	l := s.leader
	s.nextTick = l.clock.lastTick.Add(l.clock.heartbeat)
	l.process.Cancel(l.clock.timer)
	for _, m := range s.followers {
		m.process.Cancel(m.clock.timer)
	}
	*steadyOf(l.process) = s
	l.process.AtSteadyEnd(s.end)
}

func steadyOf(p *host.Process) **Steady {
	return p.Attach("cluster/etcd.steady", func() any { return new(*Steady) }).(**Steady)
}

// NoteRequest records that a client has left out a linearizable read or a write. The followers would have heard from the leader.
func (s *Steady) NoteRequest(write bool) {
	if s.lastRequest = s.leader.monotonic(); write {
		s.lastWrite = s.lastRequest
		s.deferred.noteWrite(s.lastWrite, s.lastWrite)
	}
}

// NoteEarlierRead is NoteRequest for a read that was due some time ago.
func (s *Steady) NoteEarlierRead(ago time.Duration) {
	s.lastRequest = max(s.lastRequest, s.leader.monotonic().Add(-ago))
}

// NoteEarlierWrite is NoteRequest for a write that was due some time ago.
func (s *Steady) NoteEarlierWrite(ago time.Duration) {
	now := s.leader.monotonic()
	at := now.Add(-ago)
	s.lastRequest, s.lastWrite = max(s.lastRequest, at), max(s.lastWrite, at)
	s.deferred.noteWrite(at, now)
}

// clients has the newest client of each process.
type clients map[*host.Process]*Client

func clientsOf(p *host.Process) clients {
	return p.Attach("cluster/etcd.clients", func() any { return clients{} }).(clients)
}

// HasFailedEndpoint reports whether the client of a process avoids a member. Only further requests make it try that member again.
func HasFailedEndpoint(p *host.Process) bool {
	c := clientsOf(p)[p]
	return c != nil && c.ends[0].failed
}

// NoteAnswer records that the client of a process would have had an answer the given time ago, if it had made a request.
func NoteAnswer(p *host.Process, ago time.Duration) {
	if c := clientsOf(p)[p]; c != nil {
		c.ends[0].conn.NoteCall(ago)
	}
}

// KeepKey stands in for a write that only gives a key its time to live again. It returns false if the write must be made, because the
// simulation is not steady or the key has expired.
func KeepKey(p *host.Process, key string) bool {
	if !p.Steady() {
		return false
	}
	s := *steadyOf(p)
	if s == nil {
		return false
	}
	l := s.leader
	found, err := l.store.Range(&mvcc.RangeRequest{Key: key})
	if err != nil || len(found.KVs) == 0 || len(l.lessor.Keys(found.KVs[0].Lease)) != 1 {
		return false
	}
	expiry := l.lessor.Expiry(found.KVs[0].Lease)
	if _, err := l.lessor.Renew(found.KVs[0].Lease, l.monotonic()); err != nil {
		return false
	}
	l.armLeaseCheck()
	s.deferred.noteWrite(l.monotonic(), l.monotonic())
	s.deferred.noteRevocation(l.monotonic(), firstCheck(l.leases.promoted, expiry))
	s.NoteRequest(false)
	NoteAnswer(p, 0)
	return true
}

func (s *Steady) end() {
	l := s.leader
	*steadyOf(l.process) = nil
	c, now := &l.clock, l.monotonic()
	if now >= s.nextTick {
		missed := int(now.Sub(s.nextTick)/c.heartbeat) + 1
		c.lastTick = s.nextTick.Add(time.Duration(missed-1) * c.heartbeat)
		s.lastRequest = max(s.lastRequest, c.lastTick)
		s.replayTicks(missed % c.ticks)
	}
	c.timer = l.process.For(heartbeatWait).At(c.lastTick.Add(c.heartbeat).Sub(now), 0, l.kinds.tick, 0, l)
	for _, m := range s.followers {
		m.clock.contact = max(m.clock.contact, m.monotonic().Add(-now.Sub(s.lastRequest)))
		m.clock.arm(m, m.clock.timeout-m.monotonic().Sub(m.clock.contact))
	}
	s.deferred.resumeRevocations(l)
	for _, m := range append(s.followers, l) {
		s.deferred.resumeCommit(m, now)
		for _, w := range m.watches.inOrder {
			w.resumeProgress()
			if strings.HasPrefix(w.request.Key, s.written) {
				w.stream.NoteSent(now.Sub(s.lastWrite))
			}
		}
	}
}

// replayTicks advances raft's clock, with which the leader checks its quorum once in each election timeout. The heartbeats of these
// ticks count as answered, and are not sent.
func (s *Steady) replayTicks(n int) {
	l := s.leader
	for range n {
		l.node.Tick()
		for _, m := range s.followers {
			answer := &raftpb.Message{Type: raftpb.MsgHeartbeatResp.Enum(), From: new(m.id), To: new(l.id), Term: new(l.term)}
			if err := l.step(answer); err != nil {
				panic("etcd: " + err.Error())
			}
		}
	}
	if l.clock.unsent = n * len(s.followers); l.clock.unsent > 0 {
		l.wake()
	}
}

// dropReplayed marks the heartbeats of replayTicks as not to be sent.
func (c *electionClock) dropReplayed(messages []*raftpb.Message) {
	for i := 0; i < len(messages) && c.unsent > 0; i++ {
		if m := messages[i]; m.GetType() == raftpb.MsgHeartbeat && len(m.Context) == 0 {
			m.To = nil
			c.unsent--
		}
	}
	c.unsent = 0
}

// steadyProgress handles a periodic progress notification in a steady period. It sends only a few of them.
func (s *session) steadyProgress() {
	m := s.member
	s.progressAt = m.monotonic()
	m.hub.Progress(s.watcher)
	s.progress = m.process.At(max(steadyProgress/s.progressEvery, 1)*s.progressEvery, 0, m.kinds.watchProgress, 0, s)
	s.steady = true
}

// resumeProgress goes back to the usual interval.
func (s *session) resumeProgress() {
	if m := s.member; s.steady {
		ago := m.monotonic().Sub(s.progressAt) % s.progressEvery
		s.steady = false
		s.stream.NoteSent(ago)
		m.process.Cancel(s.progress)
		m.process.At(s.progressEvery-ago, 0, m.kinds.watchProgress, 0, s)
	}
}
