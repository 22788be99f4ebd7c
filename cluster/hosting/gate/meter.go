package gate

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// The rows of the cost table for the work of metered programs.
const (
	InstructionsRow = "program.instructions"
	AllocationsRow  = "program.allocations"
	BytesRow        = "program.bytes"
)

// perUnit is the number of instructions or bytes in a unit of their rows. A single one costs less than a nanosecond.
const perUnit = 1000

// meter charges the work of a metered program on the cores of its machine.
type meter struct {
	instructions, allocations, bytes host.Op
	// kind is that of the events at the end of a payment's later parts.
	kind sim.Kind
	// total is all work so far. Units are taken from it, so that no remainder is lost.
	total turns.Work
}

// charge queues the work of a payment for a core, and lets the goroutine go on when it is done.
func (g *Program) charge(payment turns.Payment) {
	p := g.process
	if g.meter == nil {
		g.meter = &meter{
			instructions: p.Op(InstructionsRow), allocations: p.Op(AllocationsRow), bytes: p.Op(BytesRow),
			kind: p.Kind("gate.worked", func(_ uint64, next any) { next.(func())() }),
		}
	}
	if g.Worked != nil {
		g.Worked(payment.Work)
	}
	m, before := g.meter, g.meter.total
	m.total.Add(payment.Work)
	instructions := int64(m.total.Instructions/perUnit - before.Instructions/perUnit)
	bytes := int64(m.total.Bytes/perUnit - before.Bytes/perUnit)
	done := func() { g.deliver(payment.Done()) }
	if g.Throttle != nil {
		cpu := g.cost(m.instructions, instructions) + g.cost(m.allocations, int64(payment.Allocations)) + g.cost(m.bytes, bytes)
		done = g.Throttle(cpu, done)
	}
	p.ChargeFunc(m.instructions, instructions, func() { // The goroutine keeps its core for the other two rows.
		p.Continue(m.allocations, int64(payment.Allocations), 0, m.kind, 0, func() {
			p.Continue(m.bytes, bytes, 0, m.kind, 0, done)
		})
	})
}

// cost returns the CPU time of some units of a row, without a random part.
func (g *Program) cost(op host.Op, units int64) time.Duration {
	c := g.process.Costs().Cost(op)
	return c.Fixed + time.Duration(units)*c.PerUnit
}
