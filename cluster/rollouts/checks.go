package rollouts

import (
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ActiveServiceField is the only required field that the controller can do without.
const ActiveServiceField = "spec.strategy.blueGreen.activeService"

// Validate returns the first problem of a Rollout's manifest, with its field.
func Validate(o *api.Custom) (field string, err error) {
	r, err := decode(o.Fields)
	if err != nil {
		return "spec", err
	}
	if b := r.Spec.Strategy.BlueGreen; b != nil && b.ActiveService == "" {
		return ActiveServiceField, errors.New("must be set")
	}
	return r.Spec.validate()
}

// scaled resolves maxSurge or maxUnavailable, whose default is 25% (utils/defaults). It is negative for an invalid one.
func scaled(limit *intstr.IntOrString, replicas int32, roundUp bool) int32 {
	value := api.Deref(limit, intstr.FromString("25%"))
	if value.Type == intstr.String && intstr.Parse(value.StrVal).Type == intstr.Int { // Argo takes any string for a percentage.
		value.StrVal += "%"
	}
	n, err := intstr.GetScaledValueFromIntOrPercent(&value, int(replicas), roundUp)
	if err != nil {
		return -1
	}
	return int32(n)
}

// Assumptions says in which ways the simulated updates of a Rollout may differ from real ones.
func Assumptions(o api.Object) (all []string) {
	s := View(o).Spec
	c, b := api.Deref(s.Strategy.Canary, canary{}), api.Deref(s.Strategy.BlueGreen, blueGreen{})
	has := func(is func(step) bool) bool { return slices.ContainsFunc(c.Steps, is) }
	add := func(applies bool, text string) {
		if applies {
			all = append(all, text)
		}
	}
	add(hasAnalyses(&c, &b), "the analyses of Rollouts are assumed to pass at once")
	add(has(isExperiment), "the experiments and plugins of Rollouts are assumed to pass at once, without pods")
	add(!api.Deref(b.AutoPromotionEnabled, true) || has(func(s step) bool { return s.Pause != nil && s.Pause.Duration == nil }),
		fmt.Sprintf("Rollouts that wait for a promotion are assumed to get it after %v", promotionDelay))
	ignores := func(isSet bool, field string) { add(isSet, "the field "+field+" of Rollouts is not simulated") }
	add(c.TrafficRouting != nil, "the trafficRouting of Rollouts decides their numbers of pods, but its weights and routes are not simulated")
	ignores(c.PingPong != nil, "pingPong")
	ignores(c.ReplicaProgressThreshold != nil, "replicaProgressThreshold")
	ignores(s.shared().ScaleDownDelayRevisionLimit != nil, "scaleDownDelayRevisionLimit")
	ignores(s.ProgressDeadlineAbort, "progressDeadlineAbort")
	ignores(s.RollbackWindow != nil, "rollbackWindow")
	ignores(s.RestartAt != nil, "restartAt")
	return all
}

func hasAnalyses(c *canary, b *blueGreen) bool {
	return c.Analysis != nil || b.PrePromotionAnalysis != nil || b.PostPromotionAnalysis != nil ||
		slices.ContainsFunc(c.Steps, func(s step) bool { return s.Analysis != nil })
}

func isExperiment(s step) bool { return s.Experiment != nil || s.Plugin != nil }

// UnknownUpdate reports whether a Rollout is in an update that analyses or experiments could stop, and in one that shifts requests.
func UnknownUpdate(o api.Object) (analyses, routes bool) {
	r := View(o)
	if r.Status.StableRS == "" || r.Status.StableRS == r.Status.CurrentPodHash {
		return false, false
	}
	c, b := api.Deref(r.Spec.Strategy.Canary, canary{}), api.Deref(r.Spec.Strategy.BlueGreen, blueGreen{})
	return hasAnalyses(&c, &b) || slices.ContainsFunc(c.Steps, isExperiment), c.TrafficRouting != nil || c.PingPong != nil
}
