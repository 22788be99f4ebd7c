package runtime

import (
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

// container is a container and the behaviour of its image.
type container struct {
	ContainerStatus
	runtime *Runtime
	uid     types.UID
	key     sim.Key // for draws about this run of the container
	image   *Image
	// described is the image without stress; nil if there was none.
	described     *Image
	stress        Stress // the sum of the stressors
	stressors     []*Stress
	work          *progress
	failingProbes FailingProbes
	// toCompletion: see Container.ToCompletion.
	toCompletion bool
	startError   string
	started      sim.Monotonic // 0 until the process runs
	ended        sim.Monotonic
	oomScoreAdj  int
	written      []Written
	counted      Load      // the container's part of Runtime.most
	oom          sim.Timer // for exceeding the memory limit
	sharedBefore int64     // CPU time that earlier containers of that name spent on shared loads
	sample       sample
	timer        sim.Timer // for the container's own exit, its exit after SIGTERM, or SIGKILL
	kill         sim.Timer
	starting     sim.Timer
	killAt       sim.Monotonic // when SIGKILL is due; 0 if the container is not being stopped
	onStart      func(error)
	onEnd        []func() // called when the container has terminated
	ports        []Port   // see Container.Ports
	slot         *slot    // of its program, nil without one
	program      Program
	server       *Server // see serving
	onDisturbed  func()  // see Handle.OnDisturbed
	endedBy      Ending
	sabotaged    bool // see Runtime.isSabotaged
	// byProbe and lacksMemory say what has ended the container, also if a fault is to blame for that.
	byProbe, lacksMemory bool
	// startsAt, endsAt and oomAt are when the timers for the start, the own exit and the memory limit are due; 0 without one.
	startsAt, endsAt, oomAt sim.Monotonic
	// limited and limitMilli are the last result of cpuLimit, with the resources that it was for.
	limited    *corev1.ResourceRequirements
	limitMilli int64
	// layerBytes and memoryFileBytes are from the last call of Server.SetFiles.
	layerBytes, memoryFileBytes int64
}

// Container describes a container to create.
type Container struct {
	Pod          types.UID
	Sandbox      string
	Name         string
	Image        string
	RestartCount int32
	SpecHash     uint64
	// ToCompletion means that the pod waits for the container to terminate, as for an init container. If the image does
	// not define its run time, the container exits after DefaultRunFor.
	ToCompletion bool
	// Resources are the requests and limits of the container's cgroup. They must not be modified.
	Resources *corev1.ResourceRequirements
	// OOMScoreAdj is how willingly the kernel kills the container if the node has no memory left: from -1000 to 1000.
	OOMScoreAdj int
	// Written is what the container writes to emptyDir volumes.
	Written []Written
	// Ports are those that the pod's spec names for the container; see PortsOf.
	Ports []Port
	// Measured is nil if nobody has measured what the container uses.
	Measured *Measured
	// Workload selects an entry of Image.Seen.
	Workload Workload
	// Command is nil unless the container's command is plain; see CommandOf.
	Command *Command
	// FailingProbes fail whatever the image does.
	FailingProbes FailingProbes
}

// The measurement and the commands follow from the pod.
var _ = content.Leave[Container]("Measured", "Workload", "Command", "FailingProbes")

// memoryTooLow is containerd's error if the container's init process exceeds the memory limit.
const memoryTooLow = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: container init was OOM-killed (memory limit too low?)"

func tooLittleMemory(limit int64) bool { return limit > 0 && limit < leastMemory }

// CreateContainer creates a container in a sandbox.
func (r *Runtime) CreateContainer(caller *host.Process, spec Container, done func(id string, err error)) {
	c := r.begin(caller, "create container", content.Hash(&spec), func(err error) { done("", err) })
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.create, 1, func() {
		if c.cancelled() {
			return
		}
		p := r.pods[spec.Pod]
		if p == nil || p.sandbox(spec.Sandbox) == nil || !p.sandbox(spec.Sandbox).Ready {
			c.end(fmt.Errorf("rpc error: code = NotFound desc = failed to find sandbox %q: not found", spec.Sandbox))
			return
		}
		if !r.store.has(spec.Image) {
			c.end(fmt.Errorf("rpc error: code = NotFound desc = failed to resolve image %q: not found", spec.Image))
			return
		}
		n := r.record(p, spec, r.identifier("container", spec.Pod, spec.Name))
		c.answer(func() { done(n.ID, nil) })
	})
}

