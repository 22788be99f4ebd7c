package format

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"
)

// Schema is the JSON Schema of a scenario file with these kinds of steps, for editors: indented JSON with a final newline.
func Schema(kinds []Action) []byte {
	r := &jsonschema.Reflector{ExpandedStruct: true}
	schema := r.Reflect(&Scenario{})
	addKinds(r, schema, kinds)
	schema.Title = "Fauxkube scenario"
	schema.Description = "A simulated Kubernetes cluster, what happens to it, and what must hold."
	for _, name := range []string{"apiVersion", "kind"} {
		if property, ok := schema.Properties.Get(name); ok {
			property.Const = map[string]string{"apiVersion": APIVersion, "kind": Kind}[name]
		}
	}
	bound(schema)
	for _, part := range schema.Definitions { //sim:unordered each is changed by itself
		bound(part)
	}
	text, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("format: the schema cannot be encoded: %v", err))
	}
	return append(text, '\n')
}

// addKinds gives steps a property for each kind.
func addKinds(r *jsonschema.Reflector, schema *jsonschema.Schema, kinds []Action) {
	var fields []reflect.StructField
	for _, kind := range kinds {
		fields = append(fields, reflect.StructField{
			Name: strings.ToUpper(kind.Field()[:1]) + kind.Field()[1:], Type: reflect.TypeOf(kind),
			Tag: reflect.StructTag(fmt.Sprintf("json:%q jsonschema_description:%q", kind.Field()+",omitempty", kind.Description())),
		})
	}
	actions := r.ReflectFromType(reflect.StructOf(fields))
	for name, part := range actions.Definitions { //sim:unordered builds another map
		schema.Definitions[name] = part
	}
	properties, previous := schema.Definitions["Step"].Properties, "after"
	for kind := actions.Properties.Oldest(); kind != nil; kind = kind.Next() {
		properties.Set(kind.Key, kind.Value)
		if err := properties.MoveAfter(kind.Key, previous); err != nil {
			panic(fmt.Sprintf("format: a step has no property %s: %v", previous, err))
		}
		previous = kind.Key
	}
}

// bound states how many entries lists and mappings may have.
func bound(s *jsonschema.Schema) {
	if s == nil {
		return
	}
	most := uint64(maxEntries)
	if s.Type == "array" {
		s.MaxItems = &most
	}
	if s.Type == "object" && s.Properties == nil {
		s.MaxProperties = &most
	}
	bound(s.AdditionalProperties)
	for _, one := range s.OneOf {
		bound(one)
	}
	if s.Properties == nil {
		return
	}
	for property := s.Properties.Oldest(); property != nil; property = property.Next() {
		bound(property.Value)
	}
}

func textSchema(description string, examples ...any) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Description: description, Examples: examples}
}

func either(schemas ...*jsonschema.Schema) *jsonschema.Schema {
	return &jsonschema.Schema{OneOf: schemas}
}

// JSONSchema says how a duration is written.
func (Duration) JSONSchema() *jsonschema.Schema {
	return textSchema(fmt.Sprintf("simulated time, at most %.0fh", MaxDuration.Hours()), "500ms", "90s", "1m30s")
}

// JSONSchema says how a time is written.
func (Timestamp) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Format: "date-time"}
}

// JSONSchema says how a quantity is written.
func (Quantity) JSONSchema() *jsonschema.Schema {
	return either(textSchema("a Kubernetes quantity, at most 1Pi", "120Mi", "2Gi"), &jsonschema.Schema{Type: "integer", Minimum: "0", Maximum: json.Number(strconv.Itoa(maxBytes))})
}

// JSONSchema says how a bound is written.
func (Bound) JSONSchema() *jsonschema.Schema {
	return either(textSchema("a duration", "5s"), &jsonschema.Schema{Type: "number", Minimum: "-1e15", Maximum: "1e15"})
}

// JSONSchema says how seeds are written.
func (Seeds) JSONSchema() *jsonschema.Schema {
	return either(textSchema(fmt.Sprintf("a range or a list, at most %d in all", maxSeeds), "1-20", "1-3,7"), &jsonschema.Schema{Type: "integer", Minimum: "0", Maximum: json.Number(strconv.FormatInt(math.MaxInt64, 10))})
}

// JSONSchema says how a step is referred to.
func (After) JSONSchema() *jsonschema.Schema {
	return textSchema("a step's name, optionally followed by + and a delay", "ready+15s")
}

// JSONSchema says how commands are written.
func (Commands) JSONSchema() *jsonschema.Schema {
	line := &jsonschema.Schema{Type: "string"}
	return either(line, &jsonschema.Schema{Type: "array", Items: line})
}

// JSONSchema says what a kubelet may be.
func (Kubelet) JSONSchema() *jsonschema.Schema {
	stages := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), Required: []string{"stages"}, AdditionalProperties: jsonschema.FalseSchema}
	stages.Properties.Set("stages", textSchema("A file with KWOK's Stages."))
	return either(&jsonschema.Schema{Const: "real"}, stages)
}

// JSONSchema says how arguments are written.
func (Arguments) JSONSchema() *jsonschema.Schema {
	value := either(&jsonschema.Schema{Type: "string"}, &jsonschema.Schema{Type: "number", Minimum: "-1e15", Maximum: "1e15"}, &jsonschema.Schema{Type: "boolean"})
	argument := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), Required: []string{"name", "value"}, AdditionalProperties: jsonschema.FalseSchema}
	argument.Properties.Set("name", textSchema("The name of the argument, without the leading dashes."))
	argument.Properties.Set("value", &jsonschema.Schema{OneOf: value.OneOf, Description: "The value of the argument."})
	s := either(&jsonschema.Schema{Type: "object", AdditionalProperties: value}, &jsonschema.Schema{Type: "array", Items: argument})
	s.Description = "command-line arguments without their dashes, as in kubeadm's ClusterConfiguration: a mapping, or a list of {name, value}"
	return s
}

// JSONSchema says how a configuration is given.
func (Configuration) JSONSchema() *jsonschema.Schema {
	return either(&jsonschema.Schema{Type: "string"}, &jsonschema.Schema{Type: "object"})
}

// JSONSchema admits any object.
func (Raw) JSONSchema() *jsonschema.Schema { return &jsonschema.Schema{Type: "object"} }
