package versions

import (
	"encoding/json"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ConvertAutoscaler turns a HorizontalPodAutoscaler of autoscaling/v1 into one of autoscaling/v2. It is the only kind that v1.36
// serves in two stable versions (pkg/apis/autoscaling/v1/conversion.go). Like upstream, it skips annotations that it cannot decode.
// The API server removes the annotations.
func ConvertAutoscaler(raw map[string]any) {
	if raw["apiVersion"] != "autoscaling/v1" || raw["kind"] != api.HorizontalPodAutoscalers.Kind {
		return
	}
	raw["apiVersion"] = api.HorizontalPodAutoscalers.APIVersion()
	if status, ok := raw["status"].(map[string]any); ok { // The server does not take the status from a manifest.
		delete(status, "currentCPUUtilizationPercentage")
	}
	spec, ok := raw["spec"].(map[string]any)
	if !ok {
		return
	}
	metadata, _ := raw["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	decode := func(name string, out any) bool {
		text, _ := annotations["autoscaling.alpha.kubernetes.io/"+name].(string)
		return json.Unmarshal([]byte(text), out) == nil
	}
	var metrics []any
	if others := []autoscalingv1.MetricSpec{}; decode("metrics", &others) {
		for i := range others {
			metrics = append(metrics, asFields(new(metricFromV1(&others[i]))))
		}
	}
	if target := spec["targetCPUUtilizationPercentage"]; target != nil {
		metrics = append(metrics, map[string]any{"type": "Resource", "resource": map[string]any{
			"name": "cpu", "target": map[string]any{"type": "Utilization", "averageUtilization": target},
		}})
	}
	if delete(spec, "targetCPUUtilizationPercentage"); metrics != nil {
		spec["metrics"] = metrics
	}
	// The annotation has the names of Go's fields, which encoding/json matches whatever their case.
	if behavior := new(autoscalingv2.HorizontalPodAutoscalerBehavior); decode("behavior", behavior) && (behavior.ScaleUp != nil || behavior.ScaleDown != nil) {
		directions := asFields(behavior)
		for _, name := range []string{"scaleUp", "scaleDown"} {
			// Upstream validates the rules without the defaults of autoscaling/v2, so it rejects those without policies.
			if rules, ok := directions[name].(map[string]any); ok && rules["policies"] == nil {
				rules["policies"] = []any{}
			}
		}
		spec["behavior"] = directions
	}
}

func asFields[T autoscalingv2.MetricSpec | autoscalingv2.HorizontalPodAutoscalerBehavior](value *T) map[string]any {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(value)
	if err != nil {
		panic("versions: " + err.Error()) // Types of the API always convert.
	}
	return fields
}

func metricFromV1(old *autoscalingv1.MetricSpec) autoscalingv2.MetricSpec {
	m := autoscalingv2.MetricSpec{Type: autoscalingv2.MetricSourceType(old.Type)}
	if s := old.Resource; s != nil {
		m.Resource = &autoscalingv2.ResourceMetricSource{Name: s.Name, Target: resourceTarget(s.TargetAverageUtilization, s.TargetAverageValue)}
	}
	if s := old.ContainerResource; s != nil {
		m.ContainerResource = &autoscalingv2.ContainerResourceMetricSource{
			Name: s.Name, Container: s.Container, Target: resourceTarget(s.TargetAverageUtilization, s.TargetAverageValue),
		}
	}
	if s := old.Pods; s != nil {
		m.Pods = &autoscalingv2.PodsMetricSource{
			Metric: autoscalingv2.MetricIdentifier{Name: s.MetricName, Selector: s.Selector},
			Target: autoscalingv2.MetricTarget{Type: autoscalingv2.AverageValueMetricType, AverageValue: &s.TargetAverageValue},
		}
	}
	if s := old.Object; s != nil {
		target := autoscalingv2.MetricTarget{Type: autoscalingv2.ValueMetricType, Value: &s.TargetValue, AverageValue: s.AverageValue}
		if s.AverageValue != nil {
			if target.Type = autoscalingv2.AverageValueMetricType; s.TargetValue.IsZero() {
				target.Value = nil
			}
		}
		m.Object = &autoscalingv2.ObjectMetricSource{
			DescribedObject: autoscalingv2.CrossVersionObjectReference(s.Target), Target: target,
			Metric: autoscalingv2.MetricIdentifier{Name: s.MetricName, Selector: s.Selector},
		}
	}
	if s := old.External; s != nil {
		target := autoscalingv2.MetricTarget{Type: autoscalingv2.ValueMetricType, Value: s.TargetValue, AverageValue: s.TargetAverageValue}
		if s.TargetValue == nil {
			target.Type = autoscalingv2.AverageValueMetricType
		}
		m.External = &autoscalingv2.ExternalMetricSource{Metric: autoscalingv2.MetricIdentifier{Name: s.MetricName, Selector: s.MetricSelector}, Target: target}
	}
	return m
}

func resourceTarget(utilization *int32, average *resource.Quantity) autoscalingv2.MetricTarget {
	target := autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: utilization, AverageValue: average}
	if utilization == nil {
		target.Type = autoscalingv2.AverageValueMetricType
	}
	return target
}
