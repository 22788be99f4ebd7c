package containers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/launch"
	"github.com/fauxkube/fauxkube/cluster/hosting/podsockets"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// programRestart is how long a program of the control plane stays down after it has exited, as its model does.
const programRestart = time.Second

// ErrProgramStart is in the error of a run whose real program of the control plane exits at once.
var ErrProgramStart = errors.New("does not start")

// programStart is one start of a Program on a host.
type programStart struct {
	ControllerStart
	program *Program
	runner  *Runner
	// ip is the address of the host.
	ip      string
	process *host.Process
	// users has the users of its Authorization headers.
	users map[string]checkedUser
	asked bool
}

// checkedUser is the user of a token, with the time at which the token was valid.
type checkedUser struct {
	user *api.User
	at   sim.Time
}

// SpawnProgram starts a real program in the place of a model, on a host of the control plane.
func (run *Runner) SpawnProgram(program *Program, machine *host.Machine, ip string) *host.Process {
	name := program.Component.Program()
	process := machine.Spawn(name, func(p *host.Process) {
		k := &programStart{program: program, runner: run, ip: ip, process: p, users: map[string]checkedUser{}}
		k.Controller, k.Container, k.Pod = name, name, "kube-system/"+name+"-"+machine.Name()
		p.Go("program", k.run)
	})
	client.Delegate(process, run.proxy.WatchesOf(process))
	return process
}

// run waits for the end of the process, which ends the guest.
func (k *programStart) run(t *sim.Task) {
	c, p := k.runner.cluster, k.process
	for !c.hasSystemNamespace() { // A program without an election would exit.
		t.Sleep(namespacePoll)
	}
	s := k.program.Command.On(p.Machine().Name(), k.ip)
	s.Time, s.Seed = p.Wall().Time(), sim.HashString(fmt.Sprint(c.Simulation.Seed(), k.Pod, p.Incarnation()))
	guest, err := k.runner.startGuest(s, k.program.File, nil, k.output(), nil)
	if err != nil {
		c.Simulation.Stop(err)
		return
	}
	defer guest.Close()
	k.Began, k.Running = c.Simulation.Now(), true
	k.program.Starts = append(k.program.Starts, &k.ControllerStart)
	via := k.runner.proxy.Connect(proxy.Container{
		Image: k.Controller, Pod: k.Pod, OfControlPlane: true, Process: p, Front: c.Front(p), Kill: k.restart,
		Wrote: func(r *api.Request) bool { return client.Wrote(p, r) },
	})
	defer via.Close()
	via.Front.AdapterMetrics = true
	g := gate.Start(p, gate.Config{
		Guest: guest, Front: via.Front, Proxy: via, Network: k, Observer: k, Exited: k.exited, Failed: c.Simulation.Stop,
		Authenticate: func() (*api.User, error) { return k.Identify("") }, Jobs: newJobs(k.runner, k.Controller),
		Worked: func(w turns.Work) { k.program.Activity.addWork(c, w) }, EmptyKinds: launch.UnservedKinds(),
	})
	g.Attach(turns.ToNetwork, podsockets.Refuse(p, g.Deliver, func(address string) error {
		g.NoteOutside(address)
		return onlyAPIError(address)
	}))
	k.program.gates = append(k.program.gates, g)
	defer func() { k.Ended, k.Running = c.Simulation.Now(), false }()
	t.Wait(sim.Forever, &sim.Signal{})
}

const namespacePoll = 100 * time.Millisecond

func (c *Cluster) hasSystemNamespace() bool {
	_, exists := c.Store.Get(api.Namespaces, "kube-system")
	return exists
}

func (k *programStart) output() io.Writer {
	if !k.runner.logsOutput {
		return nil
	}
	return outputLog{k.process, k.Pod}
}

func (k *programStart) restart() { k.process.Restart(programRestart) }

// exited ends the run if the program has refused its arguments or its configuration. It would do so at every start.
func (k *programStart) exited(e *turns.Exit) {
	k.Exit = e
	if e.Failure == "" && (!k.asked || k.neverRuns()) {
		k.runner.cluster.Simulation.Stop(fmt.Errorf("%s %w as %s: it exited with code %d: %s",
			cmp.Or(k.program.File, "the program"), ErrProgramStart, k.Controller, e.Code, cmp.Or(e.Message, "it printed nothing")))
	}
	k.restart()
}

// A program does not start if its first leastStarts on a host have all exited within shortStart.
const leastStarts, shortStart = 3, 5 * time.Second

func (k *programStart) neverRuns() bool {
	starts := 0
	for _, s := range k.program.Starts {
		ended := s.Ended
		if s == &k.ControllerStart {
			ended = k.runner.cluster.Simulation.Now()
		}
		switch {
		case s.Pod != k.Pod:
		case s.Exit == nil || ended.Sub(s.Began) > shortStart:
			return false
		default:
			starts++
		}
	}
	return starts >= leastStarts
}

// Identify implements gate.Network. The program and the service accounts of its controllers count as components.
func (k *programStart) Identify(authorization string) (*api.User, error) {
	c := k.runner.cluster
	known, now := k.users[authorization], c.Simulation.Now()
	if known.user != nil && now.Sub(known.at) < tokenCacheTime {
		return known.user, nil
	}
	user := api.NewComponent("system:"+k.Controller, "system:authenticated")
	if authorization != launch.Authorization {
		var err error
		if user, err = c.userOfToken(authorization); err != nil {
			return nil, err
		}
		user.Component = true
	}
	k.users[authorization] = checkedUser{cmp.Or(known.user, user), now} // API servers remember by its address what a user may do.
	return k.users[authorization].user, nil
}

// Send implements gate.Network.
func (k *programStart) Send(c *gate.PodCall) {
	c.NoteOutside()
	c.Fail(onlyAPIError(c.URL.Host))
}

func onlyAPIError(address string) error {
	return fmt.Errorf("no connection to %s: a program of the control plane reaches only the API", address)
}

// Connect implements gate.Network.
func (k *programStart) Connect(c *gate.PodCall, _ gate.Connection) { k.Send(c) }

// Sent implements gate.Observer.
func (k *programStart) Sent() {
	k.asked = true
	k.program.Activity.Requests++
}

// agentVersion matches the release in client-go's default User-Agent.
var agentVersion = regexp.MustCompile(`^[^/ ]+/(v1\.\d+\.\S+) `)

// Answered implements gate.Observer.
func (k *programStart) Answered(r *api.Request, status int) (ended func()) {
	k.program.Activity.count(r, status)
	if k.program.Version == "" && strings.Contains(r.UserAgent, "/v1.") {
		if release := agentVersion.FindStringSubmatch(r.UserAgent); release != nil {
			k.program.Version = release[1]
		}
	}
	return nil
}

// Explained implements gate.Observer.
func (*programStart) Explained(*api.Request, int, []byte) {}

// BrokeDown implements gate.Observer. These programs leave their goroutines to the end of the process, so they are not searched for leaks.
func (k *programStart) BrokeDown(b turns.Breakdown) {
	if b.Failure != turns.Multiplied && b.Failure != turns.GaveUp {
		k.program.Activity.noteBreakdown(k.runner, b, k.Pod)
	}
}

// Uninspected implements gate.Observer.
func (*programStart) Uninspected(string) {}
