package health

import (
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Silence follows the longest time in which no API server has answered a request. A healthy cluster is never silent for long,
// because the leaders renew their Leases.
type Silence struct {
	zero, lastAnswer sim.Time
	// longest is the duration of the longest period that has ended. That period began at the time from.
	longest time.Duration
	from    sim.Time
}

// Begin forgets what has happened so far, and makes times count from now.
func (s *Silence) Begin(now sim.Time) { *s = Silence{zero: now, lastAnswer: now} }

// Answered records an answer of an API server, with any status.
func (s *Silence) Answered(now sim.Time) {
	if gap := now.Sub(s.lastAnswer); gap > s.longest {
		s.longest, s.from = gap, s.lastAnswer
	}
	s.lastAnswer = now
}

// Report returns the longest silence until now, or nil if it is too short to be an outage. renewal is the time between two
// renewals of a leader's Lease.
func (s *Silence) Report(now sim.Time, renewal time.Duration) *reports.Silence {
	r := &reports.Silence{From: s.from.Sub(s.zero).Seconds(), Seconds: s.longest.Seconds()}
	if lasting := now.Sub(s.lastAnswer); lasting > s.longest {
		r = &reports.Silence{From: s.lastAnswer.Sub(s.zero).Seconds(), Seconds: lasting.Seconds(), Lasts: true}
	}
	if r.Seconds < max(reports.ShortestAPIOutage, 2*renewal.Seconds()) {
		return nil
	}
	return r
}
