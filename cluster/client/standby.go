package client

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// longCalm is how long nothing must have been disturbed before candidates sleep. Shorter runs would gain little.
const longCalm = 15 * time.Minute

// standby is a candidate for leader that sleeps in a steady period. It has no timers for its reads of the Lease, and works out afterwards
// what they would have seen. It never sleeps past the time at which the Lease could expire.
type standby struct {
	election *LeaderElection
	beat     *Heartbeat
	// last and next are the times of the reads before and after the last catchUp.
	last, next sim.Monotonic
	woken      sim.Signal
}

// awaitNextTry pauses between two attempts to acquire the Lease.
func (e *LeaderElection) awaitNextTry(t *sim.Task) {
	pause := e.drawPause(0)
	if s := newStandby(e, pause); s != nil {
		s.sleep(t)
		pause = max(s.next.Sub(e.process.Monotonic()), 0)
	}
	t.For(e.pauseWait).Wait(pause, &e.stop)
}

// drawPause returns the pause after an attempt that ended some time ago. A candidate must get the same pauses whether it sleeps or not, so
// they are keyed by the number of the retry period, not by a count of attempts.
func (e *LeaderElection) drawPause(ago time.Duration) time.Duration {
	span := max(int64(e.config.RetryPeriod)/1000*electionJitterMilli, 1)
	period := (time.Duration(e.process.Monotonic()) - ago) / max(e.config.RetryPeriod, 1)
	return e.config.RetryPeriod + e.process.Draw(e.key.Number(uint64(period))).Within(time.Duration(span))
}

// newStandby returns nil unless both the candidate's reads and the leader's renewals are being left out.
func newStandby(e *LeaderElection, pause time.Duration) *standby {
	c := e.lock.client
	if !e.process.Steady() || e.process.Undisturbed() < longCalm || !isCandidate(c.config.User) || !c.hasPulse() {
		return nil
	}
	beat := c.heartbeats.Of(e.config.Namespace, e.config.Name)
	if beat.by == nil || e.lastRead == nil {
		return nil
	}
	now := e.process.Monotonic()
	s := &standby{election: e, beat: beat, last: now, next: now.Add(pause)}
	c.heartbeats.standbys = append(c.heartbeats.standbys, s)
	return s
}

// sleep returns when the steady period or the election ends, or when the next read may find the Lease expired.
func (s *standby) sleep(t *sim.Task) {
	e := s.election
	for !s.woken.IsSet() && !e.stop.IsSet() && e.leaseValid(s.next) {
		expiry := e.observedAt.Add(time.Duration(e.observed.seconds) * time.Second)
		t.For(e.pauseWait).Wait(expiry.Sub(e.process.Monotonic()), &e.stop, &s.woken)
		s.catchUp()
	}
	s.woken.Set()
}

// CatchUp accounts for the reads of the sleeping candidates. It reports how long ago the last read of each was, and the last renewal of
// each Lease.
func (h *Heartbeats) CatchUp(read, wrote func(ago time.Duration)) {
	for _, b := range h.repeating {
		wrote(h.Now().Sub(b.at))
	}
	for _, s := range h.standbys {
		s.catchUp()
		read(s.election.process.Monotonic().Sub(s.last))
	}
}

// wake is called at the end of the steady period, before a fault has any effect. served is that of Heartbeats.End.
func (s *standby) wake(served func(server *host.Process, ago time.Duration)) {
	if s.woken.IsSet() {
		return
	}
	s.catchUp()
	s.woken.Set()
	c := s.election.lock.client
	if server := c.conn.Server(); server != nil {
		served(server, c.process.Monotonic().Sub(s.last))
	}
}

// catchUp accounts for the reads that were due by now.
func (s *standby) catchUp() {
	if s.woken.IsSet() {
		return
	}
	c := s.election.lock.client
	now := c.process.Monotonic()
	for s.next < now {
		s.last = s.next
		answered := s.last.Add(c.pulse.took)
		s.next = answered.Add(s.election.drawPause(now.Sub(answered)))
		c.heartbeats.Skipped(s.beat.skipped, nil, c.config.User, nil)
		c.metrics.answered(api.VerbGet, 1, nil)
		s.observe(now.Sub(s.last))
	}
	c.conn.NoteCall(now.Sub(s.last))
}

// observe takes over what the last read has seen, which was the given time ago.
func (s *standby) observe(ago time.Duration) {
	e, b := s.election, s.beat
	if b.by == nil { // The Lease was written or deleted. The next read after the sleep sees that.
		return
	}
	answered := s.last.Add(e.lock.client.pulse.took)
	if ago > b.heartbeats.Now().Sub(b.at) { // It has seen an earlier renewal, so the next read sees a change too.
		e.observedAt = answered
		return
	}
	if record := recordOf(&b.skipped.Spec); !e.lastRead.equal(record) {
		e.observed, e.observedAt = record, answered
		*e.lastRead = record
	}
}