func (r *Runtime) record(p *pod, spec Container, id string) *container {
	image := r.measuredImage(r.lookup(spec.Image, spec.Workload, spec.Command, Creating), &spec)
	n := &container{runtime: r, uid: spec.Pod, image: image, toCompletion: spec.ToCompletion, oomScoreAdj: spec.OOMScoreAdj, written: spec.Written, ports: spec.Ports, ContainerStatus: ContainerStatus{
		ID: id, Name: spec.Name, Sandbox: spec.Sandbox,
		RestartCount: spec.RestartCount, SpecHash: spec.SpecHash, State: Created, CreatedAt: r.daemon.Wall(),
		Image: spec.Image, ImageRef: r.config.Catalogue.Reference(spec.Image), Resources: spec.Resources,
	}}
	n.key = sim.NewKey("container").Text(string(spec.Pod)).Text(spec.Name).Number(uint64(spec.RestartCount))
	n.failingProbes = spec.FailingProbes
	if n.startError = image.StartError; tooLittleMemory(memoryLimit(spec.Resources)) {
		n.startError = memoryTooLow
	}
	n.sabotaged = r.isSabotaged(&spec, image)
	p.containers = append(p.containers, n)
	if i := r.store.images[Canonical(spec.Image)]; i != nil {
		i.containers++
	}
	return n
}

// StartContainer starts a created container. done is called when its process is running.
func (r *Runtime) StartContainer(caller *host.Process, uid types.UID, id string, done func(error)) {
	c := r.begin(caller, "start container", content.Text(0, id), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.start, 1, func() {
		n := r.find(uid, id)
		switch {
		case n == nil || n.State != Created:
			c.end(ErrNotFound)
		case n.startError != "":
			now := r.daemon.Wall()
			n.StartedAt = now
			n.endsBy(EndedByItself)
			n.exit(now, 128, "StartError") // containerd's exit code and reason if runc cannot start a container.
			n.Message = n.startError
			c.end(errors.New(n.startError))
		default:
			r.config.Catalogue.use(n.Image).Starts++
			if r.config.OnStart != nil {
				r.config.OnStart(uid, r.pods[uid].key, caller)
			}
			n.onStart, n.image = c.end, n.timed(Timing.Start)
			r.runProgram(n)
			r.startHosted(n)
			n.planStart(orDefault(n.image.Startup, DefaultStartup))
		}
	})
}

func (n *container) planStart(in time.Duration) {
	r := n.runtime
	n.startsAt = r.shims.Monotonic().Add(in)
	n.starting = r.shims.For(startWait.of(n.image.Startup)).At(in, 0, r.kinds.started, 0, n)
}

// planEnd sets the timer for the container's own exit, if it has one.
func (n *container) planEnd() {
	if r, runFor := n.runtime, n.runFor(); runFor > 0 {
		n.timer = r.shims.For(n.about(runWait.of(n.image.RunFor))).At(runFor, 0, r.kinds.ended, 0, n)
		n.endsAt = r.shims.Monotonic().Add(runFor)
	}
}

func containerStarted(_ uint64, ref any) {
	n := ref.(*container)
	done := n.onStart
	n.onStart = nil
	if n.State != Created {
		n.endProgram()
		done(ErrNotFound)
		return
	}
	n.runtime.cpuWillChange()
	n.State, n.StartedAt, n.started = Running, n.runtime.shims.Wall(), n.runtime.shims.Monotonic()
	n.startApplication()
	n.beginWork(n.image.Work)
	n.watchFixedTimes()
	n.tellMain(Main.Begin)
	n.sharedBefore, _ = n.runtime.config.Demand.Use(n.uid, n.Name, 0)
	n.planEnd()
	n.count(n.mostLoad())
	n.planOwnKill()
	n.runtime.planKill()
	n.announceStart()
	n.runtime.tell(n.uid)
	done(nil)
}

// runFor returns how long the container runs until it exits by itself; 0 means forever.
func (n *container) runFor() time.Duration {
	switch {
	case n.image.Idle, n.startIsHeld():
		return 0
	case n.image.RunFor == 0 && n.toCompletion && n.image.Work.Start+n.image.Work.Run == 0:
		return DefaultRunFor
	case n.image.Crashes == 0 || n.RestartCount < n.image.Crashes:
		return n.image.RunFor
	}
	return 0
}

