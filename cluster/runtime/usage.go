package runtime

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/sim"
)

// Usage is what a container uses at a moment.
type Usage struct {
	CPUMilli    int64 // thousandths of a core
	MemoryBytes int64 // the working set, with what the container has written to volumes in memory
	// WritableLayerBytes and LogBytes stay on the node's disk until the container is removed.
	WritableLayerBytes int64
	LogBytes           int64
	Files              int64 // in the writable layer
	Processes          int64
}

// ContainerUsage is the usage of one container of a pod.
type ContainerUsage struct {
	ID, Name, Image string
	Running         bool
	Usage
	// Volumes is what the container has written to emptyDir volumes on the disk.
	Volumes []VolumeUsage
}

// VolumeUsage is what a container has written to a volume.
type VolumeUsage struct {
	Name  string
	Bytes int64
}

// Written is a course of the bytes that a container writes to an emptyDir volume.
type Written struct {
	Volume string
	Bytes  Course
	// Memory means that the volume's medium is Memory. The kernel charges the bytes to the container while it runs, and to the pod
	// afterwards.
	Memory bool
}

// What a container uses if its image does not say so: as much as an idle web server. The memory is less than the lowest
// possible limit, so that no container runs out of memory because of an assumption.
var (
	defaultCPU       = Constant(1)       // 1m
	defaultMemory    = Constant(4 << 20) // 4 MiB
	defaultProcesses = Constant(1)
	defaultDisk      = Constant(0)
)

// Usage returns what the containers of a pod use now, oldest first. It is computed at each call: usage causes no events of
// its own. Callers that base a decision on it must call Catalogue.DependOn.
func (r *Runtime) Usage(uid types.UID) []ContainerUsage { return r.UsageAt(uid, r.shims.Monotonic()) }

// UsageAt is Usage at a later time, if no container starts or ends until then.
func (r *Runtime) UsageAt(uid types.UID, at sim.Monotonic) []ContainerUsage {
	p := r.pods[uid]
	if p == nil {
		return nil
	}
	all := make([]ContainerUsage, len(p.containers))
	for i, c := range p.containers {
		all[i] = ContainerUsage{ID: c.ID, Name: c.Name, Image: c.Image, Running: c.State == Running, Usage: c.usageAt(at)}
		for _, w := range c.written {
			if !w.Memory {
				all[i].Volumes = append(all[i].Volumes, VolumeUsage{w.Volume, w.Bytes.At(c.ageAt(at))})
			}
		}
	}
	return all
}

// RemoveVolumes deletes what the pod's containers have written to emptyDir volumes.
func (r *Runtime) RemoveVolumes(uid types.UID) {
	if p := r.pods[uid]; p != nil {
		p.volumes = nil
		for _, c := range p.containers {
			if len(c.written) > 0 || c.memoryFileBytes > 0 {
				c.written, c.memoryFileBytes = nil, 0
				c.count(c.loadAt(r.shims.Monotonic()))
			}
		}
	}
}

// usageAt returns what the container uses now, or at a later time if it runs until then.
func (n *container) usageAt(at sim.Monotonic) Usage {
	if n.started == 0 { // It was created, or failed to start.
		return Usage{}
	}
	running, age := n.State == Running, n.ageAt(at)
	u := Usage{
		WritableLayerBytes: orCourse(n.image.WritableLayer, defaultDisk).At(age) + n.layerBytes,
		LogBytes:           orCourse(n.image.Logs, defaultDisk).At(age),
		Files:              orCourse(n.image.Files, defaultDisk).At(age),
	}
	if running {
		_, shared := n.runtime.config.Demand.Use(n.uid, n.Name, 0)
		if u.CPUMilli = orCourse(n.image.CPU, defaultCPU).Step(age) + shared + n.work.uses(); n.cpuLimit() > 0 {
			u.CPUMilli = min(u.CPUMilli, n.cpuLimit())
		}
		u.MemoryBytes = orCourse(n.image.Memory, defaultMemory).At(age) + n.inMemory(age)
		if n.server != nil {
			u.MemoryBytes += n.server.planned
		}
		u.Processes = orCourse(n.image.Processes, defaultProcesses).At(age)
	}
	return u
}

// inMemory returns what the container has written to volumes in memory at an age.
func (n *container) inMemory(age time.Duration) (bytes int64) {
	for _, w := range n.written {
		if w.Memory {
			bytes += w.Bytes.At(age)
		}
	}
	return bytes + n.memoryFileBytes
}

// cpuLimit returns the limit in thousandths of a core; 0 means none.
func (n *container) cpuLimit() int64 {
	if n.Resources == nil {
		return 0
	}
	if n.limited != n.Resources {
		n.limited, n.limitMilli = n.Resources, n.Resources.Limits.Cpu().MilliValue()
	}
	return n.limitMilli
}

// ageAt returns how long the container will have been running, or ran until it exited.
func (n *container) ageAt(at sim.Monotonic) time.Duration {
	if n.State == Running {
		return at.Sub(n.started)
	}
	return n.ended.Sub(n.started)
}

func orCourse(c, otherwise Course) Course {
	if len(c) == 0 {
		return otherwise
	}
	return c
}

// ResourceProcesses is the kubelet's name for process IDs, of which a node has a limited number.
const ResourceProcesses corev1.ResourceName = "pids"

// DependOn records that a decision depended on how much of a resource the containers of an image use: cpu, memory,
// ephemeral-storage or pids. If the scenario doesn't say how much that is, the report names the image.
func (c *Catalogue) DependOn(image string, resource corev1.ResourceName) {
	if u := c.used[image]; u != nil && u.measured && (resource == corev1.ResourceCPU || resource == corev1.ResourceMemory) {
		return
	}
	if i, _ := c.Lookup(image); !i.states(resource) && (resource != corev1.ResourceCPU || !c.use(image).requestsUseCPU) {
		c.use(image).AssumedUsage = true
	}
}

// states reports whether the scenario says how much of a resource the containers use.
func (i *Image) states(resource corev1.ResourceName) bool {
	switch resource {
	case corev1.ResourceCPU:
		return len(i.CPU) > 0 || i.Work.Run > 0
	case corev1.ResourceMemory:
		return len(i.Memory) > 0
	case corev1.ResourceEphemeralStorage:
		return len(i.WritableLayer) > 0 || len(i.Logs) > 0
	case ResourceProcesses:
		return len(i.Processes) > 0
	}
	panic("runtime: containers have no usage of " + string(resource))
}
