// Package gate is the simulation's side of the protocol of package turns. A Program stands for a real controller in a simulated process:
// it gives the controller a turn when something has arrived for it or one of its timers is due, and sends its requests through the
// simulated network. The controller's own work takes no simulated time, unless it is metered: see meter.go.
package gate

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

var ownTimer = sim.TimerWait("a timer or rate limit of a real program", "")

// Config connects a guest to a cluster.
type Config struct {
	Guest turns.Guest
	Front *rest.Front
	User  *api.User
	// Authenticate, if not nil, replaces User. It is asked for each request.
	Authenticate func() (*api.User, error)
	// Proxy, if not nil, carries the requests to Front.
	Proxy *proxy.Connection
	// Network is nil unless the guest is a built program.
	Network Network
	// EmptyKinds are kinds that the API lacks, and that the guest may list and watch all the same. They have no objects.
	EmptyKinds []schema.GroupVersionKind
	// Punctual gives each timer of the guest a turn at its time: see leastGap.
	Punctual bool
	// NeedsLastTurn, if not nil, says whether Inspect does anything.
	NeedsLastTurn func() bool
	// Exited is called when the guest has ended by itself, and Failed when the run cannot go on. No turn follows either.
	Exited func(*turns.Exit)
	Failed func(error)
	// Worked, if not nil, is told of the work that a metered program pays for.
	Worked func(turns.Work)
	// Throttle, if not nil, applies a CPU limit to that work: see runtime.Server.Throttle.
	Throttle func(cpu time.Duration, done func()) (ran func())
	// Observer and Jobs may be nil.
	Observer Observer
	Jobs     Jobs
}

// Jobs lets the cluster's checks judge a guest that does the work of a component of Kubernetes.
type Jobs interface {
	// Mark is called for each request that has been read. It may replace the user by a copy with more information for observers.
	Mark(*api.Request)
	// Lost is called if the guest cannot know whether a request has had an effect.
	Lost(*api.Request)
}

// Program is one start of a controller. It ends with the incarnation of its process; the owner then closes the guest.
type Program struct {
	Config
	process *host.Process
	began   sim.Monotonic
	kind    sim.Kind
	// timer is the next turn, at the time due.
	timer sim.Timer
	due   time.Duration
	// inputs are what has arrived since the last turn.
	inputs []turns.Input
	// silent counts the latest turns without inputs and outputs.
	silent int
	ended  bool
	// inspected says that the guest needs no last turn. woke is nil without a log.
	inspected bool
	woke      *waking

	requests map[uint64]*request
	calls    map[uint64]func(Response)
	numCalls uint64
	devices  map[turns.OutputKind]func(*turns.Output)

	state      State
	meter      *meter  // nil until the guest pays for work
	outage     *outage // nil unless the pod is cut off
	eventNames eventNames
}

// Start gives the guest its first turn at this instant.
func Start(p *host.Process, c Config) *Program {
	g := &Program{
		Config: c, process: p, began: p.Monotonic(), kind: p.Kind("gate.turn", takeTurn), due: turns.Never,
		requests: map[uint64]*request{}, calls: map[uint64]func(Response){},
	}
	g.plan(0)
	if c.Punctual {
		g.deliver(turns.Punctual())
	}
	return g
}

func (g *Program) now() time.Duration { return g.process.Monotonic().Sub(g.began) }

// plan makes sure that there is a turn no later than at a time.
func (g *Program) plan(at time.Duration) {
	if at < g.due && !g.ended {
		g.process.Cancel(g.timer)
		g.due, g.timer = at, g.process.For(ownTimer).At(max(at-g.now(), 0), 0, g.kind, 0, g)
	}
}

// deliver passes an input to the guest at this instant.
func (g *Program) deliver(in turns.Input) {
	if g.holdsInput(&in) {
		return
	}
	g.inputs = append(g.inputs, in)
	g.plan(g.now())
}

// Terminate sends SIGTERM.
func (g *Program) Terminate() { g.deliver(turns.Input{Kind: turns.Terminate}) }

func takeTurn(_ uint64, ref any) { ref.(*Program).turn() }

func (g *Program) turn() {
	t := &turns.Turn{At: g.now(), Inputs: g.inputs}
	g.inputs, g.due = nil, turns.Never
	reply, err := g.Guest.Step(t)
	if err != nil {
		g.ended = true
		g.Failed(err)
		return
	}
	g.learn(reply)
	g.observe(t, reply)
	for i := range reply.Outputs {
		g.handle(&reply.Outputs[i])
	}
	if reply.Exit != nil {
		g.ended = true
		g.inspected = reply.Exit.Code != 0 // A program that fails need not clean up.
		g.Inspect()
		g.Exited(reply.Exit)
		return
	}
	g.plan(g.nextTurn(t, reply))
}

func (g *Program) handle(o *turns.Output) {
	g.process.Observe(g.kind, o.ID, content.Text(content.Text(uint64(o.Kind), o.Method+o.URL), string(o.Body)))
	if !o.Kind.IsOrdered() && g.holdsOutput(o) {
		return
	}
	switch o.Kind {
	case turns.Request:
		g.send(o)
	case turns.Cancel:
		g.cancel(o.ID)
	case turns.Response:
		g.respond(o)
	case turns.Ports:
		g.state.setPorts(o)
	case turns.ToNetwork, turns.ToDisk, turns.FromProcess:
		if payment, is := turns.PaymentOf(o); is {
			g.charge(payment)
		} else if receive := g.devices[o.Kind]; receive != nil {
			receive(o)
		}
	}
}

// Most timers of a controller only poll or update metrics. After patientTurns of those in a row, turns for timers are at least leastGap
// apart. A request that a timer causes can therefore leave up to leastGap late. That does not apply with Config.Punctual.
const (
	patientTurns = 4
	leastGap     = 100 * time.Millisecond
)

// nextTurn returns when the guest's timers get their next turn.
func (g *Program) nextTurn(t *turns.Turn, r *turns.Reply) time.Duration {
	if g.silent++; len(t.Inputs)+len(r.Outputs) > 0 {
		g.silent = 0
	}
	if g.silent >= patientTurns && !g.Punctual {
		return max(r.Next, t.At+leastGap)
	}
	return max(r.Next, t.At+1)
}
