package registry

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// defaultUtilization is the target CPU utilisation, in percent, of an autoscaler without metrics
// (pkg/apis/autoscaling).
const defaultUtilization = 80

func autoscalingEntries() []*Entry {
	return []*Entry{{
		Resource: api.HorizontalPodAutoscalers,
		meta:     nameOnCreateOnly,
		deep:     true,
		name:     subdomainName,
		defaults: fill(defaultAutoscaler),
		prepareCreate: on(func(ctx *Context, h *autoscalingv2.HorizontalPodAutoscaler) {
			dropTolerances(ctx, h.Spec.Behavior, nil)
			h.Status = autoscalingv2.HorizontalPodAutoscalerStatus{}
			if ctx.enabled("HPAGeneration") {
				h.Generation = 1
			}
		}),
		prepareUpdate: pair(func(ctx *Context, h, old *autoscalingv2.HorizontalPodAutoscaler) {
			dropTolerances(ctx, h.Spec.Behavior, old.Spec.Behavior)
			h.Status = old.Status
			if ctx.enabled("HPAGeneration") && !sameValue(&h.Spec, &old.Spec) {
				h.Generation++
			}
		}),
		prepareStatus: pair(func(_ *Context, h, old *autoscalingv2.HorizontalPodAutoscaler) { h.Spec = old.Spec }),
		validateNew:   onCreate(validateAutoscaler),
		update:        both(validateAutoscaler),
		updateStatus:  both(validateAutoscalerStatus),
	}}
}

func defaultAutoscaler(h *autoscalingv2.HorizontalPodAutoscaler) {
	// These carry the fields of autoscaling/v2 in autoscaling/v1, and are never stored (DropRoundTripHorizontalPodAutoscalerAnnotations).
	for _, name := range [...]string{"metrics", "current-metrics", "conditions", "behavior", "scale-down-tolerance", "scale-up-tolerance"} {
		delete(h.Annotations, "autoscaling.alpha.kubernetes.io/"+name)
	}
	unsetInt32(&h.Spec.MinReplicas, 1)
	if len(h.Spec.Metrics) == 0 {
		h.Spec.Metrics = []autoscalingv2.MetricSpec{{
			Type: autoscalingv2.ResourceMetricSourceType,
			Resource: &autoscalingv2.ResourceMetricSource{
				Name: corev1.ResourceCPU,
				Target: autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType,
					AverageUtilization: new(int32(defaultUtilization))},
			},
		}}
	}
	if b := h.Spec.Behavior; b != nil {
		b.ScaleUp = filledRules(b.ScaleUp, &autoscalingv2.HPAScalingRules{
			StabilizationWindowSeconds: new(int32(0)), SelectPolicy: new(autoscalingv2.MaxChangePolicySelect),
			Policies: []autoscalingv2.HPAScalingPolicy{
				{Type: autoscalingv2.PodsScalingPolicy, Value: 4, PeriodSeconds: 15},
				{Type: autoscalingv2.PercentScalingPolicy, Value: 100, PeriodSeconds: 15},
			},
		})
		b.ScaleDown = filledRules(b.ScaleDown, &autoscalingv2.HPAScalingRules{
			SelectPolicy: new(autoscalingv2.MaxChangePolicySelect),
			Policies:     []autoscalingv2.HPAScalingPolicy{{Type: autoscalingv2.PercentScalingPolicy, Value: 100, PeriodSeconds: 15}},
		})
	}
}

func filledRules(have, defaults *autoscalingv2.HPAScalingRules) *autoscalingv2.HPAScalingRules {
	if have == nil {
		return defaults
	}
	if have.SelectPolicy == nil {
		have.SelectPolicy = defaults.SelectPolicy
	}
	if have.StabilizationWindowSeconds == nil {
		have.StabilizationWindowSeconds = defaults.StabilizationWindowSeconds
	}
	if have.Policies == nil {
		have.Policies = defaults.Policies
	}
	return have
}
