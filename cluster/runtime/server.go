package runtime

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Exchange is a request that has reached a container.
type Exchange interface {
	// Content returns what the client has sent.
	Content() any
	// Reply sends the answer or an error. It is called at most once.
	Reply(answer any, sizeBytes int, err error)
	// Abandoned reports whether the client has stopped waiting.
	Abandoned() bool
	// TargetPort returns the port to which the request's connection leads.
	TargetPort() int32
}

// noConnection is the target port of a request that has come as a single packet.
const noConnection = -1

// Application is a model of the program in a container. Unlike a Program, it has no process of its own, and uses the CPU time and
// memory of its container.
type Application interface {
	Serve(e Exchange)
	// Busy reports whether a request would have to wait for a worker.
	Busy() bool
	// Overloaded reports whether it would have to wait for a worker or for CPU time.
	Overloaded() bool
	// UsesCPU reports whether the CPU time of requests is described.
	UsesCPU() bool
	// Awaited describes the call that a request is waiting for, as a time-out. It returns nil if there is none.
	Awaited(e Exchange) error
	// Probe queues a probe at an overloaded application. done is called when it has been handled, or at once if the queue is full.
	Probe(done func(ok bool))
	// Terminate handles SIGTERM.
	Terminate()
	// Exited is called when the container has ended.
	Exited()
}

// Applications provides the applications of all nodes.
type Applications interface {
	// Start returns the application of a container that has started, and the time until it listens. It returns nil if there is none.
	Start(s *Server) (a Application, readyIn time.Duration)
	// ProgramStarted is called for containers with a Program.
	ProgramStarted(s *Server)
	// Reached is called when a container gets its first request.
	Reached(s *Server)
	// Now returns the time of the simulation. Unlike the clocks of machines, it is the same on all nodes.
	Now() sim.Time
	// Disturb is called when a container or a machine stops.
	Disturb()
}

// SetApplications sets the provider of applications for containers that start from now on.
func (c *Catalogue) SetApplications(a Applications) { c.applications = a }

func (c *Catalogue) disturb() {
	if c.applications != nil {
		c.applications.Disturb()
	}
}

// Server is a container as its clients and its application see it.
type Server struct {
	application Application // nil without one
	closed      bool        // whether the container has stopped listening
	runtime     *Runtime
	container   *container
	pod         *pod
	cgroup
	ioFaults []*IOFault
	pending  []pending
	// waiting counts the requests that wait for the CPU time of runtime.serve.
	waiting   int
	reception Reception
	// responded says that a built program has answered a client. That takes no CPU time unless some is described.
	responded bool
	// need is why the last probe or start has failed, if that is because of another program.
	need   *decision.Decision
	failed [Startup + 1]bool // see Handle.Probed

	start       heldStart
	connections connections
}

// pending is a request over TCP that the container's program has not answered.
type pending struct {
	Exchange
	forwarded Forwarded // nil unless the program is a Proxy
}

// Reception describes the simulated requests that have reached a container.
type Reception struct {
	Count int64
	Last  sim.Time
	// Saturated means that the container has no application, and that its requests have queued up for the node's CPU.
	Saturated bool
}

// saturation is the number of waiting requests for each core from which a container is saturated: 10 ms of work by default.
const saturation = 20

// Reception returns what the container has received so far.
func (s *Server) Reception() Reception { return s.reception }

// AssumesCPU reports whether nothing says how much CPU time the container uses, so that its metrics don't follow its requests.
func (s *Server) AssumesCPU() bool {
	return (s.container.image.Program == nil || s.responded) && len(s.container.image.CPU) == 0
}

// serving returns the container's Server. Containers that get no requests need none.
func (n *container) serving() *Server {
	if n.server == nil {
		n.disturb()
		n.server = &Server{runtime: n.runtime, container: n, pod: n.runtime.pods[n.uid]}
	}
	return n.server
}

func (n *container) application() Application {
	if n.server == nil {
		return nil
	}
	return n.server.application
}

// startApplication starts the application that the scenario describes for the container, if any.
func (n *container) startApplication() {
	r := n.runtime
	all := r.config.Catalogue.applications
	if all == nil || n.image.Idle {
		return
	}
	if n.image.Program != nil {
		all.ProgramStarted(n.serving())
		if r.config.Catalogue.mains[n.Image] == nil {
			return
		}
	}
	a, readyIn := all.Start(n.serving())
	if a == nil {
		return
	}
	image := *n.image
	image.ReadyIn, image.Memory = max(image.ReadyIn, readyIn), orCourse(image.Memory, defaultMemory)
	if a.UsesCPU() {
		image.CPU, r.config.Catalogue.use(n.Image).requestsUseCPU = orCourse(image.CPU, defaultCPU), true
	}
	n.image, n.server.application = &image, a
	r.cores.kind, r.cores.validUntil = r.shims.Kind("runtime.computed", computed), 0
	r.config.Catalogue.use(n.Image).Application = true
}

// Application returns the application in a container that listens, or nil.
func (r *Runtime) Application(uid types.UID, id string) Application {
	if r.config.Catalogue.applications == nil {
		return nil
	}
	if n := r.find(uid, id); n != nil && n.listens() {
		return n.application()
	}
	return nil
}

// Pod returns the pod's namespace/name.
func (s *Server) Pod() string { return s.pod.key }

// Container returns the container's name and image.
func (s *Server) Container() (name, image string) { return s.container.Name, s.container.Image }

