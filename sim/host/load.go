package host

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// Busy returns the time for which the machine's cores have worked so far, summed over the cores.
func (m *Machine) Busy() time.Duration { return m.cpu.planned - m.cpu.ahead(m.simulation.Now()) }

// Backlog returns how long work that is submitted now waits for a core.
func (m *Machine) Backlog() time.Duration {
	first := m.cpu.freeAt[0]
	for _, at := range m.cpu.freeAt {
		first = min(first, at)
	}
	return max(first.Sub(m.simulation.Now()), 0)
}

// ahead returns the part of planned that is after now.
func (c *cpu) ahead(now sim.Time) (sum time.Duration) {
	for _, at := range c.freeAt {
		sum += max(at.Sub(now), 0)
	}
	return sum
}

// longWait is the wait for a core from which a machine counts as saturated.
const longWait = 100 * time.Millisecond

// DisturbWhileSaturated makes it a disturbance of the simulation if work has to wait long for the machine's cores. Work that is left out
// would have to wait too.
func (m *Machine) DisturbWhileSaturated() { m.cpu.watched = m }

// noteLoad is called when work has been queued that ends at a time.
func (c *cpu) noteLoad(end sim.Time) {
	if c.watched == nil || c.saturated || end.Sub(c.simulation.Now()) <= longWait || c.watched.Backlog() <= longWait {
		return
	}
	c.saturated = true
	// The disturbance makes programs resume their work, which must not happen within a call of theirs.
	c.simulation.World().After(0, func() { c.awaitRelief(c.simulation.DisturbUntil()) })
}

func (c *cpu) awaitRelief(endDisturbance func()) {
	if wait := c.watched.Backlog(); wait > longWait {
		c.simulation.World().After(wait, func() { c.awaitRelief(endDisturbance) })
		return
	}
	c.saturated = false
	endDisturbance()
}
