package requests

import (
	"slices"
	"time"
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

// mayExhaustMemory reports whether a peak of open requests could bring a container near its limit. Only simulated requests have peaks.
func (a *aggregator) mayExhaustMemory(took time.Duration) bool {
	return slices.ContainsFunc(a.traffic.servers, func(s *server) bool {
		mean, reserve := s.sampledMemory(took)
		return s.MemoryBytes > 0 && s.container.NearMemoryLimit(mean+reserve-s.memory.open)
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
