package podautoscaler

import (
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// scalesFromZero reports whether the autoscaler itself has removed the last replica. If a user did, the target stays at zero.
func (s *pass) scalesFromZero() bool {
	return api.Enabled(s.env.Gates, "HPAScaleToZero") && slices.ContainsFunc(s.hpa.Status.Conditions, func(c autoscalingv2.HorizontalPodAutoscalerCondition) bool {
		return c.Type == autoscalingv2.ScaledToZero && c.Status == corev1.ConditionTrue
	})
}

// recordZero sets the condition ScaledToZero after a change of size. Validation ensures that an autoscaler that may reach zero has a
// metric that needs no pods.
func (s *pass) recordZero(desired int32) {
	switch {
	case !api.Enabled(s.env.Gates, "HPAScaleToZero"):
	case desired == 0:
		s.setCondition(autoscalingv2.ScaledToZero, corev1.ConditionTrue, "ScaledToZero", "the HPA controller scaled the workload to zero")
	default:
		s.setCondition(autoscalingv2.ScaledToZero, corev1.ConditionFalse, "NotScaledToZero", "the HPA controller did not scale the workload to zero")
	}
}
