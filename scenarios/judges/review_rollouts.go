package judges

import (
	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// isHistory reports whether an object is an earlier ReplicaSet of a Rollout. The current one speaks for the Rollout, since it has the labels
// that the controller adds.
func (s *selectors) isHistory(o api.Object) bool {
	rs, ok := o.(*appsv1.ReplicaSet)
	if !ok {
		return false
	}
	top := health.TopOf(s.store, rs)
	return api.IsRollout(api.ResourceOf(top)) && !rollouts.IsCurrent(top, rs)
}
