package runtime

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ErrUnavailable is the error of calls while containerd is down, with the message of its gRPC client.
var ErrUnavailable = errors.New(`rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused"`)

// ErrNotFound is the error for a sandbox or container that does not exist.
var ErrNotFound = errors.New("rpc error: code = NotFound desc = not found")

// Version is the version of containerd in the nodes' status.
const Version = "2.2.1"

// Config configures the runtime of a machine. Zero values mean the defaults.
type Config struct {
	Catalogue *Catalogue
	// PullBytesPerSecond is the bandwidth of the registry; 0 means 100 MB/s, which is realistic for a 1 Gb/s network.
	PullBytesPerSecond int64
	// NetworkReadyAfter is the time from the machine's first start until the CNI configuration exists; 0 means 10 s, as
	// for a CNI DaemonSet on a new kubeadm node, and negative values mean no delay. The configuration survives reboots.
	NetworkReadyAfter time.Duration
	// OnDevices, if set, is called when pods start or stop using devices. It must not change the simulation.
	OnDevices func(DeviceUse)
	// OnStart, if set, is called when a container starts, with the process that wants it. It must not change the simulation.
	OnStart func(pod types.UID, key string, caller *host.Process)
	// Hosted are the pods, as namespace/name, whose programs are the machine's processes with the names of their containers.
	Hosted []string
	// Demand is the work that pods share; nil means none.
	Demand Demand
	// Sampled, if set, returns the only pods that AppendStats looks at, sorted.
	Sampled func() []types.UID
}

const (
	defaultPullBytesPerSecond = 100_000_000
	defaultNetworkReadyAfter  = 10 * time.Second
)

// Delays of the runtime's calls in addition to CPU time.
var (
	// sandboxWait is the time that the network plugin needs for veth pair, bridge and address (CNI's benchmarks: 0.1 to
	// 0.4 s).
	sandboxWait = sim.LogNormal(200*time.Millisecond, 600*time.Millisecond)
	// manifestWait is the time for requesting a token and the manifest from the registry.
	manifestWait = sim.LogNormal(200*time.Millisecond, 800*time.Millisecond)
)

// purposeIO is the only purpose of the runtime's random stream. Its other draws are keyed.
const purposeIO sim.Purpose = 0

// Runtime is containerd on one machine.
type Runtime struct {
	machine *host.Machine
	daemon  *host.Process // containerd
	shims   *host.Process // the containers
	config  Config
	draws   *sim.Stream
	ops     operations
	kinds   kinds

	store     store
	pods      map[types.UID]*pod
	sorted    []*pod // the same, or nil; see sortedPods
	addresses addresses
	byIP      map[string]*pod // pods with a network of their own
	slots     []*slot
	network   bool // whether the CNI configuration exists
	lost      bool // whether the machine has crashed, so that the exits of its containers were not observed
	lostAt    sim.Monotonic
	pulledAt  sim.Monotonic // when the last download of an image ends
	pulls     []*pull       // in progress
	memory    memory
	cores     cores
	workers   workers
	fixed     fixedTimes
	putOff    putOff
	shares    []cpuShare // see shareCPU
	most      Load       // what the containers use at most; see MostLoad
	hasFiles  bool       // whether Server.SetFiles was ever called
	calls     []*call
	changed   func(types.UID)
	// probeTrip is nil where there is no network of pods.
	probeTrip func(ip string, timeout time.Duration) ProbeTrip
	ids       uint64

	faults       []*Fault
	ended        []*host.Process // hosted programs that have ended with their containers
	foreignBytes int64           // see SetForeignFiles
	diskBytes    int64           // see LimitDisk
}

type operations struct{ sandbox, create, start, update, stop, remove, unpack, serve host.Op }

type kinds struct{ called, started, ended, killed, exhausted sim.Kind }

// New adds a runtime to a machine.
func New(m *host.Machine, c Config) *Runtime {
	if c.Catalogue == nil {
		c.Catalogue = NewCatalogue(nil)
	}
	if c.PullBytesPerSecond == 0 {
		c.PullBytesPerSecond = defaultPullBytesPerSecond
	}
	if c.Demand == nil {
		c.Demand = noDemand{}
	}
	r := &Runtime{machine: m, config: c, store: newStore(), pods: map[types.UID]*pod{}, byIP: map[string]*pod{}}
	m.Observe((*observer)(r))
	r.daemon = m.Spawn("containerd", r.startDaemon)
	r.shims = m.Spawn("containerd-shim", func(*host.Process) {})
	p := r.daemon
	r.draws = p.Stream("runtime/" + m.Name())
	r.ops = operations{
		sandbox: p.Op("runtime.sandbox"), create: p.Op("runtime.create"), start: p.Op("runtime.start"),
		update: p.Op("runtime.update"), stop: p.Op("runtime.stop"), remove: p.Op("runtime.remove"), unpack: p.Op("runtime.unpack"), serve: p.Op("runtime.serve"),
	}
	r.kinds = kinds{
		called:  p.Kind("runtime.called", nil),
		started: p.Kind("runtime.started", containerStarted),
		ended:   p.Kind("runtime.ended", containerEnded),
		killed:  p.Kind("runtime.killed", containerKilled),

		exhausted: p.Kind("runtime.exhausted", memoryExhausted),
	}
	return r
}

