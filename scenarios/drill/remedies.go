package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
)

// remedy has the changes that may remove a cause for one workload.
type remedy struct {
	cause *Cause
	// weakness is the one whose figures are shown.
	weakness *weakness
	// candidates are yet to be tried, the smallest first.
	candidates []patches.Patch
	// trials are the kinds of trials that the changes can affect; nil means all.
	trials []TrialKind
	// alone is true if the first candidate has to be tried without others, because one of several did harm.
	alone bool
}

// remediesFor returns a remedy for each workload of a cause that a patch could help.
func remediesFor(c *Cause, d *drill) (all []*remedy) {
	seen := map[*Workload]bool{}
	for i := range c.weaknesses {
		w := &c.weaknesses[i]
		if w.kind != c.kind || seen[w.workload] {
			continue
		}
		r := &remedy{cause: c, weakness: w}
		if r.candidates, r.trials = propose(w, d); len(r.candidates) > 0 {
			seen[w.workload], all = true, append(all, r)
		}
	}
	return all
}

// propose returns remedy.candidates and remedy.trials.
func propose(found *weakness, d *drill) ([]patches.Patch, []TrialKind) {
	w, by := found.workload, found.outcome.obstacle
	drains, rollOuts := []TrialKind{Drain, PoolUpgrade}, []TrialKind{RollOut}
	switch {
	case found.kind == CauseBudget && found.blocker.Permanent:
		return loosen(w, found.blocker.Budget), drains
	case w.ofOperator || w.isBarePod():
		return nil, nil
	}
	switch found.kind {
	case CauseTogether, CauseMajority:
		return spread(found), nil
	case CauseLockOut:
		if configuration := d.inventory.configurations[by.Webhook]; configuration != nil && found.outcome.Trial == webhookLoss && found.outcome.Lowest == 0 {
			return patches.ExemptOwnPods(configuration, by.Webhook, w.pods[0]), nil
		}
	case CauseEvictedTogether:
		if len(w.budgets) == 1 {
			return patches.AllowEviction(w.budgets[0]), drains
		} else if len(w.budgets) == 0 && !w.budgetsUnknown { // A second budget would block all drains.
			return patches.AddBudget(w.object), drains
		}
	case CauseRollOutBlocked:
		if w.singleNode != "" && w.Replicas == 1 {
			return patches.Recreate(w.object), rollOuts
		}
		return patches.MakeWay(w.object), rollOuts
	case CauseRollOutTakesAll:
		return patches.OneByOne(w.object), rollOuts
	case CauseEarlyReady:
		return patches.Probe(w.object, d.inventory.clients.Unprobed(w.pods[0])), append(drains, RollOut)
	case CauseLostRequests, CauseSlowBalancer:
		if w.singleNode != "" || w.hostData() != "" { // The old and the new pod would write to the same files for longer.
			return nil, nil
		}
		if slices.ContainsFunc(d.observed, func(other weakness) bool { return other.workload == w && other.kind == CauseSlowBalancer }) {
			return patches.Sleep(w.object, patches.SleepForBalancers), append(drains, RollOut)
		}
		return patches.Sleep(w.object, patches.SleepForProxies), append(drains, RollOut)
	}
	return nil, nil
}

// spread prefers zones, since pods in different zones are on different nodes. It moves no pod away from the data on its host.
func spread(found *weakness) (all []patches.Patch) {
	w := found.workload
	helps := func(kind TrialKind) bool {
		return w.pinnedBy() != "nodeName" && w.hostData() == "" && found.outcome.Trial != poolLoss &&
			w.reach[kind] > 1 && (found.kind != CauseMajority || w.canKeepMajority(w.reach[kind]))
	}
	if helps(ZoneLoss) {
		all = patches.Spread(w.object, corev1.LabelTopologyZone)
	}
	if helps(NodeLoss) && found.outcome.Trial == nodeLoss {
		all = append(all, patches.Spread(w.object, corev1.LabelHostname)...)
	}
	return all
}

// loosen returns the changes that let a budget allow an eviction. One that guards a single pod or a pair of members stays, because an
// eviction would mean an outage. Of several budgets the stricter stays.
func loosen(w *Workload, budget string) []patches.Patch {
	i := slices.IndexFunc(w.budgets, func(b *policyv1.PodDisruptionBudget) bool { return api.KeyOf(b) == budget })
	if i < 0 {
		return nil
	}
	own := slices.DeleteFunc(slices.Clone(w.budgets), func(b *policyv1.PodDisruptionBudget) bool { return selected(b.Spec.Selector, w.pods) < len(w.pods) })
	if len(own) > 1 {
		var all []patches.Patch
		for _, b := range slices.Backward(own) {
			redundant := slices.ContainsFunc(own, func(other *policyv1.PodDisruptionBudget) bool {
				return other != b && other.Status.DisruptionsAllowed <= max(b.Status.DisruptionsAllowed, 1)
			})
			if redundant && int(b.Status.ExpectedPods) <= w.members() { // It protects no other workload.
				all = append(all, patches.Remove(b)...)
			}
		}
		return all
	}
	if guarded := selected(w.budgets[i].Spec.Selector, w.pods); guarded < 2 || guarded == 2 && w.hasMembers() {
		return nil
	}
	return patches.AllowEviction(w.budgets[i])
}

// concerns reports whether a remedy can affect a kind of trial.
func (r *remedy) concerns(kind TrialKind) bool {
	return r.trials == nil || slices.Contains(r.trials, kind)
}

// keepAffected removes the trials from a drill's plan that touch no pod of the remedies' workloads.
func (d *drill) keepAffected(remedies []*remedy) {
	var plan []trial
	for _, t := range d.plan {
		affected := func(i int) bool {
			return slices.ContainsFunc(remedies, func(r *remedy) bool {
				return r.concerns(t.Kind) && r.weakness.workload.Name == d.inventory.workloads[i].Name
			})
		}
		t.restarts = slices.DeleteFunc(slices.Clone(t.restarts), func(i int) bool { return !affected(i) })
		hosts := slices.ContainsFunc(remedies, func(r *remedy) bool {
			w := d.inventory.find(r.weakness.workload.ref)
			return r.concerns(t.Kind) && w != nil && w.servingOn(t.Lost) > 0
		})
		counts := t.Kind.evicts() || !t.Total && (t.Kind != PoolLoss || d.pools[t.Target].Spot)
		if len(t.restarts) > 0 || t.server != nil && slices.ContainsFunc(t.server.workloads, affected) || hosts && counts {
			plan = append(plan, t)
		}
	}
	d.plan = plan
}
