package client

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// BackOffObserver is told that an informer of a process begins to wait before it watches again. It must only observe.
type BackOffObserver func(p *host.Process, r *api.Resource, wait time.Duration)

// ObserveBackOffs adds an observer for all informers of a simulation.
func ObserveBackOffs(s *sim.Simulation, observe BackOffObserver) {
	all := backOffObserversOf(s.World())
	*all = append(*all, observe)
}

func backOffObserversOf(p *sim.Process) *[]BackOffObserver {
	return p.Attach("cluster/client.backOffObservers", func() any { return new([]BackOffObserver) }).(*[]BackOffObserver)
}
