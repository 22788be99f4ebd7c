package reasons

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// A custom object that a real controller handles is judged by the two conventions that kstatus of sigs.k8s.io/cli-utils applies to kinds
// that it does not know: status.observedGeneration is the object's generation, and the condition Ready is true. An object that has
// neither is not judged.

// CustomState says why a custom object is not ready, and whether its status says anything about that.
func CustomState(o *api.Custom) (why Cause, judged bool) {
	observed, hasObserved, _ := unstructured.NestedInt64(o.Fields, "status", "observedGeneration")
	hasObserved = hasObserved && api.ResourceOf(o).HasStatus // Without the subresource, each write of the status is a new generation.
	if hasObserved && observed < o.Generation {
		const text = "its controller has not acted on the last change: status.observedGeneration is %d, and its generation %d"
		return Newf("GenerationNotObserved", text, observed, o.Generation), true
	}
	value, _, _ := unstructured.NestedFieldNoCopy(o.Fields, "status", "conditions")
	conditions, _ := value.([]any)
	for _, item := range conditions {
		condition, _ := item.(map[string]any)
		text := func(field string) string { s, _ := condition[field].(string); return s }
		if text("type") != "Ready" {
			continue
		}
		if text("status") == string(corev1.ConditionTrue) {
			return Cause{}, true
		}
		why := New(reports.Reason(cmp.Or(text("reason"), string(NotReady))), "its condition Ready is "+cmp.Or(text("status"), "empty"))
		for _, detail := range []string{text("reason"), text("message")} {
			if detail != "" {
				why.Text += ": " + detail
			}
		}
		return why, true
	}
	return Cause{}, hasObserved
}
