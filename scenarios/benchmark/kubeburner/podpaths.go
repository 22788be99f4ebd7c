package kubeburner

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

// podPaths has the critical paths from the moment at which a measurement first saw a pod until it saw each of its conditions.
type podPaths struct {
	simulation *sim.Simulation
	seen       sim.Time
	reached    []reachedCondition
}

type reachedCondition struct {
	name     string
	interval sim.Interval
}

func newPodPaths(s *sim.Simulation) podPaths { return podPaths{simulation: s, seen: s.Now()} }

func (p *podPaths) reach(condition corev1.PodConditionType) {
	name := string(condition)
	if !slices.ContainsFunc(p.reached, func(c reachedCondition) bool { return c.name == name }) {
		p.reached = append(p.reached, reachedCondition{name, p.simulation.Path().Last(p.simulation.Now().Sub(p.seen))})
	}
}

// addTo adds an example to each of the latencies that the measurement got last.
func (p *podPaths) addTo(m *measurement) {
	if m.examples == nil {
		m.examples = map[string][]metrics.Example{}
	}
	for _, c := range p.reached {
		if latencies := m.latencies[c.name]; len(latencies) > 0 {
			value := time.Duration(latencies[len(latencies)-1]) * m.kind.unit
			m.examples[c.name] = append(m.examples[c.name], metrics.Example{Value: value, Interval: c.interval})
		}
	}
}
