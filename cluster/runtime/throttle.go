package runtime

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// throttled is work of a program that needs both a core of the machine and the quota of its container.
type throttled struct {
	server *Server
	done   func()
	// hasRun and hasQuota say which of the two it has had. path is that of the end of its time on the core.
	hasRun, hasQuota bool
	path             sim.Path
}

// Throttle applies the container's CPU limit to work that its program is about to charge on the machine's cores. The program calls ran when
// that work is over. done follows in the program's process, as soon as the limit has allowed so much CPU time.
func (s *Server) Throttle(cpu time.Duration, done func()) (ran func()) {
	r, n := s.runtime, s.container
	if n.cpuLimit() == 0 || n.State != Running {
		return done
	}
	r.cores.kind = r.shims.Kind("runtime.computed", computed)
	if s.resources != n.Resources {
		r.cores.validUntil = 0
	}
	t := &throttled{server: s, done: done}
	s.Compute(cpu, t)
	return t.ran
}

func (t *throttled) ran() {
	t.hasRun, t.path = true, t.server.runtime.shims.Path()
	if t.hasQuota {
		t.done()
	}
}

// Computed implements Thread.
func (t *throttled) Computed() {
	t.hasQuota = true
	if s := t.server; t.hasRun {
		s.runtime.shims.Waited(t.path, s.container.about(limitedWork))
		s.Resume(t.done)
	}
}
