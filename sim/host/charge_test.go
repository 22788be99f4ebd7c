package host

import (
	"slices"
	"testing"
	"time"
)

func TestRepeatedWorkIsCountedAndDividedAmongTheCores(t *testing.T) {
	s := newSimulation(t, 1)
	m := NewMachine(s, Config{Name: "m", Cores: 2})
	p := m.Spawn("p", func(*Process) {})
	op := p.Costs().Register("send", Cost{Fixed: time.Millisecond, PerUnit: time.Millisecond})
	var waited time.Duration
	p.SpendTimes(op, 2, 7)
	p.ChargeFunc(op, 0, func() { waited = s.Now().Duration() })
	run(t, s, time.Second)
	if row := p.Costs().Report()[0]; row.Count != 8 || row.Units != 14 || row.CPU != 22*time.Millisecond || m.Busy() != row.CPU {
		t.Errorf("the table has %+v, and the cores worked for %v", row, m.Busy())
	}
	if want := (3*3 + 1) * time.Millisecond; waited != want {
		t.Errorf("the next work was done after %v, want %v", waited, want)
	}
}

func TestASaturatedMachineDisturbsUntilACoreIsFree(t *testing.T) {
	s := newSimulation(t, 1)
	m := NewMachine(s, Config{Name: "m", Cores: 2})
	m.DisturbWhileSaturated()
	p := m.Spawn("p", func(*Process) {})
	op := p.Costs().Register("unpack", Cost{PerUnit: time.Second})
	var since []time.Duration
	s.World().After(time.Second, func() { p.Spend(op, 20) })
	s.World().After(3*time.Second, func() { p.Spend(op, 4) })
	for _, at := range []time.Duration{2, 6, 9} {
		s.World().After(at*time.Second, func() { since = append(since, s.SinceFault()) })
	}
	run(t, s, 10*time.Second)
	if want := []time.Duration{2 * time.Second, 0, 2 * time.Second}; !slices.Equal(since, want) {
		t.Errorf("the times since the last fault are %v, want %v", since, want)
	}
}

func TestWorkForOthersIsCountedButTakesNoLonger(t *testing.T) {
	s := newSimulation(t, 1)
	m := NewMachine(s, Config{Name: "m", Cores: 1})
	p := m.Spawn("p", func(*Process) {})
	op := p.Costs().Register("sync", Cost{PerUnit: time.Millisecond})
	p.StandFor(4)
	p.Spend(op, 2)
	run(t, s, time.Second)
	if row := p.Costs().Report()[0]; row.Count != 5 || row.Units != 10 || row.CPU != 10*time.Millisecond || m.Busy() != 2*time.Millisecond {
		t.Errorf("the table has %+v, and the core worked for %v", row, m.Busy())
	}
}
