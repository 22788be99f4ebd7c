package expressions

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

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

// readyInView is what ready becomes in an expression that reads Services, because their endpoints are other objects. Elsewhere, ready
// depends on its argument alone, which makes loops cheaper.
const readyInView = "ready@"

// readyInViewMacro rewrites ready(x) to ready@(view@, x).
var readyInViewMacro = cel.Macros(cel.GlobalMacro("ready", 1, viewMacro(readyInView)))

func readyInViewFunction() cel.EnvOption {
	options := []cel.FunctionOpt{cel.SingletonBinaryBinding(readyWithEndpoints)}
	for _, r := range api.Resources() {
		options = append(options, readyInViewOverload(r, celType(reflect.TypeOf(r.New()))))
	}
	return cel.Function(readyInView, options...)
}

func readyInViewOverload(r *api.Resource, object *cel.Type) cel.FunctionOpt {
	return cel.Overload(readyInView+kindID(r), []*cel.Type{cel.DynType, object}, cel.BoolType)
}

func isReadyCall(e ast.Expr) bool { return isCall(e, "ready") || isCall(e, readyInView) }

func readyWithEndpoints(view, value ref.Val) ref.Val {
	service, isService := value.Value().(*corev1.Service)
	if isService && lacksEndpoint(viewOf(view), service, view.(viewValue).found) {
		return types.False
	}
	return ready(value)
}

// lacksEndpoint reports whether a Service selects pods and has no ready endpoint. It records the slices as read, so that a wait knows
// that they may not show a fault yet.
func lacksEndpoint(v View, s *corev1.Service, found *Lookups) bool {
	if len(s.Spec.Selector) == 0 || s.Spec.Type == corev1.ServiceTypeExternalName {
		return false
	}
	selector := slicesOf(s.Name)
	all := v.List(api.EndpointSlices, s.Namespace, selector)
	if len(all) > 0 {
		found.lists.note(Lookup{Resource: api.EndpointSlices, Namespace: s.Namespace, Selector: selector.String()}, true)
	}
	isReady := func(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, true) }
	hasReady := func(o api.Object) bool { return slices.ContainsFunc(o.(*discoveryv1.EndpointSlice).Endpoints, isReady) }
	return !slices.ContainsFunc(all, hasReady)
}

func slicesOf(service string) labels.Selector {
	return labels.SelectorFromValidatedSet(labels.Set{discoveryv1.LabelServiceName: service})
}

// reachEndpoints makes the expression read the EndpointSlices of all Services that it reads.
func (p *Program) reachEndpoints() {
	services, n := p.reachOf(api.Services), p.reachOf(api.EndpointSlices)
	if !slices.Contains(p.Reads, api.EndpointSlices) {
		p.Reads = append(p.Reads, api.EndpointSlices)
	}
	n.everything = n.everything || services.everything
	maps.Copy(n.namespaces, services.namespaces)
	for namespace := range services.selected { //sim:unordered fills a map
		n.namespaces[namespace] = true
	}
	for _, key := range slices.Sorted(maps.Keys(services.keys)) {
		namespace, name := api.SplitKey(key)
		n.selected[namespace] = append(n.selected[namespace], slicesOf(name))
	}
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
