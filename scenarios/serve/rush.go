package serve

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// rush lets the clock run ahead for one request, at any speed. Otherwise a client would wait for each simulated fsync and network hop, and
// could make only some hundred requests a second.
type rush struct {
	until sim.Time
	open  *bool // whether the client still waits; nil if that does not matter
}

const (
	// longestRush is how far the clock runs ahead for one call. A healthy cluster answers in a few milliseconds. If it takes longer, for
	// example without a quorum, the client waits for the rest at the clock's speed.
	longestRush = 20 * time.Millisecond
	// The initial events of a watch count as complete after a pause of initialPause, and after longestInitial at the latest.
	initialPause   = 100 * time.Millisecond
	longestInitial = 5 * time.Second
)

func (d *driver) rush(by time.Duration, open *bool) {
	d.nextRush() // This drops those that are over, also at speeds that don't need them.
	d.rushes = append(d.rushes, rush{d.session.Now().Add(by), open})
}

// rushInitialEvents keeps a stopped clock going while a new watch gets the existing objects, which come in several batches.
func (d *driver) rushInitialEvents(e *exchange, open *bool) {
	began := d.session.Now()
	last := began
	d.rush(initialPause, open)
	e.onReply = func() {
		d.answered = true
		if now := d.session.Now(); now > last && now <= last.Add(initialPause) && now < began.Add(longestInitial) {
			last = now
			d.rush(initialPause, open)
		}
	}
}

// nextRush returns the time up to which the clock may run ahead now.
func (d *driver) nextRush() (sim.Time, bool) {
	for ; len(d.rushes) > 0; d.rushes = d.rushes[1:] {
		if r := d.rushes[0]; (r.open == nil || *r.open) && d.session.Now() < r.until {
			return r.until, true
		}
	}
	return 0, false
}

// runAhead is like jump, but the clock makes up for it later.
func (d *driver) runAhead(until sim.Time) {
	d.answered = false
	d.err = d.session.Advance(until, d.hasNews)
	if now := time.Now(); d.session.Now() > d.pace.due(now) {
		d.pace.ranAhead(d.session.Now(), now)
	}
}
