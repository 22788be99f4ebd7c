package podautoscaler

import (
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// history is what the controller remembers of an autoscaler.
type history struct {
	held            heldChange
	postponed       postponed
	recommendations []recommendation
	ups, downs      []change
}

// recommendation is a number of replicas that the metrics asked for.
type recommendation struct {
	replicas int32
	at       time.Time
}

// change is by how many replicas the target was scaled up or down.
type change struct {
	replicas int32
	at       time.Time
}

// begin records the first recommendation, the present size: a new controller scales nothing down for a while.
func (h *history) begin(replicas int32, now time.Time) {
	if h.recommendations == nil {
		h.recommendations = []recommendation{{replicas, now}}
	}
}

// recommend records a recommendation. It takes the place of the last one that no window reaches any more.
func (h *history) recommend(replicas int32, now time.Time, outdated func(time.Time) bool) {
	for i := len(h.recommendations) - 1; i >= 0; i-- {
		if outdated(h.recommendations[i].at) {
			h.recommendations[i] = recommendation{replicas, now}
			return
		}
	}
	h.recommendations = append(h.recommendations, recommendation{replicas, now})
}

// highest returns the highest recommendation since a time, at least the present one, for autoscalers without a behavior.
func (h *history) highest(replicas int32, since time.Time) int32 {
	for _, r := range h.recommendations {
		if !r.at.Before(since) {
			replicas = max(replicas, r.replicas)
		}
	}
	return replicas
}

// stabilized brings the current size as close to the present recommendation as those of the two windows allow: up to the lowest
// of the first, down to the highest of the second.
func (h *history) stabilized(current, replicas int32, upSince, downSince time.Time) int32 {
	low, high := replicas, replicas
	for _, r := range h.recommendations {
		if r.at.After(upSince) {
			low = min(low, r.replicas)
		}
		if r.at.After(downSince) {
			high = max(high, r.replicas)
		}
	}
	return min(max(current, low), high)
}

// rescaled records a change, for the policies of the autoscaler's behavior.
func (h *history) rescaled(behavior *autoscalingv2.HorizontalPodAutoscalerBehavior, from, to int32, now time.Time) {
	if behavior == nil {
		return
	}
	if to > from {
		h.ups = remember(h.ups, change{to - from, now}, behavior.ScaleUp)
	} else {
		h.downs = remember(h.downs, change{from - to, now}, behavior.ScaleDown)
	}
}

// remember drops the changes that are older than the period of every policy.
func remember(changes []change, next change, rules *autoscalingv2.HPAScalingRules) []change {
	var kept []change
	for _, c := range changes {
		if !c.at.Before(next.at.Add(-longestPeriod(rules))) {
			kept = append(kept, c)
		}
	}
	return append(kept, next)
}

func longestPeriod(rules *autoscalingv2.HPAScalingRules) (longest time.Duration) {
	for _, p := range rules.Policies {
		longest = max(longest, seconds(p.PeriodSeconds))
	}
	return longest
}

// within adds up the changes of the last seconds.
func within(changes []change, period int32, now time.Time) (sum int32) {
	for _, c := range changes {
		if c.at.After(now.Add(-seconds(period))) {
			sum += c.replicas
		}
	}
	return sum
}

func seconds(n int32) time.Duration { return time.Duration(n) * time.Second }

// window returns the stabilization window of rules, or the default.
func window(rules *autoscalingv2.HPAScalingRules, otherwise time.Duration) time.Duration {
	return seconds(api.Deref(rules.StabilizationWindowSeconds, int32(otherwise/time.Second)))
}
