package requests

import (
	"slices"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// peakFactor is how many times as far above the mean as the peak of a sample a later peak is assumed to reach. The length of a queue has
// a geometric tail, so its peak grows with the logarithm of the number of requests: three times as far covers the cube of that number.
const peakFactor = 3

// requestMemory is the memory of the requests that a server has not answered yet, in bytes.
type requestMemory struct {
	// open is that of the simulated requests, and peak its maximum since the aggregator's sample began.
	open, peak int64
	// While requests are skipped, mean is the average of the sample, and reserve is what a peak may need in addition. Otherwise both are 0.
	mean, reserve int64
}

// allocated does not add the two amounts, because the mean already includes the requests that are simulated.
func (m *requestMemory) allocated() int64 { return max(m.open, m.mean) }

// add counts a request that begins or ends, and returns by how much the allocation changes.
func (m *requestMemory) add(bytes int64) (change int64) {
	before := m.allocated()
	m.open += bytes
	m.peak = max(m.peak, m.open)
	return m.allocated() - before
}

// assumeMemory sets the estimates for skipped requests.
func (s *server) assumeMemory(mean, reserve int64) {
	before := s.memory.allocated()
	s.memory.mean, s.memory.reserve = mean, reserve
	if change := s.memory.allocated() - before; change != 0 && s.host.Machine.Up() {
		s.container.Allocate(change)
	}
}

// sampledMemory returns the estimates from a sample. By Little's law, the mean number of open requests is the sum of their times
// divided by the time of the sample.
func (s *server) sampledMemory(took time.Duration) (mean, reserve int64) {
	mean = int64(float64(s.MemoryBytes) * ((s.sample.BusyNanos + s.sample.ForWorkerNanos) / float64(took)))
	return mean, peakFactor * max(s.memory.peak-mean, 0)
}

// peaksMatter reports whether a peak of open requests could bring a container or a node near the end of its memory, or be seen by an
// autoscaler. Only simulated requests have peaks.
func (a *aggregator) peaksMatter(took time.Duration) bool {
	byNode := map[string]int64{}
	return slices.ContainsFunc(a.traffic.servers, func(s *server) bool {
		if s.MemoryBytes == 0 || s.exited {
			return false
		}
		mean, reserve := s.sampledMemory(took)
		further := mean + reserve - s.memory.open
		byNode[s.host.Machine.Name()] += further
		return s.container.NearMemoryLimit(further) || s.nearNodeMemory(byNode[s.host.Machine.Name()]) || s.isScaledByMemory()
	})
}

// nearNodeMemory reports whether, with further bytes, the containers of the server's node could use more than nine tenths of its
// allocatable memory, or of the amount at which its kubelet evicts pods.
func (s *server) nearNodeMemory(further int64) bool {
	c, name := s.traffic.cluster, s.host.Machine.Name()
	node, exists := c.Store().Get(api.Nodes, name)
	if !exists || c.Kubelet(name) == nil {
		return false
	}
	most := min(node.(*corev1.Node).Status.Allocatable.Memory().Value(), c.Kubelet(name).MemoryBeforeEviction())
	return c.Kubelet(name).Runtime.MostLoad().MemoryBytes+further > most/10*9
}

// isScaledByMemory reports whether an autoscaler in the server's namespace reads the memory of pods.
func (s *server) isScaledByMemory() bool {
	all := s.traffic.cluster.Store().List(api.HorizontalPodAutoscalers, s.pod.Namespace, nil)
	return slices.ContainsFunc(all, func(o api.Object) bool {
		return slices.ContainsFunc(o.(*autoscalingv2.HorizontalPodAutoscaler).Spec.Metrics, func(m autoscalingv2.MetricSpec) bool {
			return m.Resource != nil && m.Resource.Name == corev1.ResourceMemory ||
				m.ContainerResource != nil && m.ContainerResource.Name == corev1.ResourceMemory
		})
	})
}

func (a *aggregator) holdMemory(took time.Duration) {
	for _, s := range a.traffic.servers {
		s.assumeMemory(s.sampledMemory(took))
	}
}

func (a *aggregator) releaseMemory() {
	for _, s := range a.traffic.servers {
		s.assumeMemory(0, 0)
	}
}
