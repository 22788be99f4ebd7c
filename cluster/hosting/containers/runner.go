package containers

import (
	"fmt"
	"io"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/podsockets"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// ControllerStart is one start of a container that runs a real controller: see package foreign.
type ControllerStart struct {
	// Controller is the image as it is registered. Pod is namespace/name.
	Controller, Pod, Container string
	Began, Ended               sim.Time
	Running                    bool
	// Exit is nil unless the controller has ended by itself.
	Exit *turns.Exit
	// Terminated says that it has got SIGTERM.
	Terminated bool
}

// Runner runs the real programs of one cluster, and keeps what they have done.
type Runner struct {
	cluster *Cluster
	// images are the registered ones.
	images []string
	starts []*realController
	// cutOff counts the faults that keep each pod from the API.
	cutOff     map[types.UID]int
	logsOutput bool
	repeating
	proxy   proxy.Proxy
	sockets podsockets.Network
	// unanswered and outcomes have the calls of built programs by their registered images.
	unanswered map[string][]UnansweredCall
	outcomes   map[string]callOutcomes

	activity  activity
	processes processes
	// programs are those of the control plane. jobs says which images have done the work of a component.
	programs []*Program
	jobs     map[jobOfImage]bool
}

// ControllerStarts lists the starts of real controllers in their order.
func (run *Runner) ControllerStarts() (all []ControllerStart) {
	for _, k := range run.starts {
		all = append(all, k.ControllerStart)
	}
	return all
}

// ControllerOf returns the registered image that an image stands for, or nothing. The longest one wins.
func (run *Runner) ControllerOf(image string) string { return MatchImage(image, run.images) }

// MatchImage is ControllerOf for any names of controllers.
func MatchImage(image string, names []string) (found string) {
	repository := "/" + runtime.Repository(runtime.Canonical(image))
	for _, name := range names {
		if strings.HasSuffix(repository, "/"+runtime.Plain(name)) && len(name) > len(found) {
			found = name
		}
	}
	return found
}

// HasControllers reports whether any image is registered.
func (run *Runner) HasControllers() bool { return len(run.images) > 0 }

// HasStarted reports whether a real controller has started in a pod.
func (run *Runner) HasStarted() bool { return len(run.starts) > 0 }

// New makes the containers of registered images run their controllers. programs are those of the control plane, which SpawnProgram starts.
func New(cluster *Cluster, programs []*Program) *Runner {
	run := &Runner{cluster: cluster, programs: programs}
	if run.images = run.controllerImages(); len(run.images) == 0 {
		return run
	}
	cluster.Catalogue.SetMains(func(image string) func(*host.Process, *runtime.Server) runtime.Program {
		name := run.ControllerOf(image)
		if name == "" {
			return nil
		}
		return func(p *host.Process, s *runtime.Server) runtime.Program {
			container, _ := s.Container()
			start := ControllerStart{Controller: name, Pod: s.Pod(), Container: container}
			return &realController{ControllerStart: start, runner: run, cluster: cluster, process: p, server: s}
		}
	})
	return run
}

// realController is the runtime.Main of a real controller's container.
type realController struct {
	ControllerStart
	runner  *Runner
	cluster *Cluster
	process *host.Process
	server  *runtime.Server
	gate    *gate.Program // nil until the controller runs
	leads   bool          // it has written a Lease
	sockets *podsockets.Program
	surroundings
	processState
}

// Begin implements runtime.Main. A task waits for the end of the process, which ends the guest.
func (k *realController) Begin() {
	c := k.cluster
	k.process.Go("controller", func(t *sim.Task) {
		k.awaitPredecessor(t)
		pod, container := k.spec()
		if container == nil { // The pod was deleted by force, and the kubelet is about to stop its containers.
			return
		}
		output := programOutput{start: k, recent: k.runner.processes.printed.of(k.Pod, k.Container)}
		g, err := k.runner.startGuest(k.start(pod), foreign.ProgramFile(k.Controller), k.mounts(), output, k.watchSpace)
		if err != nil {
			c.Simulation.Stop(err)
			return
		}
		defer g.Close()
		k.Began, k.Running = c.Simulation.Now(), true
		defer func() { k.Ended, k.Running, k.gate = c.Simulation.Now(), false, nil }()
		k.runner.starts = append(k.runner.starts, k)
		via := k.connect()
		defer via.Close()
		k.gate = gate.Start(k.process, gate.Config{
			Guest: g, Front: via.Front, Proxy: via, Authenticate: k.authenticator(), Exited: k.exited, Failed: c.Simulation.Stop,
			Observer: k.observe(), Network: outgoing{k, via.Front}, Jobs: newJobs(k.runner, k.Controller), Punctual: true,
			NeedsLastTurn: func() bool { return k.activity.IsController() }, Worked: func(w turns.Work) { k.activity.addWork(c, w) },
			Throttle: k.server.Throttle,
		})
		k.followProcess()
		k.gate.Attach(turns.ToDisk, k.disks.receive)
		defer func() { k.last = k.gate.State() }()
		k.followNetwork()
		k.useSockets()
		t.Wait(-1, &sim.Signal{})
	})
}

// spec returns the container and its pod, or nil if the pod is gone.
func (k *realController) spec() (*corev1.Pod, *corev1.Container) {
	o, _ := k.cluster.Store.Get(api.Pods, k.Pod)
	pod, _ := o.(*corev1.Pod)
	if pod == nil || pod.UID != k.server.PodUID() {
		return nil, nil
	}
	all := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	if i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == k.Container }); i >= 0 {
		return pod, &all[i]
	}
	return nil, nil
}

func (k *realController) start(pod *corev1.Pod) *turns.Start {
	c := k.cluster
	s := &turns.Start{
		Controller: k.Controller, Time: k.process.Wall().Time(), Namespace: pod.Namespace,
		Seed: sim.HashString(fmt.Sprint(c.Simulation.Seed(), k.Pod, k.Container, len(k.runner.starts))),
	}
	k.describe(s, pod)
	return s
}

func (run *Runner) startGuest(s *turns.Start, file string, mounts *volumes.Session, log io.Writer, watch watcher) (turns.Guest, error) {
	return run.recordedGuest(s, watch, func(second bool) (turns.Guest, error) {
		if second {
			return child.Start(s, child.Options{Executable: file, Mounts: mounts.Second()})
		}
		return child.Start(s, child.Options{Executable: file, Mounts: mounts, Log: log, CPU: &run.activity.cpu})
	})
}

func (k *realController) exited(e *turns.Exit) {
	k.exitCode = e.Code
	if e.Code == 0 || !k.failpoints.explains(e.Failure, k.cluster.Simulation.Now()) {
		k.Exit = e
	}
	k.server.End(e.Code)
}

// Terminate implements runtime.Main.
func (k *realController) Terminate() {
	if k.gate == nil {
		k.server.End(runtime.ExitTerm)
		return
	}
	k.Terminated = true
	k.gate.Terminate()
}