// containerEnded handles the container's own exit.
func containerEnded(_ uint64, ref any) {
	n := ref.(*container)
	if n.image.RunFor == 0 && n.image.Work.Run == 0 {
		n.runtime.config.Catalogue.use(n.Image).Exits++
	}
	if n.image.OOMKilled {
		n.endsBy(EndedByMemoryLimit)
		n.exit(n.runtime.shims.Wall(), ExitKilled, ReasonOOMKilled)
		return
	}
	n.endsBy(EndedByItself)
	n.exit(n.runtime.shims.Wall(), n.image.ExitCode, reasonOf(n.image.ExitCode))
}

func reasonOf(exitCode int32) string {
	if exitCode == 0 {
		return ReasonCompleted
	}
	return ReasonError
}

// exit terminates a container and notifies everybody who waits for it.
func (n *container) exit(now sim.Wall, exitCode int32, reason string) {
	if n.State == Exited {
		return
	}
	n.disturb()
	n.runtime.cpuWillChange()
	n.State, n.FinishedAt, n.ExitCode, n.Reason = Exited, now, exitCode, reason
	n.ended = n.runtime.shims.Monotonic()
	n.runtime.shims.Cancel(n.timer)
	n.runtime.shims.Cancel(n.kill)
	n.runtime.shims.Cancel(n.oom)
	n.count(n.loadAt(n.ended))
	n.runtime.planKill()
	n.endProgram()
	if reason != ReasonUnknown { // Otherwise the machine has crashed, and has started its processes again.
		n.runtime.endHosted(n)
	}
	n.runtime.logExit(n)
	n.runtime.recordExit(n)
	n.announceExit()
	n.runtime.config.Catalogue.disturb()
	if n.server != nil {
		n.server.exited()
	}
	waiting := n.onEnd
	n.onEnd = nil
	n.runtime.tell(n.uid)
	for _, fn := range waiting {
		fn()
	}
}

// logExit adds the container's exit to the run's log.
func (r *Runtime) logExit(n *container) {
	log, p := r.shims.Log(), r.pods[n.uid]
	if !log.WantsTexts() || p == nil {
		return
	}
	log.Add(sim.LogEntry{
		Component: r.shims.Component(), Object: api.ObjectName("pod", p.namespace, p.name),
		Text: fmt.Sprintf("container %s exited with code %d (%s)", n.Name, n.ExitCode, n.Reason),
	})
}

// UpdateContainer changes the resources of a container's cgroup, without a restart.
func (r *Runtime) UpdateContainer(caller *host.Process, uid types.UID, id string, resources *corev1.ResourceRequirements, done func(error)) {
	c := r.begin(caller, "update container", content.Hash(resources), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.update, 1, func() {
		n := r.find(uid, id)
		if n == nil || n.State != Running {
			c.end(ErrNotFound)
			return
		}
		r.cpuWillChange()
		n.Resources = resources
		n.planOwnKill()
		c.end(nil)
	})
}

// StopContainer sends SIGTERM, and SIGKILL after the grace period. done is called when the container has terminated.
func (r *Runtime) StopContainer(caller *host.Process, uid types.UID, id string, grace time.Duration, done func(error)) {
	c := r.begin(caller, "stop container", content.Text(uint64(grace), id), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.stop, 1, func() {
		n := r.find(uid, id)
		switch {
		case n == nil:
			c.end(ErrNotFound)
		case n.State != Running:
			c.end(nil)
		default:
			n.onEnd = append(n.onEnd, func() { c.end(nil) })
			n.terminate(grace)
		}
	})
}

// terminate sends SIGTERM now and schedules SIGKILL for the end of the grace period. A second call can only shorten the
// grace period.
func (n *container) terminate(grace time.Duration) {
	shims := n.runtime.shims
	again, at := n.killAt != 0, shims.Monotonic().Add(grace)
	if again && at >= n.killAt {
		return
	}
	n.killAt = at
	shims.Cancel(n.kill)
	n.kill = shims.For(n.about(graceWait)).At(grace, 0, n.runtime.kinds.killed, 0, n)
	image := n.timed(Timing.Stop)
	if again || image.IgnoreSIGTERM {
		return
	}
	n.runtime.config.Catalogue.disturb()
	if a := n.application(); a != nil {
		a.Terminate()
		n.tellMain(Main.Terminate)
		return
	}
	if n.tellMain(Main.Terminate) {
		return
	}
	if n.image.Drains {
		n.serving().drain()
		return
	}
	if n.server != nil && n.program == nil {
		n.server.Close()
	}
	shims.Cancel(n.timer)
	stop := n.about(stopWait.of(image.StopAfter))
	n.timer = shims.For(stop).At(orDefault(image.StopAfter, DefaultStopAfter), 0, n.runtime.kinds.killed, 1, n)
}

