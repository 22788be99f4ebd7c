package schedulerperf

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/workloads/inputs/strict"
)

// Error is an error in a file.
type Error struct {
	File string
	Line int // 0 if unknown
	What string
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.File + ": " + e.What
	}
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.What)
}

// parse reads a YAML document.
func parse(file string, data []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil {
		return nil, yamlError(file, err)
	}
	if len(document.Content) == 0 {
		return nil, &Error{File: file, What: "the file is empty"}
	}
	return document.Content[0], nil
}

var yamlLine = regexp.MustCompile(`line (\d+): `)

// yamlError extracts the line from the parser's message.
func yamlError(file string, err error) *Error {
	text := strings.TrimPrefix(strings.TrimPrefix(err.Error(), "yaml: unmarshal errors:\n  "), "yaml: ")
	e := &Error{File: file, What: text}
	if m := yamlLine.FindStringSubmatch(text); m != nil {
		e.Line, _ = strconv.Atoi(m[1])
		e.What = strings.Replace(text, m[0], "", 1)
	}
	return e
}

// decode decodes a node into out, which must be a pointer. The case of field names does not matter.
func decode(file string, n *yaml.Node, out any) error {
	if err := checkFields(file, n, reflect.TypeOf(out).Elem(), strict.AnyCase); err != nil {
		return err
	}
	return decodeKnown(file, n, out)
}

// decodeKnown is like decode, but ignores unknown fields.
func decodeKnown(file string, n *yaml.Node, out any) error {
	var plain any
	if err := n.Decode(&plain); err != nil {
		return yamlError(file, err)
	}
	data, err := json.Marshal(plain)
	if err != nil {
		return &Error{file, n.Line, err.Error()}
	}
	err = stablejson.Unmarshal(data, out)
	var mistyped *json.UnmarshalTypeError
	switch {
	case errors.As(err, &mistyped):
		field := strings.ReplaceAll(mistyped.Field, embedded, "")
		return &Error{file, lineOf(n, field), fmt.Sprintf("%s: want a value of type %s, got a %s", field, mistyped.Type, mistyped.Value)}
	case err != nil:
		return &Error{file, n.Line, err.Error()}
	}
	return nil
}

// embedded is encoding/json's prefix for the fields of the embedded type amount.
const embedded = "amount."

// lineOf returns the line of a field. If the path does not exist completely, it returns the line of the last existing
// part.
func lineOf(n *yaml.Node, path string) int {
	for name := range strings.SplitSeq(path, ".") {
		next := childOf(n, name)
		if next == nil {
			break
		}
		n = next
	}
	return n.Line
}

func childOf(n *yaml.Node, name string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if strings.EqualFold(n.Content[i].Value, name) {
			return n.Content[i+1]
		}
	}
	return nil
}

// checkFields refuses unknown fields. It leaves the values to encoding/json, with which upstream reads them.
func checkFields(file string, n *yaml.Node, t reflect.Type, lookup func(reflect.Type, string) (reflect.StructField, bool)) error {
	d := strict.Decoder{
		Lookup: lookup,
		Leaf:   func(*yaml.Node, string, reflect.Value) error { return nil },
		Unknown: func(key, _ *yaml.Node, path string, in reflect.Value) error {
			known := strings.Join(strict.Names(in.Type()), ", ")
			return &Error{file, key.Line, fmt.Sprintf("unknown field %q; want one of %s", path, known)}
		},
	}
	d.Value = func(n *yaml.Node, path string, v reflect.Value) error {
		if _, decodesItself := v.Addr().Interface().(json.Unmarshaler); decodesItself {
			return nil
		}
		return d.Decode(n, path, v)
	}
	return d.Value(n, "", reflect.New(t).Elem())
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
