package podautoscaler

import (
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
)

// postponed is a change of the size that the metrics ask for, and that a window or a policy does not allow yet.
type postponed struct {
	// direction is 1 for up, -1 for down, and 0 if nothing is postponed.
	direction int
	until     time.Time
	// began has the times at which the last changes were first postponed, the oldest first.
	began [3]time.Time
}

// postpone notes until when the target stays at the size desired, although the metrics and the bounds ask for wanted.
func (s *pass) postpone(desired, wanted int32, now time.Time) {
	h, p := s.history, &s.history.postponed
	direction := int(min(max(wanted-desired, -1), 1))
	if direction != 0 && direction != p.direction {
		p.began = [3]time.Time{p.began[1], p.began[2], now}
	}
	if p.direction, p.until = direction, now; direction == 0 {
		return
	}
	window, period := s.settings.delays(s.hpa, direction > 0)
	wait := time.Duration(0)
	for _, r := range h.recommendations {
		if int(r.replicas-desired)*direction <= 0 {
			wait = max(wait, r.at.Add(window).Sub(now))
		}
	}
	if desired != s.current {
		wait = max(wait, period)
	} else if last := s.hpa.Status.LastScaleTime; last != nil {
		wait = max(wait, last.Add(period).Sub(now))
	}
	if wait > 0 || desired != s.current { // Otherwise a policy forbids the change for good.
		p.until = now.Add(wait + s.settings.SyncPeriod)
	}
}

// delays returns an autoscaler's stabilization window for one direction, and the longest period of its policies.
func (s *Settings) delays(hpa *autoscalingv2.HorizontalPodAutoscaler, up bool) (stabilization, period time.Duration) {
	behavior := api.Deref(hpa.Spec.Behavior, autoscalingv2.HorizontalPodAutoscalerBehavior{})
	rules := behavior.ScaleUp
	if !up {
		rules, stabilization = behavior.ScaleDown, s.DownscaleStabilization
	}
	if rules == nil {
		return stabilization, 0
	}
	return window(rules, stabilization), longestPeriod(rules)
}

// Window returns how long after a change of the cluster an autoscaler may still react to it. Metrics are up to a minute old.
func (s *Settings) Window(hpa *autoscalingv2.HorizontalPodAutoscaler) outlook.Due {
	up, upPeriod := s.delays(hpa, true)
	down, downPeriod := s.delays(hpa, false)
	key := api.KeyOf(hpa)
	return outlook.Due{
		In: max(up, upPeriod, down, downPeriod) + time.Minute, AfterChange: true, Repeats: true,
		Resource: api.HorizontalPodAutoscalers, Key: key, What: "the window of horizontalpodautoscaler " + key + " ends",
	}
}

// Outlook implements outlook.Component.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	now := c.env.Clock()
	for _, hpa := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](c.autoscalers.List("", nil)) {
		key := api.KeyOf(hpa)
		visit(c.settings.Window(hpa))
		if h := c.histories[key]; h != nil && h.postponed.until.After(now) {
			d := outlook.Due{In: h.postponed.until.Sub(now), Resource: api.HorizontalPodAutoscalers, Key: key}
			if d.What = "horizontalpodautoscaler " + key + " scales its target"; !h.postponed.began[0].IsZero() {
				d.ThriceIn = now.Sub(h.postponed.began[0])
			}
			visit(d)
		}
	}
}