// containerKilled terminates a container because of SIGKILL, because it has handled SIGTERM if num is 1, or because it has
// exceeded its memory limit if num is killedByOOM.
func containerKilled(num uint64, ref any) {
	n, code, reason := ref.(*container), int32(ExitKilled), ReasonError
	switch num {
	case 1:
		code = n.termExitCode()
		reason = reasonOf(code)
	case killedByOOM:
		reason = ReasonOOMKilled
		n.endsBy(EndedByMemoryLimit)
	}
	n.exit(n.runtime.shims.Wall(), code, reason)
}

// termExitCode returns the exit code after SIGTERM. Work that was interrupted has not succeeded: with 0, a Job would count the
// pods of a drained node as done.
func (n *container) termExitCode() int32 {
	if n.image.TermExitCode == 0 && n.toCompletion && !n.image.ByCommand {
		return ExitTerm
	}
	return n.image.TermExitCode
}

// RemoveContainer deletes a container's record. It kills the container if it is running.
func (r *Runtime) RemoveContainer(caller *host.Process, uid types.UID, id string, done func(error)) {
	c := r.begin(caller, "remove container", content.Text(0, id), done)
	if c == nil {
		return
	}
	r.daemon.ChargeFunc(r.ops.remove, 1, func() {
		if n := r.find(uid, id); n != nil {
			if n.State == Running {
				n.exit(r.shims.Wall(), ExitKilled, ReasonError)
			}
			n.forget()
			p := r.pods[uid]
			p.containers = slices.DeleteFunc(p.containers, func(x *container) bool { return x == n })
			r.tell(uid)
		}
		c.end(nil)
	})
}

// Kill terminates a running container, like the kernel's OOM killer. It is used to inject faults.
func (r *Runtime) Kill(uid types.UID, name string, reason string) bool {
	p := r.pods[uid]
	if p == nil {
		return false
	}
	for _, n := range p.containers {
		if n.Name == name && n.State == Running {
			n.endsBy(EndedByFault)
			n.exit(r.shims.Wall(), ExitKilled, reason)
			return true
		}
	}
	return false
}

// forget subtracts a deleted container from what the node uses.
func (n *container) forget() {
	n.count(Load{})
	if i := n.runtime.store.images[Canonical(n.Image)]; i != nil {
		i.containers--
		i.unusedSince = n.runtime.daemon.Monotonic()
	}
}

func (r *Runtime) find(uid types.UID, id string) *container {
	if p := r.pods[uid]; p != nil {
		return p.container(id)
	}
	return nil
}

// Probe is a type of probe.
type Probe uint8

// Types of probes.
const (
	Readiness Probe = iota
	Liveness
	Startup
)

// Answers reports whether a running container currently passes a probe.
func (r *Runtime) Answers(uid types.UID, id string, probe Probe) bool {
	n := r.find(uid, id)
	if n == nil || n.State != Running {
		return false
	}
	if probe == Readiness && n.program != nil && !n.program.Ready() {
		return false
	}
	if probe == Liveness && len(r.faults) > 0 && r.lookup(n.Image, Workload{}, nil, Probing).FailLiveness {
		return false
	}
	return n.listens() && !n.fails(probe)
}

// Runs reports whether a container is running.
func (r *Runtime) Runs(uid types.UID, id string) bool {
	n := r.find(uid, id)
	return n != nil && n.State == Running
}

// Listens reports whether a running container already accepts connections.
func (r *Runtime) Listens(uid types.UID, id string) bool {
	n := r.find(uid, id)
	return n != nil && n.listens()
}

// listens reports whether the container's program has started to accept connections. That of an idle image never does.
func (n *container) listens() bool {
	if n.startIsHeld() || n.server != nil && n.server.closed && (n.server.application != nil || n.image.Drains) {
		return false
	}
	return n.State == Running && !n.image.Idle && !n.work.starting() && n.runtime.shims.Monotonic().Sub(n.started) >= n.image.ReadyIn
}
