package podautoscaler

import (
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// conflictPause is the pause after a conflict (client-go's retry.DefaultRetry).
const conflictPause = 10 * time.Millisecond

// setCondition sets a condition of the copy's status.
func (s *pass) setCondition(kind autoscalingv2.HorizontalPodAutoscalerConditionType, status corev1.ConditionStatus, reason, message string) {
	all := s.hpa.Status.Conditions
	i := 0
	for i < len(all) && all[i].Type != kind {
		i++
	}
	if i == len(all) {
		all = append(all, autoscalingv2.HorizontalPodAutoscalerCondition{Type: kind})
	}
	if all[i].Status != status {
		all[i].LastTransitionTime = s.env.Now()
	}
	all[i].Status, all[i].Reason, all[i].Message = status, reason, message
	s.hpa.Status.Conditions = all
}

// setStatus replaces everything but the conditions. Before v1.37, there is no observedGeneration.
func (s *pass) setStatus(desired int32, metrics []autoscalingv2.MetricStatus, rescaled bool) {
	last := s.hpa.Status.LastScaleTime
	if rescaled {
		last = new(s.env.Now())
	}
	s.hpa.Status = autoscalingv2.HorizontalPodAutoscalerStatus{
		CurrentReplicas: s.current, DesiredReplicas: desired, LastScaleTime: last, CurrentMetrics: metrics, Conditions: s.hpa.Status.Conditions,
	}
	if s.env.Minor() >= 37 {
		s.hpa.Status.ObservedGeneration = new(s.hpa.Generation)
	}
}

func (s *pass) writeStatus() {
	updated, err := client.UpdateStatus(s.t, s.client, api.HorizontalPodAutoscalers, s.hpa)
	if err != nil {
		s.warn("FailedUpdateStatus", err.Error())
	} else if s.env.Minor() >= 37 {
		s.written.WroteAt(s.key, updated.UID, api.HorizontalPodAutoscalers, api.ParseRV(updated.ResourceVersion))
	}
}

// reportFailure records that no number of replicas could be computed. Its Event comes after the update of the status.
func (s *pass) reportFailure() {
	if s.failure != nil {
		s.warn("FailedComputeMetricsReplicas", s.failure.Error())
	}
}
