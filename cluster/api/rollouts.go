package api

import (
	"encoding/json"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// ReferencedWorkloadAnnotation has the selector and the template that a Rollout takes from its workloadRef, as JSON.
const ReferencedWorkloadAnnotation = "fauxkube.dev/referenced-workload"

// IsRollout reports whether a resource is the Rollout of Argo Rollouts, the only custom kind that is a workload. Its pod template and its
// selector are copies, without defaults. r may be nil.
func IsRollout(r *Resource) bool { return r != nil && r.Kind == "Rollout" && r.Group == "argoproj.io" }

func (r *Resource) describeRollout() {
	r.template = func(o Object) *corev1.PodTemplateSpec { return rolloutPart[corev1.PodTemplateSpec](o, "template") }
	r.selector = func(o Object) *metav1.LabelSelector { return rolloutPart[metav1.LabelSelector](o, "selector") }
	r.replicas = func(o Object) Replicas {
		desired, isSet, _ := unstructured.NestedInt64(o.(*Custom).Fields, "spec", "replicas")
		if !isSet {
			desired = 1
		}
		available, _, _ := unstructured.NestedInt64(o.(*Custom).Fields, "status", "availableReplicas")
		return Replicas{int32(desired), int32(available)}
	}
	r.ready = func(o Object) bool {
		status, _ := o.(*Custom).Fields["status"].(map[string]any)
		paused, _, _ := unstructured.NestedBool(o.(*Custom).Fields, "spec", "paused")
		n := r.replicas(o)
		return status["observedGeneration"] == strconv.FormatInt(o.GetGeneration(), 10) && n.Available >= n.Desired &&
			(status["phase"] == "Healthy" && status["replicas"] == status["updatedReplicas"] || status["phase"] == "Paused" && (paused || status["heldReplicas"] != nil))
	}
}

// rolloutPart decodes a field of a Rollout's spec, as far as it is valid. The controller reports the rest.
func rolloutPart[T any](o Object, name string) *T {
	spec, _ := o.(*Custom).Fields["spec"].(map[string]any)
	if text := o.GetAnnotations()[ReferencedWorkloadAnnotation]; text != "" && spec["workloadRef"] != nil {
		spec = nil
		_ = json.Unmarshal([]byte(text), &spec)
	}
	part := new(T)
	if fields, ok := spec[name].(map[string]any); ok {
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, part)
	}
	return part
}
