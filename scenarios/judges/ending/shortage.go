package ending

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/eviction"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// This file foresees where the described growth of a container leads.

// shortage is a limit that a container passes by growing. in is 0 if there is none.
type shortage struct {
	reason reports.Reason
	what   string
	in     time.Duration
}

// firstShortage returns the first limit of its node or of its pod's storage that is passed, if the container grows until then.
func (r *Rule) firstShortage(pod *corev1.Pod, container string) (first shortage) {
	o, exists := r.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	if !exists {
		return first
	}
	node, allocatable := r.cluster.Kubelet(pod.Spec.NodeName).Runtime, o.(*corev1.Node).Status.Allocatable
	now, most := node.Daemon().Monotonic(), node.MostLoad()
	own := func(at sim.Monotonic) (memory, disk int64) {
		return totals(r.usageAt(pod, now, at, container))
	}
	foresee := func(reason reports.Reason, what string, onDisk bool, tooHigh func(sim.Monotonic) bool) {
		at, happens := node.Foresee(now, time.Second, tooHigh)
		if !happens || first.in > 0 && first.in <= at.Sub(now) {
			return
		}
		memoryNow, diskNow := own(now)
		if memory, disk := own(at); onDisk && disk > diskNow || !onDisk && memory > memoryNow {
			first = shortage{reason, what, at.Sub(now)}
		}
	}
	all := func(at sim.Monotonic) (memory, disk int64) {
		for _, p := range r.health.ReplicasOn(pod.Spec.NodeName) {
			m, d := totals(r.usageAt(p.Pod, now, at, ""))
			memory, disk = memory+m, disk+d
		}
		return memory, disk
	}
	if limit := allocatable.Memory().Value(); most.MemoryBytes > limit {
		foresee("NodeMemory", "exhausts the memory of its node", false, func(at sim.Monotonic) bool {
			memory, _ := all(at)
			return memory > limit
		})
	}
	if limit := allocatable.StorageEphemeral().Value(); limit > 0 && most.DiskBytes > limit {
		_, running := all(now)
		others := node.LoadAt(now).DiskBytes - running // Images, and containers that have ended.
		foresee("NodeDisk", "exhausts the disk of its node", true, func(at sim.Monotonic) bool {
			_, disk := all(at)
			return others+disk > limit
		})
	}
	if eviction.HasLimits(pod) {
		foresee("StorageLimit", "exceeds a limit of its pod's local storage", true, func(at sim.Monotonic) bool {
			return eviction.OverLimit(pod, r.usageAt(pod, now, at, ""), api.TableOf(r.simulation).Minor()) != ""
		})
	}
	return first
}

// usageAt returns what the containers of a pod that still run at a later time use then. If only is set, it names the one that counts.
func (r *Rule) usageAt(pod *corev1.Pod, now, at sim.Monotonic, only string) *eviction.Stats {
	node, s := r.cluster.Kubelet(pod.Spec.NodeName), &eviction.Stats{}
	outlook := outlookOf(node, pod)
	for _, c := range node.Runtime.UsageAt(health.KubeletUID(pod), at) {
		if !c.Running || only != "" && c.Name != only || endsBefore(outlook, c.Name, at.Sub(now)) {
			continue
		}
		s.Containers = append(s.Containers, eviction.ContainerStats{
			Name: c.Name, MemoryBytes: c.MemoryBytes, RootfsBytes: c.WritableLayerBytes, LogBytes: c.LogBytes,
		})
		for _, v := range c.Volumes {
			s.Volumes = append(s.Volumes, eviction.VolumeStats{Name: v.Name, Bytes: v.Bytes})
		}
	}
	return s
}

func totals(s *eviction.Stats) (memory, disk int64) {
	for _, c := range s.Containers {
		memory, disk = memory+c.MemoryBytes, disk+c.RootfsBytes+c.LogBytes
	}
	for _, v := range s.Volumes {
		disk += v.Bytes
	}
	return memory, disk
}

// levelsOff reports whether the described usage of a container is known to settle without consequences. What CPU time, inodes and
// processes lead to is not foreseen, nor what an autoscaler does.
func (r *Rule) levelsOff(pod *corev1.Pod, container string) bool {
	all := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == container })
	if i < 0 || len(r.cluster.Store().List(api.HorizontalPodAutoscalers, pod.Namespace, nil)) > 0 {
		return false
	}
	image := r.cluster.Container(pod, &all[i])
	return max(image.CPU.Settles(), image.Files.Settles(), image.Processes.Settles()) == 0 && r.firstShortage(pod, container).in == 0
}
