package host

import (
	"testing"
	"time"
)

func TestWakeUpsCostLessWithMoreUnfinishedWork(t *testing.T) {
	const ms = time.Millisecond
	s := newSimulation(t, 1)
	m := NewMachine(s, Config{Name: "m"})
	p := m.Spawn("p", func(*Process) {})
	op, free := p.Costs().Register("work", Cost{Fixed: 10 * ms}), p.Op("free")
	m.ChargeWakeUps(p.Costs().Register("wake", Cost{Fixed: 6 * ms}))
	spend := func(op Op, want time.Duration) {
		t.Helper()
		before := p.CPU()
		if p.Spend(op, 1); p.CPU()-before != want {
			t.Errorf("at %v: charged %v, want %v", s.Now(), p.CPU()-before, want)
		}
	}
	spend(free, 0)
	spend(op, 16*ms)
	spend(op, 14*ms)
	spend(op, 13*ms)
	run(t, s, time.Second)
	if m.Busy() != 43*ms {
		t.Errorf("the core worked for %v", m.Busy())
	}
	spend(op, 16*ms)
}
