package client

import (
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// electSteadily returns two candidates in a steady period, and the count of the reads that are left out.
func electSteadily(t *testing.T) (*candidates, *int) {
	t.Helper()
	c, reads := elect(t, 2, asIs), new(int)
	c.run(t, time.Second)
	for _, e := range c.elections {
		e.lock.client.config.User = &api.User{Candidate: e.config.Identity}
	}
	c.run(t, 11*time.Second)
	h := HeartbeatsOf(c.s.World())
	h.Now = c.s.Now
	h.Skipped = func(_, renewed *coordinationv1.Lease, _ *api.User, _ *host.Process) {
		if renewed == nil {
			*reads++
		}
	}
	h.Committed(nil, c.store.lease)
	c.s.BeginSteady()
	c.s.World().AtSteadyEnd(func() { h.End(c.s.Now(), func(*host.Process, time.Duration) {}) })
	return c, reads
}

func TestASleepingCandidateCountsItsReadsWithFewerEvents(t *testing.T) {
	c, reads := electSteadily(t)
	c.run(t, longCalm)
	awakeReads, awakeSteps := *reads, c.s.Steps()
	c.run(t, 2*longCalm)
	if got := *reads - awakeReads; got < awakeReads*9/10 || got > awakeReads*11/10 {
		t.Errorf("got %d reads, want about %d", got, awakeReads)
	}
	if got := c.s.Steps() - awakeSteps; got > awakeSteps*3/4 {
		t.Errorf("got %d events, and %d while it was awake", got, awakeSteps)
	}
}

// takeOverTime ends the leader at a time, and returns how long after its last renewal the other candidate leads.
func takeOverTime(t *testing.T, at time.Duration, end func(*LeaderElection)) time.Duration {
	t.Helper()
	c, _ := electSteadily(t)
	c.run(t, at)
	leader := c.elections[c.leader(t)]
	renewed := HeartbeatsOf(c.s.World()).SkippedAt(c.store.lease)
	end(leader)
	hasTakenOver := func(e *LeaderElection) bool { return e != leader && e.IsLeader() }
	for limit := at + time.Minute; at < limit && !slices.ContainsFunc(c.elections, hasTakenOver); {
		at += 50 * time.Millisecond
		c.run(t, at)
	}
	return sim.Time(at).Sub(renewed)
}

func TestASleepingCandidateTakesOverAsLateAsOneThatIsAwake(t *testing.T) {
	const samples, longestPause = 30, 4500 * time.Millisecond
	for _, c := range []struct {
		name string
		end  func(*LeaderElection)
	}{
		{name: "a crash ends the steady period", end: func(e *LeaderElection) { e.process.Machine().Crash() }},
		{name: "the leader only stops renewing", end: (*LeaderElection).Stop},
	} {
		var later time.Duration
		for i := range time.Duration(samples) {
			at := time.Minute + i*4321*time.Millisecond
			took := takeOverTime(t, longCalm+at, c.end)
			if took < DefaultLeaseDuration || took > DefaultLeaseDuration+2*longestPause {
				t.Errorf("%s: taken over %v after the last renewal", c.name, took)
			}
			later += (took - takeOverTime(t, at, c.end)) / samples
		}
		if later.Abs() > time.Second {
			t.Errorf("%s: taken over %v later on average", c.name, later)
		}
	}
}
