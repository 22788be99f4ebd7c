package typedjson

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var timeType = reflect.TypeFor[metav1.Time]()

// layout describes the JSON of a struct type.
type layout struct {
	fields []*field
	byName map[string]*field
	// encodesItself is true for types such as quantities. They have no fields here.
	encodesItself bool
}

type field struct {
	name                string
	index               []int
	omitEmpty, omitZero bool
	// strategy and mergeKey are the tags for strategic merge patches.
	strategy, mergeKey string
}

var layouts sync.Map //sim:allow syncmap it has the result of layoutOf for each type

func layoutOf(t reflect.Type) *layout {
	if known, ok := layouts.Load(t); ok {
		return known.(*layout)
	}
	l := &layout{byName: map[string]*field{}, encodesItself: reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]())}
	if !l.encodesItself {
		l.addFields(t, nil)
	}
	layouts.Store(t, l)
	return l
}

func (l *layout) addFields(t reflect.Type, outer []int) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		index := slices.Concat(outer, f.Index)
		if name == "" && f.Anonymous {
			l.addFields(f.Type, index)
		} else if name != "" && name != "-" {
			l.byName[name] = &field{
				name: name, index: index, omitEmpty: strings.Contains(options, "omitempty"), omitZero: strings.Contains(options, "omitzero"),
				strategy: f.Tag.Get("patchStrategy"), mergeKey: f.Tag.Get("patchMergeKey"),
			}
			l.fields = append(l.fields, l.byName[name])
		}
	}
}

// omits reports whether JSON leaves the field out if it has this value.
func (f *field) omits(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Struct:
		return f.omitZero && v.IsZero()
	case reflect.Slice, reflect.Map:
		return f.omitEmpty && v.Len() == 0 || f.omitZero && v.IsNil()
	}
	return (f.omitEmpty || f.omitZero) && v.IsZero()
}

// unshare replaces a pointer, map or slice by a shallow copy, which is never nil and may be modified.
func unshare(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		c := reflect.New(v.Type().Elem())
		if !v.IsNil() {
			c.Elem().Set(v.Elem())
		}
		v.Set(c)
	case reflect.Map:
		c := reflect.MakeMapWithSize(v.Type(), v.Len())
		for entry := v.MapRange(); entry.Next(); { //sim:unordered it fills a map
			c.SetMapIndex(entry.Key(), entry.Value())
		}
		v.Set(c)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
	}
}
