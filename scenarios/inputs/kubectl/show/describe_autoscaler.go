package show

import (
	"fmt"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeAutoscaler(d *description, h *autoscalingv2.HorizontalPodAutoscaler) {
	d.head(&h.ObjectMeta)
	d.pairs("Labels", h.Labels)
	d.annotations("Annotations", h.Annotations)
	d.line(0, "CreationTimestamp:\t%s", stamp(h.CreationTimestamp.Time))
	d.line(0, "Reference:\t%s/%s", h.Spec.ScaleTargetRef.Kind, h.Spec.ScaleTargetRef.Name)
	d.line(0, "Metrics:\t( current / target )")
	for i := range h.Spec.Metrics {
		var current autoscalingv2.MetricStatus
		if i < len(h.Status.CurrentMetrics) {
			current = h.Status.CurrentMetrics[i]
		}
		d.metric(&h.Spec.Metrics[i], &current)
	}
	optional(d, "Min replicas", "<unset>", h.Spec.MinReplicas)
	d.line(0, "Max replicas:\t%d", h.Spec.MaxReplicas)
	if b := h.Spec.Behavior; b != nil {
		d.line(0, "Behavior:")
		d.scalingRules("Scale Up", b.ScaleUp)
		d.scalingRules("Scale Down", b.ScaleDown)
	}
	d.line(0, "%s pods:\t%d current / %d desired", h.Spec.ScaleTargetRef.Kind, h.Status.CurrentReplicas, h.Status.DesiredReplicas)
	if len(h.Status.Conditions) == 0 {
		return
	}
	d.line(0, "Conditions:")
	d.line(1, "Type\tStatus\tReason\tMessage")
	d.line(1, "----\t------\t------\t-------")
	for _, c := range h.Status.Conditions {
		d.line(1, "%s\t%s\t%s\t%s", c.Type, c.Status, c.Reason, c.Message)
	}
}

// metric writes a metric's present value beside its target.
func (d *description) metric(m *autoscalingv2.MetricSpec, is *autoscalingv2.MetricStatus) {
	switch m.Type {
	case autoscalingv2.ExternalMetricSourceType:
		var current *autoscalingv2.MetricValueStatus
		if is.External != nil {
			current = &is.External.Current
		}
		if m.External.Target.AverageValue != nil {
			d.line(1, "%q (target average value):\t%s / %s", m.External.Metric.Name, average(current), m.External.Target.AverageValue)
		} else {
			d.line(1, "%q (target value):\t%s / %s", m.External.Metric.Name, whole(current), m.External.Target.Value)
		}
	case autoscalingv2.PodsMetricSourceType:
		var current *autoscalingv2.MetricValueStatus
		if is.Pods != nil {
			current = &is.Pods.Current
		}
		d.line(1, "%q on pods:\t%s / %s", m.Pods.Metric.Name, average(current), m.Pods.Target.AverageValue)
	case autoscalingv2.ObjectMetricSourceType:
		var current *autoscalingv2.MetricValueStatus
		if is.Object != nil {
			current = &is.Object.Current
		}
		on := fmt.Sprintf("%q on %s/%s", m.Object.Metric.Name, m.Object.DescribedObject.Kind, m.Object.DescribedObject.Name)
		if m.Object.Target.Type == autoscalingv2.AverageValueMetricType {
			d.line(1, "%s (target average value):\t%s / %s", on, average(current), m.Object.Target.AverageValue)
		} else {
			d.line(1, "%s (target value):\t%s / %s", on, whole(current), m.Object.Target.Value)
		}
	case autoscalingv2.ResourceMetricSourceType:
		var current *autoscalingv2.MetricValueStatus
		if is.Resource != nil {
			current = &is.Resource.Current
		}
		d.resourceMetric(fmt.Sprintf("resource %s on pods", m.Resource.Name), &m.Resource.Target, current)
	case autoscalingv2.ContainerResourceMetricSourceType:
		var current *autoscalingv2.MetricValueStatus
		if is.ContainerResource != nil {
			current = &is.ContainerResource.Current
		}
		what := fmt.Sprintf("resource %s of container %q on pods", m.ContainerResource.Name, m.ContainerResource.Container)
		d.resourceMetric(what, &m.ContainerResource.Target, current)
	default:
		d.line(1, "<unknown metric type %q>", m.Type)
	}
}

// resourceMetric writes use as an amount, or as a share of the requests.
func (d *description) resourceMetric(what string, target *autoscalingv2.MetricTarget, is *autoscalingv2.MetricValueStatus) {
	if target.AverageValue != nil {
		d.line(1, "%s:\t%s / %s", what, average(is), target.AverageValue)
		return
	}
	current, wanted := unknownValue, "<auto>"
	if is != nil && is.AverageUtilization != nil {
		current = fmt.Sprintf("%d%% (%s)", *is.AverageUtilization, is.AverageValue)
	}
	if target.AverageUtilization != nil {
		wanted = fmt.Sprintf("%d%%", *target.AverageUtilization)
	}
	d.line(1, "%s  (as a percentage of request):\t%s / %s", what, current, wanted)
}

const unknownValue = "<unknown>"

func average(is *autoscalingv2.MetricValueStatus) string {
	if is == nil {
		return unknownValue
	}
	return amount(is.AverageValue)
}

func whole(is *autoscalingv2.MetricValueStatus) string {
	if is == nil {
		return unknownValue
	}
	return amount(is.Value)
}

func amount(q *resource.Quantity) string {
	if q == nil {
		return unknownValue
	}
	return q.String()
}

func (d *description) scalingRules(direction string, r *autoscalingv2.HPAScalingRules) {
	if r == nil {
		return
	}
	d.line(1, "%s:", direction)
	if r.StabilizationWindowSeconds != nil {
		d.line(2, "Stabilization Window: %d seconds", *r.StabilizationWindowSeconds)
	}
	if len(r.Policies) == 0 {
		return
	}
	d.line(2, "Select Policy: %s", api.Deref(r.SelectPolicy, autoscalingv2.MaxChangePolicySelect))
	d.line(2, "Policies:")
	for _, p := range r.Policies {
		d.line(3, "- Type: %s\tValue: %d\tPeriod: %d seconds", p.Type, p.Value, p.PeriodSeconds)
	}
}
