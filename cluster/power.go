package cluster

import (
	"github.com/fauxkube/fauxkube/sim/host"
)

// Power says whether the machine of a node or of a control-plane host runs. Values for the same machine are equal.
type Power struct {
	node    *Node
	machine *host.Machine
}

// PowerOf finds a machine by name. One that does not exist is down.
func PowerOf(c *Cluster, name string) Power {
	if n := c.nodes[name]; n != nil {
		return Power{n, n.machine}
	}
	for _, h := range c.hosts {
		if h.machine.Name() == name {
			return Power{machine: h.machine}
		}
	}
	return Power{}
}

// Up reports whether the machine has power and is not paused.
func (p Power) Up() bool {
	if p.node != nil {
		return !p.node.removed && p.node.Up()
	}
	return p.machine != nil && p.machine.Up() && !p.machine.Paused()
}

// OnChange calls f whenever Up may have changed. f must not change the cluster.
func (p Power) OnChange(f func()) {
	if p.machine != nil {
		p.machine.Observe(powerObserver(f))
	} else if p.node != nil {
		k := p.node.kwok
		if k.onPower == nil {
			k.onPower = map[*Node][]func(){}
		}
		k.onPower[p.node] = append(k.onPower[p.node], f)
	}
}

type powerObserver func()

func (o powerObserver) ProcessDown(*host.Process)    {}
func (o powerObserver) ProcessPaused(*host.Process)  { o() }
func (o powerObserver) ProcessResumed(*host.Process) { o() }
func (o powerObserver) MachineDown(*host.Machine)    { o() }
func (o powerObserver) MachineUp(*host.Machine)      { o() }
