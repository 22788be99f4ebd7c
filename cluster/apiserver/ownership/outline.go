package ownership

import (
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v6/schema"

	"github.com/fauxkube/fauxkube/sim/content"
)

// outline is the JSON of the documents of one write, with numbered placeholders for texts and integers. The library only copies such values
// and compares those at the same path, so it decides alike for all writes with the same outline. The keys of list items stay as they are,
// because they are parts of paths.
type outline struct {
	schema *schema.Schema
	data   []byte
	// values has what each placeholder stands for, and numbers is its index.
	values  []any
	numbers map[placed]int
	// failed says that a document has no outline.
	failed bool
}

// placed is a value, and the hash of its path.
type placed struct {
	path  uint64
	value any
}

// The placeholder with the number n is the text textMark followed by n, or the integer integerMark+n.
const (
	textMark    = "#"
	integerMark = 1 << 40
)

// maxOutlineBytes limits the memory of one result.
const maxOutlineBytes = 16 << 10

// document appends a tree, and returns where it begins.
func (o *outline) document(tree map[string]any, t schema.TypeRef) (start int) {
	start = len(o.data)
	atom, _ := o.schema.Resolve(t)
	o.fields(tree, atom.Map, 0, rootKeys)
	return start
}

// rootKeys are the fields that the library reads.
var rootKeys = []string{"apiVersion", "kind"}

// value appends a value. keys are those of its fields that stay as they are.
func (o *outline) value(value any, t schema.TypeRef, path uint64, keys []string) {
	switch v := value.(type) {
	case map[string]any:
		atom, _ := o.schema.Resolve(t)
		o.fields(v, atom.Map, path, keys)
	case []any:
		atom, _ := o.schema.Resolve(t)
		o.items(v, atom.List, path)
	case string:
		if v == "" { // The library asks whether an object has a UID.
			o.literal(value)
			return
		}
		o.data = append(strconv.AppendInt(append(o.data, `"`+textMark...), o.number(path, value), 10), '"')
	case int64:
		o.data = strconv.AppendInt(o.data, integerMark+o.number(path, value), 10)
	default:
		o.literal(value)
	}
}

func (o *outline) number(path uint64, value any) int64 {
	n, known := o.numbers[placed{path, value}]
	if !known {
		n = len(o.values)
		o.values, o.numbers[placed{path, value}] = append(o.values, value), n
	}
	return int64(n)
}

func (o *outline) fields(fields map[string]any, t *schema.Map, path uint64, keys []string) {
	if o.failed = o.failed || fields == nil || t == nil || len(o.data) > maxOutlineBytes; o.failed {
		return
	}
	const usualFields = 16
	names := make([]string, 0, usualFields)
	for name := range fields { //sim:unordered they are sorted below
		names = append(names, name)
	}
	slices.Sort(names)
	o.data = append(o.data, '{')
	for i, name := range names {
		o.separate(i)
		o.text(name)
		if o.data = append(o.data, ':'); slices.Contains(keys, name) {
			o.literal(fields[name])
		} else if field, declared := t.FindField(name); declared {
			o.value(fields[name], field.Type, content.Text(path, name), nil)
		} else {
			o.value(fields[name], t.ElementType, content.Text(path, name), nil)
		}
	}
	o.data = append(o.data, '}')
}

func (o *outline) items(items []any, t *schema.List, path uint64) {
	if o.failed = o.failed || items == nil || t == nil || len(o.data) > maxOutlineBytes; o.failed {
		return
	}
	o.data = append(o.data, '[')
	for i, item := range items {
		switch o.separate(i); {
		case t.ElementRelationship != schema.Associative:
			o.value(item, t.ElementType, content.Mix(path, uint64(i)), nil)
		case len(t.Keys) == 0:
			o.literal(item)
		default:
			o.value(item, t.ElementType, o.pathOf(item, t.Keys, path), t.Keys)
		}
	}
	o.data = append(o.data, ']')
}

// pathOf returns the path of a list item. It fails if a key is missing, because the library would use its default.
func (o *outline) pathOf(item any, keys []string, path uint64) uint64 {
	fields, _ := item.(map[string]any)
	for _, key := range keys {
		switch v := fields[key].(type) {
		case string:
			path = content.Text(path, v)
		case int64:
			path = content.Mix(path, uint64(v))
		default:
			o.failed = true
		}
	}
	return path
}

func (o *outline) separate(i int) {
	if i > 0 {
		o.data = append(o.data, ',')
	}
}

// literal appends a value that stays as it is. It must not look like a placeholder.
func (o *outline) literal(value any) {
	switch v := value.(type) {
	case nil:
		o.data = append(o.data, "null"...)
	case bool:
		o.data = strconv.AppendBool(o.data, v)
	case int64:
		o.data, o.failed = strconv.AppendInt(o.data, v, 10), o.failed || v >= integerMark
	case string:
		o.text(v)
		o.failed = o.failed || strings.HasPrefix(v, textMark)
	default:
		o.failed = true
	}
}

func (o *outline) text(text string) {
	o.failed = o.failed || strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' })
	o.data = append(append(append(o.data, '"'), text...), '"')
}

// filled returns a copy of a tree, with values in place of its placeholders.
func (o *outline) filled(value any) any {
	switch v := value.(type) {
	case map[string]any:
		if v == nil {
			break
		}
		fields := make(map[string]any, len(v))
		for name, field := range v { //sim:unordered it fills a map
			fields[name] = o.filled(field)
		}
		return fields
	case []any:
		items := slices.Clone(v)
		for i := range items {
			items[i] = o.filled(items[i])
		}
		return items
	case string:
		if digits, marked := strings.CutPrefix(v, textMark); marked {
			n, _ := strconv.Atoi(digits) // value has written it.
			return o.values[n]
		}
	case int64:
		if v >= integerMark {
			return o.values[v-integerMark]
		}
	}
	return value
}
