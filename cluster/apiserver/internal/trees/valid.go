package trees

import (
	"slices"

	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

// Checker tells whether values are valid for an OpenAPI schema. It walks ordinary maps and lists itself, asks upstream's validator about
// everything else, and remembers the texts and numbers that have passed. It is not safe for concurrent use.
type Checker struct {
	schema *spec.Schema
	// parts has the checkers of the properties that have been needed. rest is that of items or of other fields.
	parts    map[string]*Checker
	rest     *Checker
	upstream *validate.SchemaValidator
	passed   map[any]bool
}

// A checker remembers at most maxPassed values, and no text longer than maxPassedBytes.
const maxPassed, maxPassedBytes = 256, 512

// NewChecker returns the checker of a schema, which must not be modified.
func NewChecker(s *spec.Schema) *Checker { return &Checker{schema: s} }

// Valid reports whether upstream's validator finds no error in a value, even without ratcheting.
func (c *Checker) Valid(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		if c.isOrdinary("object") {
			return c.validMap(v)
		}
	case []any:
		if s := c.schema; c.isOrdinary("array") && s.Items != nil && s.Items.Schema != nil {
			items := c.restFor(s.Items.Schema)
			return within(len(v), s.MinItems, s.MaxItems) && !slices.ContainsFunc(v, func(item any) bool { return !items.Valid(item) })
		}
	case string:
		if len(v) <= maxPassedBytes {
			return c.validScalar(value)
		}
	case int64, bool:
		return c.validScalar(value)
	}
	return c.ask(value)
}

// Property returns the checker of a property, or nil if the schema has none of that name.
func (c *Checker) Property(name string) *Checker {
	part := c.parts[name]
	if part != nil {
		return part
	}
	if _, has := c.schema.Properties[name]; has {
		if c.parts == nil {
			c.parts = map[string]*Checker{}
		}
		part = NewChecker(new(c.schema.Properties[name]))
		c.parts[name] = part
	}
	return part
}

// isOrdinary reports whether the schema has a type, and none of the keywords that Valid leaves to upstream.
func (c *Checker) isOrdinary(kind string) bool {
	s := c.schema
	return len(s.Type) == 1 && s.Type[0] == kind && s.Format == "" && s.Not == nil && !s.UniqueItems && s.AdditionalItems == nil &&
		len(s.Enum)+len(s.AllOf)+len(s.AnyOf)+len(s.OneOf)+len(s.Dependencies)+len(s.PatternProperties) == 0 &&
		(s.AdditionalProperties == nil || s.AdditionalProperties.Allows) && (s.Items == nil || len(s.Items.Schemas) == 0)
}

func (c *Checker) validMap(fields map[string]any) bool {
	s := c.schema
	for _, name := range s.Required {
		if _, has := fields[name]; !has {
			return false
		}
	}
	for name, field := range fields { //sim:unordered any of them decides
		part := c.Property(name)
		if part == nil && s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
			part = c.restFor(s.AdditionalProperties.Schema)
		}
		if part != nil && !part.Valid(field) {
			return false
		}
	}
	return within(len(fields), s.MinProperties, s.MaxProperties)
}

func (c *Checker) restFor(s *spec.Schema) *Checker {
	if c.rest == nil {
		c.rest = NewChecker(s)
	}
	return c.rest
}

func within(n int, least, most *int64) bool {
	return (least == nil || int64(n) >= *least) && (most == nil || int64(n) <= *most)
}

func (c *Checker) validScalar(value any) bool {
	if c.passed[value] {
		return true
	}
	if !c.ask(value) {
		return false
	}
	if c.passed == nil || len(c.passed) == maxPassed {
		c.passed = map[any]bool{}
	}
	c.passed[value] = true
	return true
}

func (c *Checker) ask(value any) bool {
	if c.upstream == nil {
		c.upstream = validate.NewSchemaValidator(c.schema, nil, "", strfmt.Default)
	}
	return c.upstream.Validate(value).IsValid()
}
