package dynamic

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"
	"k8s.io/apimachinery/pkg/runtime"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// CEL iterates over a map in Go's random order, which shows in the messages and patches that expressions build. Here
// the maps of objects, map literals and the values of variables iterate in the order of their keys.

type sortedMap struct{ traits.Mapper }

func sorted(v ref.Val) ref.Val {
	if m, ok := v.(traits.Mapper); ok {
		return sortedMap{m}
	}
	return v
}

func (m sortedMap) Iterator() traits.Iterator {
	var keys []ref.Val
	for it := m.Mapper.Iterator(); it.HasNext() == types.True; {
		keys = append(keys, it.Next())
	}
	slices.SortFunc(keys, compareKeys)
	return types.NewRefValList(types.DefaultTypeAdapter, keys).Iterator()
}

// IsZeroValue is for optional.ofNonZeroValue.
func (m sortedMap) IsZeroValue() bool { return m.Size() == types.IntZero }

func compareKeys(a, b ref.Val) int {
	if comparer, ok := a.(traits.Comparer); ok && a.Type() == b.Type() {
		order, _ := comparer.Compare(b).(types.Int)
		return int(order)
	}
	return cmp.Compare(a.Type().TypeName(), b.Type().TypeName())
}

// sortingAdapter converts the parts of an unstructured object when they are read.
type sortingAdapter struct{}

func (a sortingAdapter) NativeToValue(value any) ref.Val {
	switch v := value.(type) {
	case map[string]any:
		return sortedMap{types.NewStringInterfaceMap(a, v)}
	case []any:
		return types.NewDynamicList(a, v)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

type sortingActivation struct{ interpreter.Activation }

func (a sortingActivation) ResolveName(name string) (any, bool) {
	value, found := a.Activation.ResolveName(name)
	if wrapped, ok := value.(ref.Val); ok && slices.Contains(unstructuredVariables, name) {
		value = unwrapped(wrapped)
	}
	if object, ok := value.(map[string]any); ok {
		return sortingAdapter{}.NativeToValue(object), found
	}
	return value, found
}

// unstructuredVariables are those that k8s.io/apiserver wraps in values that iterate in random order.
var unstructuredVariables = []string{
	plugincel.ObjectVarName, plugincel.OldObjectVarName, plugincel.ParamsVarName, plugincel.RequestVarName, plugincel.NamespaceVarName,
}

// unwrapped returns the unstructured form of an object, and any other value as it is.
func unwrapped(v ref.Val) any {
	native := reflect.ValueOf(v.Value())
	switch {
	case native.Kind() == reflect.Map:
		return v.Value()
	case native.Kind() != reflect.Struct:
		return v
	}
	pointer := reflect.New(native.Type())
	pointer.Elem().Set(native)
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(pointer.Interface())
	if err != nil {
		return types.WrapErr(err)
	}
	return object
}

type sortingProgram struct{ cel.Program }

func (p sortingProgram) ContextEval(ctx context.Context, input any) (ref.Val, *cel.EvalDetails, error) {
	result, details, err := p.Program.ContextEval(ctx, sortingActivation{input.(interpreter.Activation)})
	return sorted(result), details, err
}

type sortingCompiler struct{ plugincel.Compiler }

func (c sortingCompiler) CompileCELExpression(e plugincel.ExpressionAccessor, declared plugincel.OptionalVariableDeclarations, mode environment.Type) plugincel.CompilationResult {
	result := c.Compiler.CompileCELExpression(e, declared, mode)
	if result.Program != nil {
		result.Program = sortingProgram{result.Program}
	}
	return result
}

type sortedLiteral struct {
	interpreter.InterpretableConstructor
}

func (l sortedLiteral) Eval(a interpreter.Activation) ref.Val {
	return sorted(l.InterpretableConstructor.Eval(a))
}

func (l sortedLiteral) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	return sorted(l.InterpretableConstructor.Exec(frame))
}

// sortMapLiterals also turns literals of constants into constants, because CEL's optimiser does not recognise them afterwards.
func sortMapLiterals(i interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
	literal, ok := i.(interpreter.InterpretableConstructor)
	if !ok || literal.Type() != types.MapType {
		return i, nil
	}
	for _, part := range literal.InitVals() {
		if _, constant := part.(interpreter.InterpretableConst); !constant {
			return sortedLiteral{literal}, nil
		}
	}
	return interpreter.NewConstValue(i.ID(), sorted(i.Eval(interpreter.EmptyActivation()))), nil
}
