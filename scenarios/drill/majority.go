package drill

import (
	"slices"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// members is the size of the group whose majority counts. It includes replicas that were not ready.
func (w *Workload) members() int { return max(w.Replicas, w.Wanted) }

// hasMembers reports whether a workload's pods have identities, as the members of a quorum do.
func (w *Workload) hasMembers() bool {
	return w.ofOperator || api.ResourceOf(w.object) == api.StatefulSets
}

func (w *Workload) majority() int { return clients.Majority(w.members()) }

// budgetDemandsMajority reports whether a StatefulSet or the pods of an operator have a budget that keeps more than half of them healthy.
func (w *Workload) budgetDemandsMajority(store *cluster.Store) bool {
	if !w.hasMembers() {
		return false
	}
	return slices.ContainsFunc(w.budgets, func(b *policyv1.PodDisruptionBudget) bool {
		return selected(b.Spec.Selector, w.pods) == len(w.pods) && clients.NeedsMajority(w.members(), clients.Evictable(store, b, w.members()))
	})
}

// losesMajority reports whether the loss of a node, a zone or a pool of spot instances has left too few replicas,
// although another placement would not have.
func (w *Workload) losesMajority(kind TrialKind, spot bool, lost []string) bool {
	return w.needsMajority && w.Replicas-w.servingOn(lost) < w.majority() && (w.canKeepMajority(w.offered[kind]) || spot)
}

// canKeepMajority reports whether an even spread over a number of nodes or zones survives the loss of one.
func (w *Workload) canKeepMajority(places int) bool {
	return places > 0 && w.Replicas-(w.Replicas+places-1)/places >= w.majority()
}

// findQuorums joins workloads that are too small for a majority of their own, if they are of one kind and share a budget. Some operators
// have one such workload for each zone.
func findQuorums(store *cluster.Store, workloads []*Workload) {
	joined := map[string]*Workload{}
	for _, w := range workloads {
		if w.quorum = w; !w.hasMembers() || w.finite || w.members() >= 3 || len(w.budgets) != 1 {
			continue
		}
		key := w.ref.Kind + " " + api.KeyOf(w.budgets[0])
		if q := joined[key]; q == nil {
			joined[key] = new(*w)
		} else {
			q.Wanted = q.members() + w.members()
			q.Replicas, q.pods = q.Replicas+w.Replicas, slices.Concat(q.pods, w.pods)
			q.needsMajority = api.Deref(q.behaviour.Majority, q.budgetDemandsMajority(store))
		}
		w.quorum = joined[key]
	}
}
