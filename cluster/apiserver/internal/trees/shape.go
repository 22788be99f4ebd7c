package trees

import (
	"slices"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// Shape is what pruning, defaulting and the checks of sets need of a schema. It is never modified.
type Shape struct {
	properties map[string]*Shape
	// others is for the other fields of a map, and items for those of a list. Either may be nil.
	others, items *Shape
	// defaulted are the properties that have defaults.
	defaulted []string
	// open says that fields and items without a schema are kept.
	open, nullable, embedded bool
	// unique says that the items of a list must differ: in their keys, if there are any. hasUnique says so of this value or one in it.
	unique, hasUnique bool
	keys              []string
}

// NewShape returns the shape of a schema, or nil for none.
func NewShape(s *structuralschema.Structural) *Shape {
	if s == nil {
		return nil
	}
	n := &Shape{items: NewShape(s.Items), open: s.XPreserveUnknownFields && s.AdditionalProperties == nil, nullable: s.Nullable, embedded: s.XEmbeddedResource}
	if s.AdditionalProperties != nil {
		n.others = NewShape(s.AdditionalProperties.Structural)
	}
	if len(s.Properties) > 0 {
		n.properties = make(map[string]*Shape, len(s.Properties))
	}
	for name, property := range s.Properties { //sim:unordered the order of defaulted decides nothing
		if n.properties[name] = NewShape(&property); property.Default.Object != nil {
			n.defaulted = append(n.defaulted, name)
		}
		n.hasUnique = n.hasUnique || n.properties[name].hasUnique
	}
	if s.XListType != nil && *s.XListType != "atomic" {
		n.unique, n.keys = true, s.XListMapKeys
	}
	n.hasUnique = n.hasUnique || n.unique || n.items != nil && n.items.hasUnique || n.others != nil && n.others.hasUnique
	return n
}

// Fits reports whether it is certain that pruning, defaulting and the coercion of embedded resources leave a value as it is.
func (n *Shape) Fits(value any) bool {
	switch v := value.(type) {
	case string, int64, float64, bool:
		return true
	case nil:
		return n.nullable
	case []any:
		return !slices.ContainsFunc(v, func(item any) bool { return !n.partFits(n.items, item) })
	case map[string]any:
		if n.embedded || slices.ContainsFunc(n.defaulted, func(name string) bool { return v[name] == nil }) {
			return false
		}
		for name, field := range v { //sim:unordered any of them decides
			part := n.properties[name]
			if part == nil {
				part = n.others
			}
			if !n.partFits(part, field) {
				return false
			}
		}
		return true
	}
	return false
}

func (n *Shape) partFits(part *Shape, value any) bool {
	if part == nil {
		return n.open && Plain(value)
	}
	return part.Fits(value)
}

// HasNoDuplicates reports whether it is certain that no list of the type set or map in a value repeats an item.
func (n *Shape) HasNoDuplicates(value any) bool {
	if n == nil || !n.hasUnique {
		return true
	}
	switch v := value.(type) {
	case []any:
		return (!n.unique || n.differ(v)) && !slices.ContainsFunc(v, func(item any) bool { return !n.items.HasNoDuplicates(item) })
	case map[string]any:
		for name, field := range v { //sim:unordered any of them decides
			if !n.properties[name].HasNoDuplicates(field) || !n.others.HasNoDuplicates(field) {
				return false
			}
		}
	}
	return true
}

// differ reports whether a short list has different texts, as its items or as their first keys.
func (n *Shape) differ(items []any) bool {
	const short = 16
	seen := make([]string, 0, short)
	for _, item := range items {
		if len(n.keys) > 0 {
			fields, _ := item.(map[string]any)
			item = fields[n.keys[0]]
		}
		text, isText := item.(string)
		if !isText || len(seen) == short || slices.Contains(seen, text) {
			return false
		}
		seen = append(seen, text)
	}
	return true
}
