package invariants

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// evictionSubresource is the subresource for evictions, which respect disruption budgets.
const evictionSubresource = "eviction"

// checkBudgets checks that an eviction is allowed by the pod's disruption budget and is recorded in its status.
//
// Budgets only apply to the eviction API, which drains use. They do not apply to deletions, taints, preemption and
// failures, nor to evictions of pods that have terminated, are not running yet, or are being deleted. Unhealthy pods
// can be evicted if the budget is satisfied or its policy allows it. An API server may have read the budgets
// before a new one was created.
func checkBudgets(c *Checker, broken report) {
	specified := map[types.UID]sim.Time{} // when the current spec was set
	satisfied := map[types.UID]sim.Time{} // until when it last had enough healthy pods
	on(c, api.PodDisruptionBudgets, func(old, new *policyv1.PodDisruptionBudget) {
		if old != nil && isSatisfied(old) {
			satisfied[old.UID] = c.now
		}
		switch {
		case new == nil:
			delete(specified, old.UID)
			delete(satisfied, old.UID)
		case old == nil || old.Generation != new.Generation:
			specified[new.UID] = c.now
		}
		if old == nil || new == nil || c.author == nil || c.author.Subresource != evictionSubresource {
			return
		}
		if old.Status.DisruptionsAllowed < 1 || new.Status.DisruptionsAllowed != old.Status.DisruptionsAllowed-1 {
			broken(new, "an eviction was allowed when its status allowed %d disruptions; now it allows %d",
				old.Status.DisruptionsAllowed, new.Status.DisruptionsAllowed)
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old == nil || c.author == nil || c.author.Subresource != evictionSubresource || !disrupts(old) {
			return
		}
		b := c.budgetOf(old)
		if b == nil || c.now.Sub(specified[b.UID]) <= staleness {
			return
		}
		if until, ok := satisfied[b.UID]; ok && !api.IsPodReady(old) && c.now.Sub(until) <= staleness {
			return // The API server has read the budget before it showed that the pod is unhealthy.
		}
		if _, counted := b.Status.DisruptedPods[old.Name]; !counted && !leavesUncounted(old, b) {
			broken(old, "it was evicted, but the disruption budget %s, which allowed %d disruptions, does not record it", b.Name, b.Status.DisruptionsAllowed)
		}
	})
}

// disrupts reports whether the eviction of a pod counts as a disruption.
func disrupts(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && pod.Status.Phase == corev1.PodRunning
}

// leavesUncounted reports whether an unhealthy pod can be evicted without being counted.
func leavesUncounted(pod *corev1.Pod, b *policyv1.PodDisruptionBudget) bool {
	if api.IsPodReady(pod) {
		return false
	}
	always := api.Deref(b.Spec.UnhealthyPodEvictionPolicy, "") == policyv1.AlwaysAllow
	return always || isSatisfied(b)
}

func isSatisfied(b *policyv1.PodDisruptionBudget) bool {
	return b.Status.CurrentHealthy >= b.Status.DesiredHealthy && b.Status.DesiredHealthy > 0
}

// budgetOf returns the budget that applies to a pod, or nil.
func (c *Checker) budgetOf(pod *corev1.Pod) (found *policyv1.PodDisruptionBudget) {
	c.config.Store.InNamespace(api.PodDisruptionBudgets, pod.Namespace, func(o api.Object) bool {
		b := o.(*policyv1.PodDisruptionBudget)
		if api.Selector(b.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			found = b
		}
		return found == nil
	})
	return found
}

// checkBudgetStatus checks that the numbers in a budget's status are consistent with each other and with its spec.
//
// The numbers of pods come from the disruption controller's informer and may be outdated. If the status could not be
// computed, no disruptions are allowed.
func checkBudgetStatus(c *Checker, broken report) {
	on(c, api.PodDisruptionBudgets, func(_, new *policyv1.PodDisruptionBudget) {
		if new == nil || !c.by(disruptionController) || new.Status.DisruptionsAllowed == 0 {
			return
		}
		s := &new.Status
		if want := desiredHealthy(&new.Spec, s.ExpectedPods); s.ObservedGeneration == new.Generation && s.DesiredHealthy != want {
			broken(new, "it requires %d healthy pods out of %d, but its spec requires %d", s.DesiredHealthy, s.ExpectedPods, want)
		}
		if s.DisruptionsAllowed > s.CurrentHealthy-s.DesiredHealthy {
			broken(new, "it allows %d disruptions, but %d pods are healthy and at least %d must be", s.DisruptionsAllowed, s.CurrentHealthy, s.DesiredHealthy)
		}
	})
}

// checkDisrupted checks that the disruption controller counts a pod whose eviction was allowed as missing until its deletion begins, or
// for two minutes. Otherwise the budget would allow another eviction in its place.
//
// The controller may not know a new pod yet, and a pod whose labels have changed does not count. Neither does a later pod of the same name.
func checkDisrupted(c *Checker, broken report) {
	const counts = 110 * time.Second // DeletionTimeout in pkg/controller/disruption, with a margin for clocks
	type eviction struct {
		pod types.UID
		at  sim.Time
	}
	allowed := map[types.UID]map[string]eviction{}
	// The controller compares its own time with the API server's.
	paused := c.pausedBy(c.unsteady(&c.managers, steadyAfter), when(ClockWrong, func() bool { return c.clocksOff > 0 }))
	on(c, api.PodDisruptionBudgets, func(old, new *policyv1.PodDisruptionBudget) {
		if old == nil || new == nil {
			if new == nil {
				delete(allowed, old.UID)
			}
			return
		}
		if c.author != nil && c.author.Subresource == evictionSubresource {
			for name := range new.Status.DisruptedPods { //sim:unordered each by itself
				pod, exists := c.config.Store.Get(api.Pods, api.Key(new.Namespace, name))
				if _, before := old.Status.DisruptedPods[name]; before || !exists {
					continue
				}
				if allowed[new.UID] == nil {
					allowed[new.UID] = map[string]eviction{}
				}
				allowed[new.UID][name] = eviction{pod.GetUID(), c.now}
			}
			return
		}
		if !c.by(disruptionController) || paused() {
			return
		}
		for _, name := range api.SortedKeys(old.Status.DisruptedPods) {
			e, known := allowed[new.UID][name]
			if _, still := new.Status.DisruptedPods[name]; still || !known {
				continue
			}
			delete(allowed[new.UID], name)
			found, ok := c.config.Store.Get(api.Pods, api.Key(new.Namespace, name))
			if ok && found.GetUID() == e.pod && c.now.Sub(e.at) < counts && found.GetDeletionTimestamp() == nil &&
				api.Selector(new.Spec.Selector).Matches(labels.Set(found.GetLabels())) {
				broken(new, "pod %s, whose eviction was allowed %v ago, counts as healthy again", name, c.now.Sub(e.at).Round(time.Millisecond))
			}
		}
	})
}

// desiredHealthy returns how many of the pods must be healthy, rounded up.
func desiredHealthy(s *policyv1.PodDisruptionBudgetSpec, pods int32) int32 {
	switch {
	case s.MaxUnavailable != nil:
		return max(pods-share(s.MaxUnavailable, pods, true), 0)
	case s.MinAvailable == nil:
		return 0
	case s.MinAvailable.Type == intstr.Int:
		return s.MinAvailable.IntVal
	}
	return share(s.MinAvailable, pods, true)
}
