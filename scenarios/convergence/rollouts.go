package convergence

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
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

// isHistory reports whether an object is an earlier ReplicaSet of a Rollout. The current one speaks for the Rollout, since it has the labels
// that the controller adds.
func (s *selectors) isHistory(o api.Object) bool {
	rs, ok := o.(*appsv1.ReplicaSet)
	if !ok {
		return false
	}
	top := topOf(s.store, rs)
	return api.IsRollout(api.ResourceOf(top)) && !rollouts.IsCurrent(top, rs)
}
