package convergence

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// isSimulatedRollout reports whether the simulated controller of Argo Rollouts handles a resource.
func (t *Tracker) isSimulatedRollout(r *api.Resource) bool {
	return api.IsRollout(r) && cluster.RolloutController(t.cluster) != nil
}

// rolloutsAhead looks at the pauses and delays of Rollouts.
func (t *Tracker) rolloutsAhead(a *judges.Agenda) {
	if c := cluster.RolloutController(t.cluster); c != nil {
		c.Outlook(func(key string, wait time.Duration) {
			a.Add(a.Now.Add(wait+reaction), "a pause of rollout %s ends", key)
		})
	}
}
