package drill

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
	"github.com/fauxkube/fauxkube/sim"
)

// upgrade drains the trial's node, or those of its pool one after another.
func (a *attempt) upgrade(ctx context.Context) error {
	u := &upgrade.Upgrade{Cluster: a.cluster, Surge: max(a.drill.options.Surge, 1), InPlace: a.isInPlace(), Hopeless: func(pod *corev1.Pod) bool {
		i, found := a.tracker.find(pod)
		return found && a.drill.inventory.workloads[i].Wanted > 0
	}}
	u.MayYield = func(pod *corev1.Pod) bool {
		i, found := a.tracker.find(pod)
		return found && a.drill.inventory.workloads[i].behaviour.SwitchesOver
	}
	if a.Kind == Drain {
		wait := a.run.Wait(0)
		u.Only, u.Draining, u.GoesOn = a.Lost, a.tracker.begin, func() bool { return !wait.Expired() && wait.GoesOn() }
	} else {
		u.Pool = a.Target
	}
	result, done := &Upgrade{Pool: a.Target, Nodes: len(a.Lost), Surge: u.Surge, InPlace: u.InPlace}, false
	if pool := upgrade.FrozenBy(a.cluster, a.Lost[0]); pool != "" && a.Kind == PoolUpgrade {
		result.Unfinished = "a disruption budget of the NodePool " + pool + " never lets Karpenter replace a node; limit it by reasons or a schedule"
	}
	a.cluster.Operator().Go("upgrade", func(t *sim.Task) {
		if err := u.Run(t); err != nil {
			result.Unfinished = err.Error()
		} else if len(u.Stuck) > 0 && a.Kind == Drain {
			result.Unfinished = fmt.Sprintf("the pod %s was evicted, but has not ended", api.KeyOf(u.Stuck[0]))
		}
		done = true
	})
	if err := a.advance(ctx, func() bool { return done }); err != nil {
		return err
	}
	wait, err := a.await(ctx, 0, a.tracker.hasRecovered)
	if err = cmp.Or(err, a.letClientsCatchUp(ctx)); err != nil {
		return err
	}
	result.Seconds = u.Took.Seconds()
	a.result.Upgrade, a.result.Lost, a.result.Added = result, u.Replaced, a.added()
	blocked := a.findBlockers(u.Blocks)
	a.result.Hits = a.hits(a.Target, wait, blocked)
	for i := range a.result.Hits {
		a.result.Hits[i].Blocked = blocked[a.result.Hits[i].Workload]
	}
	return nil
}

// findBlockers adds what has blocked the drains to the result, and returns the workloads concerned.
func (a *attempt) findBlockers(blocks []upgrade.Block) map[int]bool {
	blocked, nodes := map[int]bool{}, map[string]bool{}
	for _, b := range blocks {
		if b.Pod == nil {
			a.result.Upgrade.Unfinished = cmp.Or(a.result.Upgrade.Unfinished, fmt.Sprintf("the node %s has the annotation %s; remove that when its pods may move", b.Node, b.Annotation))
			continue
		}
		blocker := Blocker{Annotation: b.Annotation, Workload: nameOf(health.OwnerOf(a.cluster.Store(), b.Pod).Ref), Pool: a.Target, Reason: b.Reason(), Permanent: b.Permanent()}
		if len(b.Budgets) > 0 {
			blocker.Budget = api.KeyOf(b.Budgets[0])
		}
		if i, found := a.tracker.find(b.Pod); found {
			w := a.drill.inventory.workloads[i]
			if w.behaviour.PerNode {
				continue // Its operator removes it.
			}
			if blocker.Permanent && !w.wasBlocked(b) { // A budget with a number in minAvailable expects only the pods that exist.
				blocker.Permanent, blocker.Reason = false, "a pod that was evicted before has not been replaced, and it allows no further eviction"
			}
			blocked[i], blocker.Workload, blocker.Unhealthy = true, w.Name, w.Wanted > 0 && !blocker.Permanent && a.drill.isImported()
		}
		at := slices.IndexFunc(a.result.Blockers, func(known Blocker) bool { return known.Budget == blocker.Budget && known.Workload == blocker.Workload })
		if at < 0 {
			at, a.result.Blockers = len(a.result.Blockers), append(a.result.Blockers, blocker)
		}
		if known := &a.result.Blockers[at]; !slices.Contains(known.Nodes, b.Node) {
			known.Nodes = append(known.Nodes, b.Node)
		}
		nodes[b.Node] = true
	}
	a.result.Upgrade.Blocked = len(nodes)
	return blocked
}

// wasBlocked reports whether a pod could not have been evicted even before the trial, when the workload had all its pods.
func (w *Workload) wasBlocked(b upgrade.Block) bool {
	now := b.Budgets
	b.Budgets = slices.DeleteFunc(slices.Clone(w.budgets), func(before *policyv1.PodDisruptionBudget) bool {
		return !slices.ContainsFunc(now, func(other *policyv1.PodDisruptionBudget) bool { return other.Name == before.Name })
	})
	return b.Annotation != "" || len(b.Budgets) > 0 && b.Permanent()
}
