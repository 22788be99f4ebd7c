package ownership

import (
	"fmt"
	"maps"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// sorted is a value whose maps are visited in the order of their keys. Validation stops at the first unknown field of a
// map, so its error would otherwise differ from run to run.
type sorted struct{ value.Value }

func (v sorted) AsList() value.List                     { return sortedList{v.Value.AsList()} }
func (v sorted) AsListUsing(value.Allocator) value.List { return v.AsList() }
func (v sorted) AsMapUsing(value.Allocator) value.Map   { return v.AsMap() }

func (v sorted) AsMap() value.Map {
	return sortedMap{v.Value.AsMap(), slices.Sorted(maps.Keys(v.Unstructured().(map[string]any)))}
}

// String and GoString keep addresses out of error messages.
func (v sorted) String() string   { return fmt.Sprint(v.Unstructured()) }
func (v sorted) GoString() string { return v.String() }

type sortedList struct{ value.List }

func (l sortedList) AtUsing(_ value.Allocator, i int) value.Value { return l.At(i) }
func (l sortedList) At(i int) value.Value                         { return sorted{l.List.At(i)} }

type sortedMap struct {
	value.Map
	keys []string
}

func (m sortedMap) IterateUsing(_ value.Allocator, visit func(string, value.Value) bool) bool {
	return m.Iterate(visit)
}

func (m sortedMap) Get(key string) (value.Value, bool) {
	if v, ok := m.Map.Get(key); ok {
		return sorted{v}, true
	}
	return nil, false
}

func (m sortedMap) Iterate(visit func(string, value.Value) bool) bool {
	for _, key := range m.keys {
		if v, _ := m.Get(key); !visit(key, v) {
			return false
		}
	}
	return true
}
