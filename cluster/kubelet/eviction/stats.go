package eviction

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
)

// Stats is what the running containers and the volumes of a pod use.
type Stats struct {
	Containers []ContainerStats
	Volumes    []VolumeStats // local ephemeral volumes on the node's disk
}

// ContainerStats is what a container uses.
type ContainerStats struct {
	Name                  string
	MemoryBytes           int64 // the working set
	RootfsBytes, LogBytes int64
	Inodes, Processes     int64
}

// VolumeStats is what a volume uses.
type VolumeStats struct {
	Name          string
	Bytes, Inodes int64
}

// used returns how much the pod uses of a resource.
func (s *Stats) used(r corev1.ResourceName) int64 {
	var sum int64
	for i := range s.Containers {
		c := &s.Containers[i]
		switch r {
		case corev1.ResourceMemory:
			sum += c.MemoryBytes
		case corev1.ResourceEphemeralStorage:
			sum += c.RootfsBytes + c.LogBytes
		case resourceInodes:
			sum += c.Inodes
		case resourcePIDs:
			sum += c.Processes
		}
	}
	for _, v := range s.Volumes {
		switch r {
		case corev1.ResourceEphemeralStorage:
			sum += v.Bytes
		case resourceInodes:
			sum += v.Inodes
		}
	}
	return sum
}

// requested returns how much of a resource the pod requests: for the pod as a whole if given there, or else for its
// containers. Overhead counts only if there is a request. Before v1.38, the containers count for no resource if the pod names any.
func requested(pod *corev1.Pod, r corev1.ResourceName, minor int) int64 {
	all := resource.PodRequests(pod, resource.PodResourcesOptions{
		SkipContainerLevelResources: minor < 38 && resource.IsPodLevelResourcesSet(pod), ExcludeOverhead: true,
	})
	q := all[r]
	if overhead, has := pod.Spec.Overhead[r]; has && !q.IsZero() {
		q.Add(overhead)
	}
	return q.Value()
}
