package runtime

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim"
)

// Ending says what has ended a container.
type Ending uint8

// Values of Ending.
const (
	EndedOnRequest       Ending = iota // The kubelet stopped it, and not because of a probe.
	EndedByItself                      // It exited as its image or its command says, or could not start.
	EndedByProgram                     // Its Main has returned.
	EndedByMemoryLimit                 // It exceeded its own limit.
	EndedByNodeMemory                  // The node had no memory left.
	EndedByLivenessProbe               // The kubelet stopped it.
	EndedByStartupProbe                // The kubelet stopped it.
	EndedByFault                       // An injected fault killed it, or led to one of the other endings.
)

// Attempt is one start of a pod's container.
type Attempt struct {
	// Pod is the UID by which the kubelet knows the pod. For a static pod, that is not the UID of its mirror.
	Pod       types.UID
	Container string
	Restarts  int32
	// ToCompletion: see Container.ToCompletion.
	ToCompletion bool
}

// Exit is the end of an attempt.
type Exit struct {
	Attempt
	Ending Ending
	Code   int32
	Ran    time.Duration
}

// ContainerObserver is told what happens to containers. It must not change the simulation.
type ContainerObserver interface {
	ContainerStarted(Attempt)
	ContainerExited(Exit)
}

// ObserveContainers adds an observer to all runtimes of a simulation, including later ones.
func ObserveContainers(s *sim.Simulation, o ContainerObserver) {
	all := observersOf(s.World())
	*all = append(*all, o)
}

func observersOf(p *sim.Process) *[]ContainerObserver {
	return p.Attach("cluster/runtime.observers", func() any { return new([]ContainerObserver) }).(*[]ContainerObserver)
}

func (n *container) attempt() Attempt { return Attempt{n.uid, n.Name, n.RestartCount, n.toCompletion} }

func (n *container) announceStart() {
	for _, o := range *observersOf(n.runtime.shims.Process) {
		o.ContainerStarted(n.attempt())
	}
}

func (n *container) announceExit() {
	e := Exit{Attempt: n.attempt(), Ending: n.endedBy, Code: n.ExitCode}
	if n.started != 0 {
		e.Ran = max(n.ended.Sub(n.started), 0)
	}
	if n.endedBy != EndedOnRequest && n.sabotaged {
		e.Ending = EndedByFault
	}
	for _, o := range *observersOf(n.runtime.shims.Process) {
		o.ContainerExited(e)
	}
}

// endsBy sets what is about to end the container.
func (n *container) endsBy(e Ending) {
	injected := false
	n.lacksMemory = e == EndedByMemoryLimit || e == EndedByNodeMemory
	switch r := n.runtime; e {
	case EndedByMemoryLimit:
		injected = n.stress.MemoryBytes > 0 && n.counted.MemoryBytes-n.stress.MemoryBytes <= memoryLimit(n.Resources)
	case EndedByNodeMemory:
		injected = r.MostOwnLoad().MemoryBytes <= r.memory.limit
	}
	if n.endedBy = e; injected {
		n.endedBy = EndedByFault
	}
}

// isSabotaged reports whether a fault has changed how a new container starts or ends.
func (r *Runtime) isSabotaged(spec *Container, image *Image) bool {
	if spec.Image == PauseImage || spec.Image == PauseWithCommand {
		return true
	}
	if len(r.faults) == 0 {
		return false
	}
	own := r.config.Catalogue.Behaviour(spec.Image, spec.Workload, spec.Command)
	return image.RunFor != own.RunFor || image.StartError != own.StartError || image.ReadyIn != own.ReadyIn
}

// MostOwnLoad is MostLoad without what faults take. A fault is to blame only for a shortage that this load does not cause.
func (r *Runtime) MostOwnLoad() Load {
	own := r.MostLoad()
	own.DiskBytes -= r.foreignBytes
	for _, p := range r.sortedPods() {
		for _, n := range p.containers {
			if n.State == Running {
				own.MemoryBytes -= n.stress.MemoryBytes
			}
		}
	}
	return own
}

// FailedProbe records that the kubelet will stop the container because of a liveness or startup probe. hindered says that a fault of the
// network affects the probe. A fault is to blame unless the container's own program did not answer.
func (h Handle) FailedProbe(probe Probe, hindered bool) {
	n := h.container
	if n == nil {
		return
	}
	n.byProbe = true
	mayBeOverloaded := n.application() != nil && !hindered && n.stress.CPUMilli == 0 && len(n.server.ioFaults) == 0 &&
		!slices.ContainsFunc(n.runtime.faults, func(f *Fault) bool { return f.Probes })
	switch wait, will := h.PassesIn(probe); {
	case will && wait == 0 && !mayBeOverloaded, will && n.startWasHindered():
		n.endsBy(EndedByFault)
	case probe == Startup:
		n.endsBy(EndedByStartupProbe)
	default:
		n.endsBy(EndedByLivenessProbe)
	}
}
