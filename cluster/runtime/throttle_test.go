package runtime

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/sim/host"
)

// computer is a program that computes in parts, as a metered one does.
type computer struct {
	Program
	process *host.Process
	server  *Server
}

// compute does some parts one after another, and sets took at the end.
func (c *computer) compute(parts int, each time.Duration, took *time.Duration) {
	began := c.process.Monotonic()
	var next func()
	next = func() {
		if parts--; parts < 0 {
			*took = c.process.Monotonic().Sub(began)
			return
		}
		c.process.After(each, c.server.Throttle(each, next))
	}
	c.process.After(0, next)
}

func startComputer(t *testing.T, limit int64) (*world, *computer) {
	c := &computer{}
	w := newWorld(t, map[string]Image{"computer": {Program: func(p *host.Process, s *Server) Program {
		c.process, c.server = p, s
		return c
	}}})
	w.startWith("computer", cpuOf(0, limit))
	w.run(time.Second)
	return w, c
}

func TestACPULimitThrottlesAProgram(t *testing.T) {
	const work = 1160 * time.Millisecond
	for _, c := range []struct {
		limit int64
		want  time.Duration
	}{{0, work}, {2000, work}, {500, 2 * work}, {10, 100 * work}} {
		w, program := startComputer(t, c.limit)
		var took time.Duration
		program.compute(200, work/200, &took)
		w.run(3 * time.Minute)
		if (took - c.want).Abs() > c.want/100+quotaPeriod {
			t.Errorf("with a limit of %dm, the work takes %v, want %v", c.limit, took, c.want)
		}
	}
}

func TestShortWorkSharesTheQuotaWithLongWork(t *testing.T) {
	w, program := startComputer(t, 100)
	var long, short time.Duration
	program.compute(1, time.Second, &long)
	w.run(time.Second)
	program.compute(1, time.Millisecond, &short)
	w.run(time.Second)
	if long != 0 || short == 0 || short > 2*quotaPeriod {
		t.Errorf("the long work has taken %v, and the short one %v", long, short)
	}
	w.r.Kill("computer", "c", ReasonError)
	w.run(time.Minute)
	if used, _ := program.server.CPU(); long != 0 || used > time.Second/2 {
		t.Errorf("the work went on after the container's end: it took %v, and used %v", long, used)
	}
}
