package typedjson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Parts selects parts of a value. The zero value selects none.
type Parts struct {
	whole  bool
	fields map[string]*Parts
}

// Add selects all that is below a path of keys.
func (p *Parts) Add(path []string) {
	for _, key := range path {
		if p.fields == nil {
			p.fields = map[string]*Parts{}
		}
		if p.fields[key] == nil {
			p.fields[key] = &Parts{}
		}
		p = p.fields[key]
	}
	p.whole = true
}

// Generic returns what decoding an object's JSON gives, with numbers of the type json.Number. What is not among the parts may be missing.
// The caller may modify the result.
func Generic(obj api.Object, parts *Parts) (any, error) {
	return parts.generic(reflect.ValueOf(obj).Elem())
}

func (p *Parts) generic(v reflect.Value) (_ any, err error) {
	if p.whole || v.Kind() != reflect.Struct || layoutOf(v.Type()).encodesItself {
		return generic(v)
	}
	out := make(map[string]any, len(p.fields))
	for _, f := range layoutOf(v.Type()).fields {
		if inner := p.fields[f.name]; inner != nil && !f.omits(v.FieldByIndex(f.index)) {
			if out[f.name], err = inner.generic(v.FieldByIndex(f.index)); err != nil {
				return nil, fmt.Errorf("%s: %w", f.name, err)
			}
		}
	}
	return out, nil
}

func generic(v reflect.Value) (any, error) {
	switch kind := v.Kind(); {
	case kind == reflect.String && utf8.ValidString(v.String()):
		return v.String(), nil
	case kind == reflect.Bool:
		return v.Bool(), nil
	case v.CanInt():
		return json.Number(strconv.FormatInt(v.Int(), 10)), nil
	case kind == reflect.Pointer && !v.IsNil():
		return generic(v.Elem())
	case kind == reflect.Slice && !v.IsNil() && v.Type().Elem().Kind() != reflect.Uint8:
		return genericList(v)
	case kind == reflect.Map && !v.IsNil():
		return genericMap(v)
	case v.Type() == timeType:
		if t, _ := reflect.TypeAssert[metav1.Time](v); !t.IsZero() {
			return t.UTC().Format(time.RFC3339), nil
		}
		return nil, nil
	case v.Type() == reflect.TypeFor[resource.Quantity]():
		q, _ := reflect.TypeAssert[resource.Quantity](v) // A copy, because String modifies it.
		return q.String(), nil
	case kind == reflect.Struct:
		if l := layoutOf(v.Type()); !l.encodesItself {
			return genericStruct(v, l)
		}
	}
	if v.CanAddr() {
		v = v.Addr()
	}
	data, err := json.Marshal(v.Interface())
	if err != nil {
		return nil, err
	}
	return decode(data)
}

func genericList(v reflect.Value) (_ any, err error) {
	out := make([]any, v.Len())
	for i := range out {
		if out[i], err = generic(v.Index(i)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func genericMap(v reflect.Value) (_ any, err error) {
	out := make(map[string]any, v.Len())
	for entry := v.MapRange(); entry.Next(); { //sim:unordered it fills a map
		if out[entry.Key().String()], err = generic(entry.Value()); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func genericStruct(v reflect.Value, l *layout) (_ any, err error) {
	present := make([]*field, 0, 32) // A map of the right size is much cheaper than one that grows.
	for _, f := range l.fields {
		if !f.omits(v.FieldByIndex(f.index)) {
			present = append(present, f)
		}
	}
	out := make(map[string]any, len(present))
	for _, f := range present {
		if out[f.name], err = generic(v.FieldByIndex(f.index)); err != nil {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
	}
	return out, nil
}

func decode(data []byte) (value any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	err = decoder.Decode(&value)
	return value, err
}
