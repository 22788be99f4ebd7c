package podautoscaler

import (
	"math"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Without a behavior, an autoscaler at most doubles the number of replicas at a time, or goes to 4 (scaleUpLimitFactor,
// scaleUpLimitMinimum).
const (
	growthFactor = 2
	freeGrowth   = 4
)

// limit turns the number of replicas that the metrics ask for into the one to scale to, and says in the conditions why they differ.
func (s *pass) limit(proposal, lowest, highest int32) int32 {
	now, behavior := s.env.Clock(), s.hpa.Spec.Behavior
	stable, reason, message := s.stabilize(proposal, now)
	waits := reason
	if stable == proposal {
		reason, message = "ReadyForNewScale", "recommended size matches current size"
	}
	s.setCondition(autoscalingv2.AbleToScale, corev1.ConditionTrue, reason, message)
	var b bounds
	if behavior == nil {
		b = plainBounds(s.current, lowest, highest)
	} else {
		b = s.history.bounds(behavior, s.current, stable, lowest, highest, now)
	}
	desired, reason, message := b.apply(stable)
	limited := corev1.ConditionFalse
	if desired != stable {
		limited = corev1.ConditionTrue
	}
	s.setCondition(autoscalingv2.ScalingLimited, limited, reason, message)
	if desired == stable && stable != proposal {
		reason = waits
	}
	s.postpone(desired, min(max(proposal, lowest), highest), now)
	s.recordHold(desired, proposal, reason)
	s.history.held.follow(s.env.Process, proposal > s.current, desired != proposal, reason)
	return desired
}

// stabilize holds a change back if recent recommendations differ from the present one. The reason and message apply if it does.
func (s *pass) stabilize(proposal int32, now time.Time) (stable int32, reason, message string) {
	const higher = "recent recommendations were higher than current one, applying the highest recent recommendation"
	downSince := now.Add(-s.settings.DownscaleStabilization)
	behavior := s.hpa.Spec.Behavior
	if behavior == nil {
		stable = s.history.highest(proposal, downSince)
		s.history.recommend(proposal, now, func(at time.Time) bool { return at.Before(downSince) })
		return stable, "ScaleDownStabilized", higher
	}
	upSince := now.Add(-window(behavior.ScaleUp, 0))
	downSince = now.Add(-window(behavior.ScaleDown, s.settings.DownscaleStabilization))
	stable = s.history.stabilized(s.current, proposal, upSince, downSince)
	s.history.recommend(proposal, now, func(at time.Time) bool { return at.Before(upSince) && at.Before(downSince) })
	if proposal >= s.current {
		return stable, "ScaleUpStabilized", "recent recommendations were lower than current one, applying the lowest recent recommendation"
	}
	return stable, "ScaleDownStabilized", higher
}

// bounds are the sizes that a target may get now, with the reasons for conditions.
type bounds struct {
	lowest, highest int32
	low, high       limitation
}

// limitation is the reason and message of a bound.
type limitation struct{ reason, message string }

const (
	growsTooFast   = "the desired replica count is increasing faster than the maximum scale rate"
	shrinksTooFast = "the desired replica count is decreasing faster than the maximum scale rate"
	aboveMaximum   = "the desired replica count is more than the maximum replica count"
	belowMinimum   = "the desired replica count is less than the minimum replica count"
)

func (b *bounds) apply(replicas int32) (desired int32, reason, message string) {
	switch {
	case replicas < b.lowest:
		return b.lowest, b.low.reason, b.low.message
	case replicas > b.highest:
		return b.highest, b.high.reason, b.high.message
	}
	return replicas, "DesiredWithinRange", "the desired count is within the acceptable range"
}

func newBounds(lowest, highest int32) bounds {
	return bounds{lowest: lowest, highest: highest, low: limitation{"TooFewReplicas", belowMinimum}, high: limitation{"TooManyReplicas", aboveMaximum}}
}

func (b *bounds) limitGrowth(to int32) {
	if to < b.highest {
		b.highest, b.high = to, limitation{"ScaleUpLimit", growsTooFast}
	}
}

func (b *bounds) limitShrinking(to int32) {
	if to > b.lowest {
		b.lowest, b.low = to, limitation{"ScaleDownLimit", shrinksTooFast}
	}
}

// plainBounds are those of an autoscaler without a behavior.
func plainBounds(current, lowest, highest int32) bounds {
	b := newBounds(lowest, highest)
	b.limitGrowth(max(growthFactor*current, freeGrowth))
	return b
}

// bounds are those that an autoscaler's policies set. Only the direction of the change matters: the bound on the other side is
// not looked at.
func (h *history) bounds(behavior *autoscalingv2.HorizontalPodAutoscalerBehavior, current, desired, lowest, highest int32, now time.Time) bounds {
	b := newBounds(lowest, highest)
	switch {
	case desired > current:
		b.limitGrowth(max(h.furthest(behavior.ScaleUp, current, now, true), current))
		b.lowest = math.MinInt32
	case desired < current:
		b.limitShrinking(min(h.furthest(behavior.ScaleDown, current, now, false), current))
		b.highest = math.MaxInt32
	default:
		b.lowest, b.highest = current, current
	}
	return b
}

// furthest returns the size that the policies allow. Each counts from the size at the beginning of its period.
func (h *history) furthest(rules *autoscalingv2.HPAScalingRules, current int32, now time.Time, up bool) int32 {
	choice := api.Deref(rules.SelectPolicy, autoscalingv2.MaxChangePolicySelect)
	if choice == autoscalingv2.DisabledPolicySelect {
		return current
	}
	var sizes []int32
	for _, p := range rules.Policies {
		start := current - within(h.ups, p.PeriodSeconds, now) + within(h.downs, p.PeriodSeconds, now)
		sizes = append(sizes, allowed(&p, start, up))
	}
	// The largest change up is the highest size, and down the lowest.
	furthest := sizes[0]
	for _, size := range sizes[1:] {
		if up == (choice != autoscalingv2.MinChangePolicySelect) {
			furthest = max(furthest, size)
		} else {
			furthest = min(furthest, size)
		}
	}
	return furthest
}

// allowed returns how far one policy lets the size go. The products are rounded as upstream's floating point does.
func allowed(p *autoscalingv2.HPAScalingPolicy, start int32, up bool) int32 {
	fraction := float64(p.Value) / 100
	switch {
	case up && p.Type == autoscalingv2.PercentScalingPolicy:
		return int32(math.Ceil(float64(float64(start) * (1 + fraction))))
	case up:
		return start + p.Value
	case p.Type == autoscalingv2.PercentScalingPolicy:
		return int32(float64(float64(start) * (1 - fraction)))
	}
	return start - p.Value
}
