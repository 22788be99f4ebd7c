package metricsserver

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// freshContainer is the age from which one sample of a container is enough (pkg/storage, freshContainerMinMetricsResolution).
const freshContainer = 10 * time.Second

// storage holds the last two samples of each container. Usually, nobody asks for them.
type storage struct {
	nodes   map[string]*answer     // by name
	shown   []*answer              // in the order of the scrape
	scraped []*answer              // will be shown when all nodes have answered
	pods    map[string][]container // what is shown by namespace/name, or nil if nobody has needed it since the last scrape
}

// answer has the containers of a node. Those of a pod follow each other.
type answer struct {
	node        string
	shown, next []container
}

// container is the last sample of a container, and the time and CPU time of the one before; complete means that there are two.
type container struct {
	last     runtime.Stats
	previous reading
	complete bool
}

type reading struct {
	at      sim.Wall
	cpuTime time.Duration
}

func newStorage() storage { return storage{nodes: map[string]*answer{}} }

// take stores what a node has answered until it is shown.
func (s *storage) take(node string, samples []runtime.Stats) {
	n := s.nodes[node]
	if n == nil {
		n = &answer{node: node}
		s.nodes[node] = n
	}
	n.next = n.next[:0]
	likely := 0
	for i := range samples {
		n.next = append(n.next, follow(n.find(&likely, &samples[i]), &samples[i]))
	}
	s.scraped = append(s.scraped, n)
}

// show replaces everything by the result of a scrape. Pods that are not in it have no metrics any more.
func (s *storage) show() {
	s.shown, s.scraped = s.scraped, s.shown[:0]
	for _, n := range s.shown {
		n.shown, n.next = n.next, n.shown
	}
	if len(s.nodes) > len(s.shown) { // Some have not answered.
		clear(s.nodes)
		for _, n := range s.shown {
			s.nodes[n.node] = n
		}
	}
	s.pods = nil
}

// pod returns what is shown of a pod's containers. They are usually on its node, but may be those of an earlier pod with the same name.
func (s *storage) pod(node, key string) []container {
	if n := s.nodes[node]; n != nil {
		if from := slices.IndexFunc(n.shown, func(c container) bool { return c.last.Pod == key }); from >= 0 {
			to := from
			for to < len(n.shown) && n.shown[to].last.Pod == key {
				to++
			}
			return n.shown[from:to:to]
		}
	}
	if s.pods == nil {
		s.pods = map[string][]container{}
		for _, n := range s.shown {
			for from, i := 0, 1; i <= len(n.shown); i++ {
				if i == len(n.shown) || n.shown[i].last.Pod != n.shown[from].last.Pod {
					s.pods[n.shown[from].last.Pod], from = n.shown[from:i:i], i
				}
			}
		}
	}
	return s.pods[key]
}

// follow decides with which sample a new one is compared.
func follow(before *container, sample *runtime.Stats) container {
	next := container{last: *sample}
	age := time.Duration(sample.SampledAt - sample.StartedAt)
	switch {
	case age >= freshContainer && age < resolution: // It began with no CPU time.
		next.previous, next.complete = reading{at: sample.StartedAt}, true
	case before == nil || sample.StartedAt >= before.last.SampledAt: // It is new, or has restarted.
	case sample.SampledAt > before.last.SampledAt:
		next.previous, next.complete = reading{before.last.SampledAt, before.last.CPUTime}, true
	default: // There is no newer sample yet.
		next.previous, next.complete = before.previous, before.complete
	}
	return next
}

// find returns what is shown of a sample's container, or nil. It begins where the container is likely to be.
func (n *answer) find(likely *int, sample *runtime.Stats) *container {
	for i := range n.shown {
		at := (*likely + i) % len(n.shown)
		if c := &n.shown[at]; c.last.Name == sample.Name && c.last.Pod == sample.Pod {
			*likely = at + 1
			return c
		}
	}
	return nil
}

// usage is what a container or node used, on average over a window that ended at a time.
type usage struct {
	cpuNanos    int64 // billionths of a core
	memoryBytes int64
	at          sim.Wall
	window      time.Duration
}

func (c *container) usage() usage {
	window := time.Duration(c.last.SampledAt - c.previous.at)
	spent := c.last.CPUTime - c.previous.cpuTime
	return usage{
		// Billionths of a core: nanoseconds in a second. The window is rounded to microseconds, so that nothing overflows.
		cpuNanos:    int64(spent) * 1000 / max(int64(window/time.Microsecond), 1) * 1000,
		memoryBytes: c.last.MemoryBytes, at: c.last.SampledAt, window: window,
	}
}

// usages returns what the containers of a pod used; nil unless all have metrics.
func (s *storage) usages(node, key string) []usage {
	containers := s.pod(node, key)
	all := make([]usage, len(containers))
	for i := range containers {
		if !containers[i].complete {
			return nil
		}
		all[i] = containers[i].usage()
	}
	return all
}
