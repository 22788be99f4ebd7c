package containers

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/hosting/podsockets"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// ProgramStart is what one start of a built program in a pod has done. Do not change its lists.
type ProgramStart struct {
	ControllerStart
	// Object is the pod as it was at the start.
	Object *corev1.Pod
	Node   string
	// ExitCode is 0 while it runs, and 137 after a kill or a loss of power.
	ExitCode int32
	// Listens says that it has had a TCP port that other pods can reach. IsClient says that its container is meant to finish.
	Listens, IsClient bool
	// IsController is that of its image's ControllerActivity.
	IsController bool
	// Mounts are the paths of its writable volumes.
	Mounts []string
	// Syncs has the first 4,096 syncs and renames of each path, and at most 32,768 in all. SyncCount counts the others too.
	Syncs      []ProgramSync
	SyncCount  int
	Sent       []podsockets.Traffic
	Failpoints []ProgramFailpoint
}

// ProgramStarts lists the starts of built programs in pods, in their order.
func (run *Runner) ProgramStarts() (all []ProgramStart) {
	for _, k := range run.starts {
		s := ProgramStart{
			ControllerStart: k.ControllerStart, Object: k.pod, Node: k.pod.Spec.NodeName, ExitCode: k.exitCode,
			Listens: k.sockets.Listened, IsClient: k.isClient(), IsController: k.activity.IsController(),
			Syncs: k.disks.history.kept, SyncCount: k.disks.history.count, Sent: k.sockets.Sent, Failpoints: k.failpoints.sites,
		}
		if !k.Running && k.Exit == nil && k.exitCode == 0 {
			s.ExitCode = runtime.ExitKilled
		}
		for _, m := range k.disks.mounts {
			s.Mounts = append(s.Mounts, m.path)
		}
		all = append(all, s)
	}
	return all
}

// ProgramSelection names containers with built programs, also their later starts.
type ProgramSelection struct {
	// Pods are namespace/name. Without Containers, all of theirs are meant.
	Pods, Containers []string
}

func (s ProgramSelection) has(k *realController) bool {
	return slices.Contains(s.Pods, k.Pod) && (len(s.Containers) == 0 || slices.Contains(s.Containers, k.Container))
}

// RunningProgram is a start of a built program that a fault can hit.
type RunningProgram struct{ start *realController }

// RunningPrograms returns the selected programs that run now.
func (run *Runner) RunningPrograms(s ProgramSelection) (all []RunningProgram) {
	for _, k := range run.starts {
		if k.Running && !k.gate.HasEnded() && s.has(k) {
			all = append(all, RunningProgram{k})
		}
	}
	return all
}

// String names the container and its pod.
func (p RunningProgram) String() string {
	return "container " + p.start.Container + " of pod " + p.start.Pod
}

// Kill ends the container with SIGKILL.
func (p RunningProgram) Kill() {
	k := p.start
	k.cluster.KubeletOf(k.pod.Spec.NodeName).Runtime.Kill(k.pod.UID, k.Container, runtime.ReasonError)
}

// Pause stops the process until each pause has been resumed. A later start of the container is not paused.
func (p RunningProgram) Pause() (resume func()) {
	k := p.start
	k.pauses++
	k.process.Pause()
	return func() {
		k.pauses--
		if k.pauses == 0 && k.Running {
			k.process.Resume()
		}
	}
}
