package expressions

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// place is where a value is in a custom object.
type place struct {
	resource *api.Resource
	// path is empty for the object itself, and otherwise like .spec.size.
	path string
	// schema is nil if the definition does not describe the value.
	schema *schema
	found  *Lookups
}

func (p place) below(name string, s *schema) place {
	p.path, p.schema = p.path+name, s
	return p
}

// zeroValues are what fields that are not set read as, by the type in their schema.
var zeroValues = map[string]any{"string": "", "integer": int64(0), "number": 0.0, "boolean": false, "array": []any{}, "object": map[string]any{}}

// value converts a part of a JSON tree.
func (p place) value(tree any) ref.Val {
	var typ, format string
	if p.schema != nil {
		typ, format = p.schema.Type, p.schema.Format
	}
	if tree == nil {
		tree = zeroValues[typ]
	}
	switch v := tree.(type) {
	case string:
		if typ == "string" && format == "date-time" {
			t, err := time.Parse(time.RFC3339, v)
			if err != nil && v != "" {
				return types.WrapErr(err)
			}
			return timestamp(t)
		}
	case int64:
		if typ == "number" {
			return types.Double(v)
		}
	case float64:
		if typ == "integer" {
			return types.Int(v)
		}
	case []any:
		items := make([]ref.Val, len(v))
		for i := range v {
			items[i] = p.below("[]", itemsOf(p.schema)).value(v[i])
		}
		return types.NewRefValList(adapter{}, items)
	case map[string]any:
		if entriesOf(p.schema) == nil {
			return &customObject{fields: v, place: p}
		}
		entries := make(map[ref.Val]ref.Val, len(v))
		for key, entry := range v { //sim:unordered builds another map
			entries[types.String(key)] = p.below("[]", entriesOf(p.schema)).value(entry)
		}
		return freeEntries{types.NewRefValMap(adapter{}, entries)}
	}
	return adapter{}.NativeToValue(tree)
}

// customObject is a custom object, or an object within one, as a CEL value. It acts as a map of the fields that are set, but is no
// traits.Mapper, so that it can say what a field that is not set reads as.
type customObject struct {
	place
	fields map[string]any
	// root is nil for objects within another.
	root *api.Custom
}

// Get implements traits.Indexer.
func (o *customObject) Get(index ref.Val) ref.Val {
	name, ok := index.Value().(string)
	switch {
	case !ok:
		return types.MaybeNoSuchOverloadErr(index)
	case o.root == nil:
	case name == "metadata":
		return toCEL(reflect.ValueOf(&o.root.ObjectMeta))
	case name == "apiVersion":
		return types.String(o.resource.APIVersion())
	case name == "kind":
		return types.String(o.resource.Kind)
	}
	tree, isSet := o.fields[name]
	if o.schema != nil {
		if s, ok := o.schema.Properties[name]; ok && (isSet || s.Type != "") {
			return o.below("."+name, &s).value(tree)
		}
	}
	field := o.below("."+name, nil)
	o.found.noteField(Lookup{Resource: o.resource, field: field.path}, isSet)
	if !isSet {
		return types.WrapErr(&AbsentError{What: fmt.Sprintf("the %s has no field %s", o.resource.Kind, field.path)})
	}
	return field.value(tree)
}

// IsSet implements traits.FieldTester.
func (o *customObject) IsSet(index ref.Val) ref.Val {
	name, _ := index.Value().(string)
	return types.Bool(o.fields[name] != nil || o.root != nil && (name == "metadata" || name == "apiVersion" || name == "kind"))
}

// Contains implements traits.Container.
func (o *customObject) Contains(index ref.Val) ref.Val { return o.IsSet(index) }

// Size implements traits.Sizer.
func (o *customObject) Size() ref.Val { return types.Int(len(o.fields)) }

// Iterator implements traits.Iterable.
func (o *customObject) Iterator() traits.Iterator {
	return types.NewStringList(adapter{}, slices.Sorted(maps.Keys(o.fields))).Iterator()
}

// Equal implements ref.Val.
func (o *customObject) Equal(other ref.Val) ref.Val {
	switch that := other.(type) {
	case *customObject:
		return types.Bool(reflect.DeepEqual(o.Value(), that.Value()))
	case traits.Mapper:
		return types.DefaultTypeAdapter.NativeToValue(o.fields).Equal(that)
	}
	return types.False
}

// ConvertToNative implements ref.Val.
func (o *customObject) ConvertToNative(want reflect.Type) (any, error) {
	return types.DefaultTypeAdapter.NativeToValue(o.fields).ConvertToNative(want)
}

// ConvertToType implements ref.Val.
func (o *customObject) ConvertToType(t ref.Type) ref.Val {
	if t == types.TypeType {
		return types.MapType
	}
	return types.NewErr("type conversion error from %s%s to %s", o.resource.Kind, o.path, t.TypeName())
}

// Type implements ref.Val.
func (o *customObject) Type() ref.Type { return types.MapType }

// Value implements ref.Val.
func (o *customObject) Value() any {
	if o.root != nil {
		return o.root
	}
	return o.fields
}
