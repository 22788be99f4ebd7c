package autoscaler

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// drainRetry is how often kubectl's drain, which aws-node-termination-handler uses, retries a refused eviction.
const drainRetry = 5 * time.Second

// HandleTerminations cordons and drains spot nodes that are given notice, in pools that have a termination handler.
func (s *State) HandleTerminations() {
	s.Loop("termination handler", func(t *sim.Task) {
		i := s.Fleet.Notices.Take(t)
		if !i.Group.Pool.TerminationHandler {
			return
		}
		s.Process.Go("drain "+i.Name, func(t *sim.Task) {
			s.UpdateNode(t, i.Name, func(n *corev1.Node) { n.Spec.Unschedulable = true })
			for ; s.Fleet.Instance(i.Name) != nil; t.Sleep(drainRetry) {
				for _, p := range s.PodsOn(i.Name) {
					if !p.Daemon {
						s.Evict(t, p, nil)
					}
				}
			}
		})
	})
}
