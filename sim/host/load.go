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
