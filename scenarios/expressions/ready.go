package expressions

import (
	"cmp"
	"reflect"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// readyFunction is ready(object). It has an overload for each kind, so that the compiler refuses anything else. They share one
// binding, because all custom objects have one type at run time.
func readyFunction() cel.EnvOption {
	options := []cel.FunctionOpt{cel.SingletonUnaryBinding(ready)}
	for _, r := range api.Resources() {
		options = append(options, readyOverload(r, celType(reflect.TypeOf(r.New()))))
	}
	return cel.Function("ready", options...)
}

func readyOverload(r *api.Resource, object *cel.Type) cel.FunctionOpt {
	return cel.Overload("ready_"+kindID(r), []*cel.Type{object}, cel.BoolType)
}

func ready(value ref.Val) ref.Val {
	if c, ok := value.(*customObject); ok && c.root != nil {
		if r := api.ResourceOf(c.root); api.IsRollout(r) {
			return types.Bool(r.IsReady(c.root))
		}
		// Otherwise "never ready" would hold for a kind that does not have this condition.
		c.found.noteField(Lookup{Resource: c.resource, field: ".status.conditions[type=Ready]"}, readyCondition(c.root) != nil)
		return types.Bool(whyUnready(c.root) == "")
	}
	if o, ok := value.Value().(api.Object); ok && api.ResourceOf(o) != nil {
		return types.Bool(api.ResourceOf(o).IsReady(o))
	}
	return types.MaybeNoSuchOverloadErr(value)
}

// readyCondition returns the condition Ready of a custom object, or nil.
func readyCondition(o *api.Custom) map[string]any {
	value, _, _ := unstructured.NestedFieldNoCopy(o.Fields, "status", "conditions")
	conditions, _ := value.([]any)
	for _, item := range conditions {
		if condition, _ := item.(map[string]any); condition["type"] == "Ready" {
			return condition
		}
	}
	return nil
}

// whyUnready returns "" if the condition Ready of a custom object is true for its present generation.
func whyUnready(o *api.Custom) string {
	condition := readyCondition(o)
	if condition == nil {
		return "it had no condition Ready"
	}
	isBehind := func(fields map[string]any, path ...string) bool {
		observed, has, _ := unstructured.NestedInt64(fields, path...)
		return has && observed < o.Generation
	}
	// Without the subresource, each write of the status is a new generation.
	if api.ResourceOf(o).HasStatus && (isBehind(condition, "observedGeneration") || isBehind(o.Fields, "status", "observedGeneration")) {
		return "its status was that of an earlier generation"
	}
	if status, _ := condition["status"].(string); status != "True" {
		return "its condition Ready was " + cmp.Or(status, "empty")
	}
	return ""
}
