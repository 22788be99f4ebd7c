package variation

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

type (
	// Value is a value of a decoded YAML or JSON document. nil stands for a field that is not set.
	Value = any
	// Tree is a mapping of such a document.
	Tree = map[string]Value
)

// Path leads to a value in a tree.
type Path []Segment

// Segment is a key of a mapping, or an item of a list.
type Segment struct {
	// Name is the key, or the name of the item. An item without a name is found by its Index.
	Name   string
	IsItem bool
	Index  int
}

// Below returns the path followed by some keys.
func (p Path) Below(keys ...string) Path {
	below := slices.Clone(p)
	for _, key := range keys {
		below = append(below, Segment{Name: key})
	}
	return below
}

// Keys returns the path without its items, as in spec.containers.image.
func (p Path) Keys() string {
	var keys []string
	for _, s := range p {
		if !s.IsItem {
			keys = append(keys, s.Name)
		}
	}
	return strings.Join(keys, ".")
}

// Last returns the end of a path that is not empty.
func (p Path) Last() Segment { return p[len(p)-1] }

// Field is a value with its place.
type Field struct {
	Path  Path
	Value Value
}

// Children returns the entries of a mapping, sorted by key, or the items of a list.
func (f Field) Children() (all []Field) {
	switch value := f.Value.(type) {
	case Tree:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = append(all, f.At(key))
		}
	case []Value:
		for i, item := range value {
			segment := Segment{Name: nameOf(item), IsItem: true, Index: i}
			all = append(all, Field{Path: append(slices.Clone(f.Path), segment), Value: item})
		}
	}
	return all
}

// At returns the field below some keys. It need not be set.
func (f Field) At(keys ...string) Field {
	return Field{Path: f.Path.Below(keys...), Value: Get(f.Value, Path{}.Below(keys...))}
}

// IsList reports whether the value is a list.
func (f Field) IsList() bool {
	_, is := f.Value.([]Value)
	return is
}

// Set returns the edit that gives the field another value, or removes it for nil.
func (f Field) Set(to Value) Edit { return Edit{Field: f, To: to} }

// nameOf returns what identifies an item of a list, or "".
func nameOf(item Value) string {
	if fields, isMapping := item.(Tree); isMapping {
		item = fields["name"]
	}
	name, _ := item.(string)
	return name
}

// indexIn returns the position of an item, or -1.
func (s Segment) indexIn(list []Value) int {
	switch {
	case s.Name != "":
		return slices.IndexFunc(list, func(item Value) bool { return nameOf(item) == s.Name })
	case s.Index < len(list):
		return s.Index
	}
	return -1
}

// Get returns the value at a path, or nil.
func Get(in Value, p Path) Value {
	if len(p) == 0 {
		return in
	}
	if !p[0].IsItem {
		fields, _ := in.(Tree)
		return Get(fields[p[0].Name], p[1:])
	}
	list, _ := in.([]Value)
	if i := p[0].indexIn(list); i >= 0 {
		return Get(list[i], p[1:])
	}
	return nil
}

// Edit replaces one value of a field by another.
type Edit struct {
	Field
	To Value
}

// Apply edits a document, if the field has the edit's old value in it. It modifies only the document's top level in place.
func (e Edit) Apply(document Tree) {
	if !reflect.DeepEqual(Get(document, e.Path), e.Value) {
		return
	}
	edited, _ := with(document, e.Path, e.To).(Tree)
	clear(document)
	maps.Copy(document, edited)
}

// with returns a copy of a value in which a path leads to another value. It adds mappings on the way, but no items.
func with(in Value, p Path, to Value) Value {
	if len(p) == 0 {
		return to
	}
	if p[0].IsItem {
		return withItem(in, p, to)
	}
	old, _ := in.(Tree)
	fields := Tree{}
	maps.Copy(fields, old)
	fields[p[0].Name] = with(old[p[0].Name], p[1:], to)
	if fields[p[0].Name] == nil {
		delete(fields, p[0].Name)
	}
	return fields
}

func withItem(in Value, p Path, to Value) Value {
	list, _ := in.([]Value)
	i := p[0].indexIn(list)
	if i < 0 {
		return in
	}
	list = slices.Clone(list)
	list[i] = with(list[i], p[1:], to)
	if list[i] == nil {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// Undo returns the edits that turn a field back into an earlier value. A list whose items differ in number or names is one edit.
func Undo(now Field, earlier Value) (all []Edit) {
	if reflect.DeepEqual(now.Value, earlier) {
		return nil
	}
	before := Field{Path: now.Path, Value: earlier}
	fields, isMapping := now.Value.(Tree)
	oldFields, wasMapping := earlier.(Tree)
	isSameItem := func(a, b Field) bool { return a.Path.Last() == b.Path.Last() }
	switch {
	case isMapping && wasMapping:
		both := maps.Clone(fields)
		maps.Copy(both, oldFields)
		for _, key := range slices.Sorted(maps.Keys(both)) {
			all = append(all, Undo(now.At(key), oldFields[key])...)
		}
	case now.IsList() && before.IsList() && slices.EqualFunc(now.Children(), before.Children(), isSameItem):
		oldItems := before.Children()
		for i, item := range now.Children() {
			all = append(all, Undo(item, oldItems[i].Value)...)
		}
	default:
		all = append(all, now.Set(earlier))
	}
	return all
}
