package expressions

import (
	"reflect"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// servingFunction is serving(object). It has overloads for pods and the kinds with a pod template, so that the compiler refuses others.
func servingFunction() cel.EnvOption {
	options := []cel.FunctionOpt{cel.SingletonBinaryBinding(serving)}
	for _, r := range api.Resources() {
		if canServe(r) {
			options = append(options, cel.Overload("serving_"+kindID(r), []*cel.Type{cel.DynType, celType(reflect.TypeOf(r.New()))}, cel.IntType))
		}
	}
	return cel.Function("serving@", options...)
}

func canServe(r *api.Resource) bool { return r != nil && (r == api.Pods || r.HasPodTemplate()) }

func serving(view, value ref.Val) ref.Val {
	o, ok := value.Value().(api.Object)
	if !ok || !canServe(api.ResourceOf(o)) {
		return types.MaybeNoSuchOverloadErr(value)
	}
	if n, known := viewOf(view).Serving(o); known {
		return types.Int(n)
	}
	return types.NewErr("serving needs a running cluster")
}
