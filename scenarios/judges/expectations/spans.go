package expectations

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// spans say how the condition of an expectation went while it was looked at.
type spans struct {
	all   []span
	until sim.Time
	// broken is the revision that ended the last span in which the condition was met.
	broken   int64
	brokenAt sim.Time
}

type span struct {
	from sim.Time
	met  bool
	// gap marks a time in which the condition was not looked at.
	gap bool
}

// mostSpans is how many changes are kept. The last span covers what comes after them; it counts as not met.
const mostSpans = 200

// note takes over whether the condition is as expected now.
func (s *spans) note(now sim.Time, met bool, revision int64) {
	last := len(s.all) - 1
	switch {
	case last >= 0 && s.all[last].met == met && !s.all[last].gap:
		return
	case last >= mostSpans-1:
		s.all[last].met = false
		return
	case last >= 0 && !met:
		s.broken, s.brokenAt = revision, now
	case met:
		s.broken = 0
	}
	if last >= 0 && s.all[last].from == now { // Several changes at one moment.
		s.all = s.all[:last]
		if last > 0 && s.all[last-1].met == met && !s.all[last-1].gap {
			return
		}
	}
	s.all = append(s.all, span{from: now, met: met})
}

// pause begins a gap, which lasts until the next call of note.
func (s *spans) pause(now sim.Time) {
	if n := len(s.all); n > 0 && n < mostSpans-1 && !s.all[n-1].gap {
		s.all = append(s.all, span{from: now, gap: true})
	}
}

// Trials returns how each expectation went, in the order in which they were added.
func (j *Judge) Trials() []reports.Trial {
	var all []reports.Trial
	for _, t := range j.trials {
		c := &t.spans
		r := reports.Trial{ID: t.result.ID, Broken: t.brokenBy}
		if r.Broken > 0 {
			r.BrokenAt = *j.seconds(t.brokenAt)
		}
		for i, s := range c.all {
			if s.gap {
				continue
			}
			to := c.until
			if i+1 < len(c.all) {
				to = c.all[i+1].from
			}
			r.Spans = append(r.Spans, reports.Span{From: *j.seconds(s.from), To: *j.seconds(max(to, s.from)), Met: s.met})
		}
		if len(r.Spans) > 0 {
			all = append(all, r)
		}
	}
	return all
}