// startDaemon is called at every start of containerd.
func (r *Runtime) startDaemon(p *host.Process) {
	r.pulls = nil
	if r.lost {
		r.lost = false
		r.bury(p.Wall())
	}
	if r.network {
		return
	}
	ready := func() { r.network = true; r.tell("") }
	if d := orDefault(r.config.NetworkReadyAfter, defaultNetworkReadyAfter); d > 0 {
		p.For(nodeNetwork).After(d, ready)
	} else {
		r.network = true
	}
}

// Catalogue returns the catalogue of images.
func (r *Runtime) Catalogue() *Catalogue { return r.config.Catalogue }

// Daemon returns the process of containerd, for injecting faults.
func (r *Runtime) Daemon() *host.Process { return r.daemon }

// Up reports whether containerd responds.
func (r *Runtime) Up() bool { return r.daemon.IsUp() && !r.daemon.Paused() }

// NetworkReady reports whether pods can get a network. This requires the CNI configuration and the node's address
// range.
func (r *Runtime) NetworkReady() bool { return r.network && r.addresses.ready() }

// SetPodCIDR sets the address range for the node's pods.
func (r *Runtime) SetPodCIDR(cidr string) error { return r.addresses.set(cidr) }

// OnChange sets the function that is called for every change of a pod's containers, with the pod's UID, and with "" for
// changes of the network. It is called during the change, so it must not read the new state immediately.
func (r *Runtime) OnChange(listener func(types.UID)) { r.changed = listener }

func (r *Runtime) tell(uid types.UID) {
	if r.changed != nil {
		r.changed(uid)
	}
}

// Images returns the images on the node, sorted by descending size.
func (r *Runtime) Images() []ImageStatus { return r.store.list() }

// HasImage reports whether an image is on the node.
func (r *Runtime) HasImage(name string) bool { return r.store.has(name) }

// Status returns the state of a pod. It is empty except for the UID if the runtime does not know the pod.
func (r *Runtime) Status(uid types.UID) *PodStatus {
	s := &PodStatus{UID: uid}
	if p := r.pods[uid]; p != nil {
		p.snapshot(s)
	}
	return s
}

// Pods returns the UIDs of all known pods in sorted order.
func (r *Runtime) Pods() []types.UID {
	out := make([]types.UID, 0, len(r.pods))
	for _, p := range r.sortedPods() {
		out = append(out, p.uid)
	}
	return out
}

// sortedPods returns the pods by UID. The list never changes: a new one is made after pods have come or gone.
func (r *Runtime) sortedPods() []*pod {
	if len(r.sorted) != len(r.pods) {
		r.sorted = make([]*pod, 0, len(r.pods))
		for _, p := range r.pods { //sim:unordered sorted below
			r.sorted = append(r.sorted, p)
		}
		slices.SortFunc(r.sorted, func(a, b *pod) int { return strings.Compare(string(a.uid), string(b.uid)) })
	}
	return r.sorted
}

// call is a request to the runtime.
type call struct {
	runtime     *Runtime
	caller      *host.Process
	incarnation uint32
	fail        func(error)
	answered    bool
}

// begin starts a call. It fails immediately if containerd is down. The name and a hash of the arguments become part of
// the digest.
func (r *Runtime) begin(caller *host.Process, name string, about uint64, fail func(error)) *call {
	caller.Observe(r.kinds.called, content.Text(0, name), about)
	c := &call{runtime: r, caller: caller, incarnation: caller.Incarnation(), fail: fail}
	if !r.daemon.IsUp() {
		c.end(ErrUnavailable)
		return nil
	}
	r.calls = append(r.calls, c)
	return c
}

// answer runs fn in the calling process, unless its incarnation has ended.
func (c *call) answer(fn func()) {
	if c.answered {
		return
	}
	c.answered = true
	if i := slices.Index(c.runtime.calls, c); i >= 0 {
		c.runtime.calls = slices.Delete(c.runtime.calls, i, i+1)
	}
	if c.caller.IsUp() && c.caller.Incarnation() == c.incarnation {
		c.caller.After(0, fn)
	}
}

// cancelled reports whether the caller has died meanwhile. containerd then undoes the creation of a sandbox or container.
func (c *call) cancelled() bool {
	if c.caller.IsUp() && c.caller.Incarnation() == c.incarnation {
		return false
	}
	c.end(context.Canceled)
	return true
}

func (c *call) end(err error) { c.answer(func() { c.fail(err) }) }

// observer makes Runtime a host.Observer.
type observer Runtime

// ProcessDown fails the pending calls if containerd has died, and kills all containers if their shims have.
func (o *observer) ProcessDown(p *host.Process) {
	r := (*Runtime)(o)
	switch p {
	case r.daemon:
		for _, c := range slices.Clone(r.calls) {
			c.end(ErrUnavailable)
		}
	case r.shims:
		r.killAll(p.Wall())
	}
}

// MachineDown terminates all containers without notification.
func (o *observer) MachineDown(m *host.Machine) {
	o.lost, o.lostAt, o.calls = true, m.Clock().Monotonic(), nil
	o.cores.validUntil = 0
	o.config.Catalogue.disturb()
}

func (o *observer) ProcessPaused(*host.Process)  {}
func (o *observer) ProcessResumed(*host.Process) {}
func (o *observer) MachineUp(*host.Machine)      {}
