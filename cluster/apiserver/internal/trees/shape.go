package trees

import (
	"slices"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// Shape is what pruning and defaulting need of a schema. It is never modified.
type Shape struct {
	properties map[string]*Shape
	// others is for the other fields of a map, and items for those of a list. Either may be nil.
	others, items *Shape
	// defaulted are the properties that have defaults.
	defaulted []string
	// open says that fields and items without a schema are kept.
	open, nullable, embedded bool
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
	}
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
