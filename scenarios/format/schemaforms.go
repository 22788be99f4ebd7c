package format

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"

	"github.com/invopop/jsonschema"
)

// formOf returns how a type is written in a file, or nil if that follows from its fields.
//
// The types have no methods for this. With a method that names jsonschema.Schema, each package that uses a scenario would compile that
// library's generic types again.
func formOf(t reflect.Type) *jsonschema.Schema {
	switch t {
	case reflect.TypeFor[Duration]():
		return textSchema(fmt.Sprintf("simulated time, at most %.0fh", MaxDuration.Hours()), "500ms", "90s", "1m30s")
	case reflect.TypeFor[Timestamp]():
		return &jsonschema.Schema{Type: "string", Format: "date-time"}
	case reflect.TypeFor[Quantity]():
		return either(textSchema("a Kubernetes quantity, at most 1Pi", "120Mi", "2Gi"), upTo("integer", maxBytes))
	case reflect.TypeFor[Cores]():
		return either(textSchema("an amount of CPU", "500m"), upTo("number", 10000))
	case reflect.TypeFor[Thousandths]():
		return either(textSchema("a Kubernetes quantity", "500m", "5k"), upTo("number", maxNumber))
	case reflect.TypeFor[Course[Quantity]](), reflect.TypeFor[Course[Cores]](), reflect.TypeFor[Course[Thousandths]]():
		amount, _ := t.Elem().FieldByName("Amount")
		return courseSchema(formOf(amount.Type))
	case reflect.TypeFor[Bound]():
		return either(textSchema("a duration", "5s"), numberSchema())
	case reflect.TypeFor[Seeds]():
		list := textSchema(fmt.Sprintf("a range or a list, at most %d in all", maxSeeds), "1-20", "1-3,7")
		return either(list, upTo("integer", math.MaxInt64))
	case reflect.TypeFor[After]():
		return textSchema("a step's name, optionally followed by + and a delay", "ready+15s")
	case reflect.TypeFor[Commands]():
		return linesSchema()
	case reflect.TypeFor[Choice]():
		fields := (&jsonschema.Reflector{DoNotReference: true, Anonymous: true, Mapper: formOf}).Reflect(&choiceFields{})
		fields.Version = ""
		return either(append(linesSchema().OneOf, fields)...)
	case reflect.TypeFor[Kubelet]():
		stages := objectSchema("stages")
		stages.Properties.Set("stages", textSchema("A file with KWOK's Stages."))
		return either(&jsonschema.Schema{Const: "real"}, stages)
	case reflect.TypeFor[Arguments]():
		return argumentsSchema()
	case reflect.TypeFor[Configuration]():
		return either(ofType("string"), ofType("object"))
	case reflect.TypeFor[Raw]():
		return ofType("object")
	case reflect.TypeFor[PatchValue]():
		return either(ofType("string"), numberSchema(), ofType("boolean"), ofType("array"), ofType("object"))
	}
	if t.Kind() == reflect.Struct && t.NumField() == 1 && t.Field(0).Anonymous { // It is written as the type that it embeds.
		return formOf(t.Field(0).Type)
	}
	return nil
}

func courseSchema(amount *jsonschema.Schema) *jsonschema.Schema {
	return either(append(slices.Clone(amount.OneOf), &jsonschema.Schema{
		Type: "object", Description: "amounts by the time since the start, beginning with 0s",
		MinProperties: new(uint64(1)), AdditionalProperties: amount,
	})...)
}

func argumentsSchema() *jsonschema.Schema {
	value := either(ofType("string"), numberSchema(), ofType("boolean"))
	argument := objectSchema("name", "value")
	argument.Properties.Set("name", textSchema("The name of the argument, without the leading dashes."))
	argument.Properties.Set("value", &jsonschema.Schema{OneOf: value.OneOf, Description: "The value of the argument."})
	s := either(&jsonschema.Schema{Type: "object", AdditionalProperties: value}, &jsonschema.Schema{Type: "array", Items: argument})
	s.Description = "command-line arguments without their dashes, as in kubeadm's ClusterConfiguration: a mapping, or a list of {name, value}"
	return s
}

// linesSchema admits a string or a list of strings.
func linesSchema() *jsonschema.Schema {
	return either(ofType("string"), &jsonschema.Schema{Type: "array", Items: ofType("string")})
}

// objectSchema admits only the properties that the caller sets.
func objectSchema(required ...string) *jsonschema.Schema {
	return &jsonschema.Schema{
		Type: "object", Properties: jsonschema.NewProperties(), Required: required, AdditionalProperties: jsonschema.FalseSchema,
	}
}

func textSchema(description string, examples ...any) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Description: description, Examples: examples}
}

func numberSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "number", Minimum: "-1e15", Maximum: "1e15"}
}

func upTo(jsonType string, most int64) *jsonschema.Schema {
	return &jsonschema.Schema{Type: jsonType, Minimum: "0", Maximum: json.Number(strconv.FormatInt(most, 10))}
}

func ofType(jsonType string) *jsonschema.Schema { return &jsonschema.Schema{Type: jsonType} }

func either(schemas ...*jsonschema.Schema) *jsonschema.Schema {
	return &jsonschema.Schema{OneOf: schemas}
}
