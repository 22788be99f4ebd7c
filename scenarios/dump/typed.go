package dump

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// typedDecoder decodes JSON without white space into the types of k8s.io/api. Its result is that of sigs.k8s.io/json followed by
// api.NormaliseTimes, in about half the time, and equal strings share their memory. It has no errors: it gives up on anything
// unusual, and the caller then uses the library.
// It saves 22 % of the processor time in which a twin of 1500 pods starts from kubectl's JSON (the median of nine pairs of runs).
type typedDecoder struct {
	// rest is the text that is not decoded yet.
	rest    []byte
	depth   int
	strings map[string]string
	plans   map[reflect.Type]*plan
}

// plan is what the decoder needs to know about a type.
type plan struct {
	decode func(d *typedDecoder, v reflect.Value, p *plan) bool
	// element is that of a pointer, a slice or a map, and fields are those of a struct.
	element *plan
	fields  map[string]fieldPlan
}

type fieldPlan struct {
	*plan
	index []int
}

const (
	maxDepth = 200
	// maxSharedBytes is the length of an image with its digest. Longer strings are seldom repeated.
	maxSharedBytes = 200
)

// decode reports whether it has filled out, which must point to a zero value.
func (d *typedDecoder) decode(text []byte, out any) bool {
	if d.plans == nil {
		d.plans, d.strings = map[reflect.Type]*plan{}, map[string]string{}
	}
	v := reflect.ValueOf(out).Elem()
	d.rest, d.depth = text, 0
	return d.value(v, d.planOf(v.Type())) && len(d.rest) == 0
}

func (d *typedDecoder) planOf(t reflect.Type) *plan {
	if p := d.plans[t]; p != nil {
		return p
	}
	p := &plan{decode: (*typedDecoder).byLibrary}
	d.plans[t] = p
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[metav1.Time]():
		p.decode = (*typedDecoder).time
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
		p.decode = (*typedDecoder).byMethod
	case kind == reflect.String:
		p.decode = (*typedDecoder).text
	case kind == reflect.Bool:
		p.decode = (*typedDecoder).boolean
	case kind == reflect.Int32, kind == reflect.Int64:
		p.decode = (*typedDecoder).integer
	case kind == reflect.Pointer:
		p.decode, p.element = (*typedDecoder).pointer, d.planOf(t.Elem())
	case kind == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
		p.decode, p.element = (*typedDecoder).slice, d.planOf(t.Elem())
	case kind == reflect.Map && t.Key().Kind() == reflect.String:
		p.decode, p.element = (*typedDecoder).mapping, d.planOf(t.Elem())
	case kind == reflect.Struct:
		p.decode, p.fields = (*typedDecoder).structure, map[string]fieldPlan{}
		d.addFields(p, t, nil)
	}
	return p
}

func (d *typedDecoder) addFields(p *plan, t reflect.Type, outer []int) {
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		index := append(outer[:len(outer):len(outer)], f.Index...)
		if name == "" && f.Anonymous {
			d.addFields(p, f.Type, index)
		} else if name != "" && name != "-" {
			p.fields[name] = fieldPlan{d.planOf(f.Type), index}
		}
	}
}

func (d *typedDecoder) value(v reflect.Value, p *plan) bool {
	if d.skip("null") {
		return true
	}
	d.depth++
	ok := d.depth < maxDepth && p.decode(d, v, p)
	d.depth--
	return ok
}

// skip consumes a text if it comes next.
func (d *typedDecoder) skip(text string) bool {
	if len(d.rest) < len(text) || d.rest[0] != text[0] || string(d.rest[:len(text)]) != text {
		return false
	}
	d.rest = d.rest[len(text):]
	return true
}

// raw consumes any value. It returns nil if that is not valid.
func (d *typedDecoder) raw() (value []byte) {
	if end := valueEnd(d.rest, 0); end > 0 && json.Valid(d.rest[:end]) {
		value, d.rest = d.rest[:end], d.rest[end:]
	}
	return value
}

