package invariants

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkAutoscalers checks the size to which an autoscaler has scaled its target. The status shows it together with the bounds that
// applied: the API server refuses the status if somebody has changed them in the meantime.
func checkAutoscalers(c *Checker, broken report) {
	on(c, api.HorizontalPodAutoscalers, func(old, new *autoscalingv2.HorizontalPodAutoscaler) {
		if old == nil || new == nil || new.Status.LastScaleTime == nil || new.Status.LastScaleTime.Equal(old.Status.LastScaleTime) {
			return
		}
		lowest, size := api.Deref(new.Spec.MinReplicas, 1), new.Status.DesiredReplicas
		if size < lowest || size > new.Spec.MaxReplicas {
			broken(new, "it scaled to %d replicas, but may have %d to %d", size, lowest, new.Spec.MaxReplicas)
		}
	})
}

// checkGrowth checks that an autoscaler makes a Deployment larger than it ever was only because of a metric. The metric counts for some
// time, since the write may have failed or been delayed by the autoscaler's behavior. The status with its value is written last. Only
// autoscalers by utilization are checked.
func checkGrowth(c *Checker, broken report) {
	const before, after = 10 * time.Minute, 30 * time.Second
	busy := map[types.UID]sim.Time{} // when a metric was last above its target, by autoscaler
	largest := map[types.UID]int32{} // size by Deployment
	paused := c.pausedBy(c.unsteady(&c.managers, steadyAfter), c.unanswered(&c.managers, autoscaler))
	on(c, api.HorizontalPodAutoscalers, func(_, new *autoscalingv2.HorizontalPodAutoscaler) {
		if new != nil && isBusy(new) {
			busy[new.UID] = c.now
		}
	})
	on(c, api.Deployments, func(old, new *appsv1.Deployment) {
		if new == nil {
			delete(largest, old.UID)
			return
		}
		known, now := largest[new.UID], *new.Spec.Replicas
		largest[new.UID] = max(known, now)
		if old == nil || now <= known || !c.by(autoscaler) {
			return
		}
		c.config.Store.InNamespace(api.HorizontalPodAutoscalers, new.Namespace, func(o api.Object) bool {
			h, since := o.(*autoscalingv2.HorizontalPodAutoscaler), c.now.Add(-before)
			if h.Spec.ScaleTargetRef.Name == new.Name && api.Deref(h.Spec.MinReplicas, 1) < now {
				c.later(c.now.Add(after), func() {
					if paused() {
						return // The status may never have been written.
					}
					if at, ever := busy[h.UID]; !ever || at < since {
						broken(h, "it scaled %s from %d to %d replicas, and no metric was above its target", new.Name, *old.Spec.Replicas, now)
					}
				})
			}
			return true
		})
	})
}

// isBusy reports whether a metric is above its target, or may be.
func isBusy(h *autoscalingv2.HorizontalPodAutoscaler) bool {
	for i := range h.Spec.Metrics {
		target := h.Spec.Metrics[i].Resource
		if target == nil || target.Target.AverageUtilization == nil {
			return true
		}
		for j := range h.Status.CurrentMetrics {
			now := h.Status.CurrentMetrics[j].Resource
			if now != nil && now.Name == target.Name && api.Deref(now.Current.AverageUtilization, 0) > *target.Target.AverageUtilization {
				return true
			}
		}
	}
	return false
}
