package expressions

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// freeEntries is a map whose values are free text, such as the data of a ConfigMap.
type freeEntries struct{ traits.Mapper }

// converterOf returns the function that makes a CEL value of a field of a struct.
func converterOf(owner reflect.Type, name string, field reflect.Type) func(reflect.Value) ref.Val {
	if !freetext.HasFreeEntries(owner, name, field) {
		return toCEL
	}
	return func(v reflect.Value) ref.Val { return freeEntries{types.NewDynamicMap(adapter{}, v.Interface())} }
}

// render prints a value. Objects and maps lose their free text. A single text stays, since the expression has asked for it.
func render(v ref.Val) string {
	var masked any
	switch v := v.(type) {
	case freeEntries:
		entries := map[string]string{}
		for keys := v.Iterator(); keys.HasNext() == types.True; {
			entries[fmt.Sprint(keys.Next().Value())] = freetext.Mask
		}
		return truncated(fmt.Sprint(entries))
	case object:
		masked = freetext.Masked(v.Value())
	case *customObject:
		masked = v.masked()
	default:
		return renderWhole(v)
	}
	data, err := json.Marshal(masked)
	if err != nil {
		return renderWhole(v) // It is no part of an object.
	}
	return truncated(string(data))
}

func (o *customObject) masked() any {
	if o.root != nil {
		return freetext.Masked(o.root)
	}
	return freetext.MaskedPart(o.fields, o.path)
}

// quoting is a View whose run masks its report afterwards.
type quoting interface{ Quotes() *freetext.Quotes }

// quote is render for the lines that count for the outcome of a run.
func quote(v View, value ref.Val) string {
	if counting, ok := v.(*CountingView); ok {
		v = counting.View
	}
	run, ok := v.(quoting)
	if !ok {
		return render(value)
	}
	whole := renderWhole(value)
	if masked := render(value); masked != whole {
		run.Quotes().Add(whole, func() string { return masked })
	}
	return whole
}
