package host

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// halfAwake is the number of a process's unfinished pieces of work with which a further one pays half of a wake-up. It was fitted to
// the CPU time of Kubernetes' programs under loads with few and many concurrent requests.
const halfAwake = 2

// wakefulness contains when the latest pieces of a process's work end.
type wakefulness struct {
	ends [16]sim.Time
	next int
}

// ChargeWakeUps adds the fixed cost of an operation to the work of the machine's processes. It stands for waking a thread, and for
// filling the core's caches. A process that has unfinished work needs this less often, so it pays only a part.
func (m *Machine) ChargeWakeUps(op Op) { m.wake, m.chargesWakeUps = op, true }

// submitWaking queues work that does not directly follow other work of the process.
func (p *Process) submitWaking(w *work) {
	if !p.machine.chargesWakeUps || w.cost == 0 {
		p.work(w)
		return
	}
	row := &p.machine.world.costs.rows[p.machine.wake]
	cost := row.cost.Fixed * halfAwake / time.Duration(halfAwake+p.unfinished())
	p.account(row, 1, cost)
	w.cost += cost
	p.work(w)
}

// unfinished returns how many of the latest pieces of work have not ended before now.
func (p *Process) unfinished() (n int) {
	if p.awake == nil {
		p.awake = &wakefulness{}
		return 0
	}
	for _, end := range p.awake.ends {
		if end > 0 && end >= p.machine.simulation.Now() {
			n++
		}
	}
	return n
}

// note records the end of a piece of work. It does nothing for nil.
func (a *wakefulness) note(end sim.Time) {
	if a != nil {
		a.ends[a.next], a.next = end, (a.next+1)%len(a.ends)
	}
}
