package runtime

import (
	"fmt"
	"path"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Program is a program whose work is simulated, not only when it starts and ends. CoreDNS is one.
type Program interface {
	// Ready reports whether readiness probes succeed.
	Ready() bool
	// Serve handles a request to one of its ports. It calls reply once, or never if the request remains unanswered.
	Serve(request any, reply func(answer any, sizeBytes int))
}

// Proxy is a Program that passes requests on to other servers.
type Proxy interface {
	Program
	// Forward is like Serve, and returns the request in progress.
	Forward(request any, reply func(answer any, sizeBytes int)) Forwarded
}

// Forwarded is a request that a Proxy handles.
type Forwarded interface {
	// Awaited describes what has kept the request waiting, as a time-out. It returns nil if it has not been passed on.
	Awaited() error
}

// slot is a process for programs in containers. Machines keep their processes for ever, so that containers of an image use them in
// turn.
type slot struct {
	program   string
	process   *host.Process
	container *container // nil while no container uses the process
	// quotaSpent is the time up to which the container's CPU limit has been used.
	quotaSpent sim.Monotonic
}

// runProgram starts the container's program, if its image has one, in a process that ends with the container. The time that the image
// takes to start is its program's.
func (r *Runtime) runProgram(n *container) {
	if n.image.Program == nil {
		return
	}
	s := r.freeSlot(path.Base(Repository(n.Image)))
	s.container, n.slot, s.quotaSpent = n, s, 0
	if s.process == nil {
		name := s.program
		if r.machine.Process(name) != nil {
			name = fmt.Sprintf("%s-%d", name, len(r.slots))
		}
		s.process = r.machine.Spawn(name, s.start)
		return
	}
	s.process.Kill() // Its machine may have started it while no container used it.
	s.process.Start()
}

func (r *Runtime) freeSlot(program string) *slot {
	for _, s := range r.slots {
		if s.container == nil && s.program == program {
			return s
		}
	}
	s := &slot{program: program}
	r.slots = append(r.slots, s)
	return s
}

func (s *slot) start(p *host.Process) {
	if s.process = p; s.container != nil {
		s.container.program = s.container.image.Program(p, s.container.serving())
	}
}

// endProgram ends the container's program.
func (n *container) endProgram() {
	if s := n.slot; s != nil {
		n.slot, n.program, s.container = nil, nil, nil
		s.process.Kill()
	}
}

// ProgramsOf returns the processes of a pod's programs.
func (r *Runtime) ProgramsOf(uid types.UID) (all []*host.Process) {
	for _, s := range r.slots {
		if s.container != nil && s.container.uid == uid {
			all = append(all, s.process)
		}
	}
	return all
}

// Charge queues a program's work for a number of requests on the machine's cores, as soon as the container's CPU limit allows it.
// The requests run in parallel, and done is called after the first.
func (s *Server) Charge(op host.Op, requests int64, done func()) {
	slot := s.container.slot
	p := slot.process
	cost, now := p.Costs().Cost(op), p.Monotonic()
	cpu := time.Duration(requests) * (cost.Fixed + cost.PerUnit)
	s.UseCPU(cpu)
	work := func() {
		p.ChargeFunc(op, 1, done)
		for range requests - 1 {
			p.Spend(op, 1)
		}
	}
	if limit := s.container.cpuLimit(); limit > 0 {
		slot.quotaSpent = max(slot.quotaSpent, now).Add(cpu * core / time.Duration(limit))
		if wait := slot.quotaSpent.Sub(now) - quotaPeriod; wait > 0 {
			p.After(wait, work)
			return
		}
	}
	work()
}

// Resume calls f in the process of the container's program, unless that has ended.
func (s *Server) Resume(f func()) {
	if slot := s.container.slot; slot != nil {
		slot.process.After(0, f)
	}
}

// StopAfter sets how long the container's program keeps running after SIGTERM.
func (s *Server) StopAfter(d time.Duration) {
	image := *s.container.image
	image.StopAfter = max(d, 1) // 0 would mean the default.
	s.container.image = &image
}

// Terminating reports whether the container has been sent SIGTERM.
func (s *Server) Terminating() bool { return s.container.killAt != 0 }

// ServePacket is like Runtime.Serve for this container.
func (s *Server) ServePacket(request any, reply func(answer any, sizeBytes int, err error)) {
	if !s.container.listens() {
		reply(nil, 0, &Failure{Err: ErrRefused, Moment: Crashed, Pod: s.pod.key, What: "is not running"})
		return
	}
	s.Serve(&packet{request, reply})
}