// IP returns the pod's address; empty in the host's network.
func (s *Server) IP() string { return s.pod.sandbox(s.container.Sandbox).IP }

// Process returns the process that runs the application's events. It outlives the container.
func (s *Server) Process() *host.Process { return s.runtime.shims }

// Running reports whether the container has not ended.
func (s *Server) Running() bool { return s.container.State == Running && s.runtime.machine.Up() }

// Close stops listening and closes idle connections.
func (s *Server) Close() { s.closed = true }

// Closed reports whether the container has stopped listening.
func (s *Server) Closed() bool { return s.closed }

// Exit ends the container after it has handled SIGTERM, and after the StopAfter of its image if there is one.
func (s *Server) Exit() {
	r := s.runtime
	r.shims.Cancel(s.container.timer)
	s.container.timer = r.shims.For(stopWait.given).At(s.container.image.StopAfter, 0, r.kinds.killed, 1, s.container)
}

// Serve handles a request on an established connection. A container without an application or a program answers every request,
// after the CPU time of runtime.serve.
func (s *Server) Serve(e Exchange) {
	if all := s.runtime.config.Catalogue.applications; all != nil {
		s.reception.Count, s.reception.Last = s.reception.Count+1, all.Now()
		if s.reception.Count == 1 {
			all.Reached(s)
		}
	}
	s.checkAnswerTime()
	call, _ := e.Content().(*HTTPCall)
	switch n := s.container; {
	case s.closed:
		e.Reply(nil, 0, s.pod.stopped(n, ErrReset, Terminating, "has closed the connection"))
	case call != nil && !n.handlesCall(call):
		s.answerHTTP(e, call)
	case s.application != nil:
		s.application.Serve(e)
	case n.program != nil:
		s.serveProgram(e)
	default:
		if s.waiting++; s.waiting > saturation*s.runtime.machine.Cores() {
			s.reception.Saturated = true
		}
		s.runtime.shims.ChargeFunc(s.runtime.ops.serve, 1, func() {
			if s.waiting--; n.State != Running {
				e.Reply(nil, 0, s.Reset())
				return
			}
			e.Reply(nil, AnswerBytes, nil)
		})
	}
}

// serveProgram passes a request to the container's program. An answer that is an error fails the request.
func (s *Server) serveProgram(e Exchange) {
	if _, isPacket := e.(*packet); !isPacket {
		s.pending = append(s.pending, pending{Exchange: e})
	}
	reply := func(answer any, sizeBytes int) {
		if s.container.State != Running {
			return
		}
		if i := s.findPending(e); i >= 0 {
			s.pending = slices.Delete(s.pending, i, i+1)
		}
		err, _ := answer.(error)
		if e.Reply(answer, sizeBytes, err); s.closed {
			s.drain()
		}
	}
	if s.PassToBuilt(e, reply) {
		return
	}
	proxy, ok := s.container.program.(Proxy)
	if !ok {
		s.container.program.Serve(e.Content(), reply)
		return
	}
	forwarded := proxy.Forward(e.Content(), reply)
	if last := len(s.pending) - 1; last >= 0 && s.pending[last].Exchange == e {
		s.pending[last].forwarded = forwarded
	}
}

func (s *Server) findPending(e Exchange) int {
	return slices.IndexFunc(s.pending, func(p pending) bool { return p.Exchange == e })
}

// drain stops listening, and ends the container if its program has answered all requests.
func (s *Server) drain() {
	if s.Close(); len(s.pending) == 0 {
		s.Exit()
	}
}

// Reset returns the error of requests that were in progress when the container ended.
func (s *Server) Reset() error {
	return s.pod.stopped(s.container, ErrReset, Interrupted, "ended before it had answered ("+s.container.Reason+")")
}

// Unanswered explains the time-out of a request that has reached the container.
func (s *Server) Unanswered(e Exchange, timeout error) error {
	switch {
	case s.container.State != Running:
		return s.pod.stopped(s.container, timeout, Interrupted, "ended before it had answered")
	case s.application != nil && s.application.Busy():
		return &Failure{Err: timeout, Moment: Overloaded, Pod: s.pod.key, What: "has no free worker"}
	case s.ShortOfCPU():
		return &Failure{Err: timeout, Moment: Overloaded, Pod: s.pod.key, What: "is short of CPU time"}
	case s.waiting > s.runtime.machine.Cores():
		return &Failure{Err: timeout, Moment: Overloaded, Pod: s.pod.key, What: "waits for the CPU of its node"}
	}
	if err := s.awaited(e); errors.Is(err, timeout) {
		return fmt.Errorf("pod %s waits for a call: %w", s.pod.key, err)
	}
	return &Failure{Err: timeout, Moment: Serving, Pod: s.pod.key, What: "has not answered yet"}
}

// awaited describes the call that a request is waiting for, as a time-out. It returns nil if there is none.
func (s *Server) awaited(e Exchange) error {
	if s.application != nil {
		return s.application.Awaited(e)
	}
	if i := s.findPending(e); i >= 0 && s.pending[i].forwarded != nil {
		return s.pending[i].forwarded.Awaited()
	}
	return nil
}

// exited ends the container's connections and its work.
func (s *Server) exited() {
	s.closed = true
	for _, e := range s.pending {
		e.Reply(nil, 0, s.Reset())
	}
	s.pending = nil
	if s.application != nil || len(s.threads) > 0 {
		s.threads, s.background = nil, 0
		s.schedule()
	}
	if s.application != nil {
		s.application.Exited()
	}
}
