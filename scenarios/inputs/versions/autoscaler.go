package versions

import (
	"encoding/json"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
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
	if others := []autoscalingv1.MetricSpec{}; decode("metrics", &others) && len(others) > 0 {
		const name = "autoscaling.alpha.kubernetes.io/metrics"
		h := &autoscalingv1.HorizontalPodAutoscaler{}
		h.Annotations = map[string]string{name: annotations[name].(string)}
		for _, m := range api.AutoscalerFromV1(h).Spec.Metrics {
			metrics = append(metrics, asFields(&m))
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
