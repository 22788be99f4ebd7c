package versions

import (
	"encoding/json"
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestAutoscalerV1AnnotationsBecomeFields(t *testing.T) {
	const cpu = "{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}"
	for _, c := range []struct{ annotation, value, want string }{
		{"metrics", `[{"type":"Resource","resource":{"name":"memory","targetAverageUtilization":50}}]`,
			"metrics: [{type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 50}}}, " + cpu + "]"},
		{"metrics", `[{"type":"ContainerResource","containerResource":{"name":"memory","container":"c","targetAverageValue":"1Gi"}}]`,
			"metrics: [{type: ContainerResource, containerResource: {name: memory, container: c, target: {type: AverageValue, averageValue: 1Gi}}}, " + cpu + "]"},
		{"metrics", `[{"type":"Pods","pods":{"metricName":"m","targetAverageValue":"1k"}},{"type":"External","external":{"metricName":"q","targetValue":"2k"}}]`,
			"metrics: [{type: Pods, pods: {metric: {name: m}, target: {type: AverageValue, averageValue: 1k}}}, " +
				"{type: External, external: {metric: {name: q}, target: {type: Value, value: 2k}}}, " + cpu + "]"},
		{"metrics", `[{"type":"Object","object":{"target":{"kind":"Service","name":"s"},"metricName":"m","targetValue":"0","averageValue":"1k"}}]`,
			"metrics: [{type: Object, object: {describedObject: {kind: Service, name: s}, metric: {name: m}, target: {type: AverageValue, averageValue: 1k}}}, " + cpu + "]"},
		{"metrics", `[{"type":`, "metrics: [" + cpu + "]"},
		{"behavior", `{"ScaleUp":null,"ScaleDown":{"StabilizationWindowSeconds":9,"Policies":[{"Type":"Pods","Value":1,"PeriodSeconds":60}]}}`,
			"{metrics: [" + cpu + "], behavior: {scaleDown: {stabilizationWindowSeconds: 9, policies: [{type: Pods, value: 1, periodSeconds: 60}]}}}"},
		{"behavior", `{"ScaleUp":{"SelectPolicy":"Min"}}`, "{metrics: [" + cpu + "], behavior: {scaleUp: {selectPolicy: Min, policies: []}}}"},
		{"behavior", `{}`, "metrics: [" + cpu + "]"},
	} {
		raw := map[string]any{
			"apiVersion": "autoscaling/v1", "kind": "HorizontalPodAutoscaler", "spec": map[string]any{"targetCPUUtilizationPercentage": 70},
			"metadata": map[string]any{"annotations": map[string]any{"autoscaling.alpha.kubernetes.io/" + c.annotation: c.value}},
		}
		ConvertAutoscaler(raw)
		var got, want any
		spec, err := json.Marshal(raw["spec"])
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(spec, &got); err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal([]byte(c.want), &want); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\ngot  %v\nwant %v", c.value, got, want)
		}
	}
}