// quoted consumes a string, and returns its content.
func (d *typedDecoder) quoted() ([]byte, bool) {
	if len(d.rest) == 0 || d.rest[0] != '"' {
		return nil, false
	}
	for i, c := range d.rest[1:] {
		if c == '"' {
			content := d.rest[1 : i+1]
			d.rest = d.rest[i+2:]
			return content, true
		}
		if c == '\\' || c < ' ' || c > '~' {
			break
		}
	}
	var unescaped string
	err := json.Unmarshal(d.raw(), &unescaped)
	return []byte(unescaped), err == nil
}

func (d *typedDecoder) shared(content []byte) string {
	if len(content) > maxSharedBytes {
		return string(content)
	}
	text, known := d.strings[string(content)]
	if !known {
		text = string(content)
		d.strings[text] = text
	}
	return text
}

// each consumes the elements between two brackets.
func (d *typedDecoder) each(opening, closing string, element func() bool) bool {
	if !d.skip(opening) {
		return false
	}
	if d.skip(closing) {
		return true
	}
	for element() {
		if !d.skip(",") {
			return d.skip(closing)
		}
	}
	return false
}

func (d *typedDecoder) structure(v reflect.Value, p *plan) bool {
	return d.each("{", "}", func() bool {
		key, ok := d.quoted()
		if !ok || !d.skip(":") {
			return false
		}
		if field, known := p.fields[string(key)]; known {
			return d.value(v.FieldByIndex(field.index), field.plan)
		}
		return d.raw() != nil
	})
}

func (d *typedDecoder) mapping(v reflect.Value, p *plan) bool {
	v.Set(reflect.MakeMap(v.Type()))
	key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
	return d.each("{", "}", func() bool {
		element.SetZero()
		ok := d.text(key, nil) && d.skip(":") && d.value(element, p.element)
		v.SetMapIndex(key, element)
		return ok
	})
}

func (d *typedDecoder) slice(v reflect.Value, p *plan) bool {
	if d.skip("[]") {
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
		return true
	}
	v.SetZero()
	return d.each("[", "]", func() bool {
		n := v.Len()
		v.Grow(1)
		v.SetLen(n + 1)
		return d.value(v.Index(n), p.element)
	})
}

func (d *typedDecoder) pointer(v reflect.Value, p *plan) bool {
	v.Set(reflect.New(v.Type().Elem()))
	return d.value(v.Elem(), p.element)
}

func (d *typedDecoder) text(v reflect.Value, _ *plan) bool {
	content, ok := d.quoted()
	v.SetString(d.shared(content))
	return ok
}

func (d *typedDecoder) boolean(v reflect.Value, _ *plan) bool {
	v.SetBool(d.skip("true"))
	return v.Bool() || d.skip("false")
}

func (d *typedDecoder) integer(v reflect.Value, _ *plan) bool {
	end := max(bytes.IndexAny(d.rest, ",]}"), 0)
	n, err := strconv.ParseInt(string(d.rest[:end]), 10, v.Type().Bits())
	v.SetInt(n)
	d.rest = d.rest[end:]
	return err == nil
}

func (d *typedDecoder) time(v reflect.Value, _ *plan) bool {
	content, ok := d.quoted()
	t, err := time.Parse(time.RFC3339, string(content))
	v.Addr().Interface().(*metav1.Time).Time = t.UTC()
	return ok && err == nil
}

func (d *typedDecoder) byMethod(v reflect.Value, _ *plan) bool {
	out, raw := v.Addr().Interface().(json.Unmarshaler), d.raw()
	if raw == nil || out.UnmarshalJSON(raw) != nil {
		return false
	}
	if t, ok := out.(*metav1.MicroTime); ok {
		t.Time = t.UTC()
	}
	return true
}

func (d *typedDecoder) byLibrary(v reflect.Value, _ *plan) bool {
	return json.Unmarshal(d.raw(), v.Addr().Interface()) == nil
}
