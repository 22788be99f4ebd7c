package clusterloader

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs/strict"
)

// document is a YAML file, or the output of a template.
type document struct {
	file string
	text []byte
	// lines has the template's line for each line of text. It is nil if the file is no template.
	lines []int
}

// place is a field of a document.
type place struct {
	in *document
	// path has the keys, and indexes in brackets.
	path []string
}

func (p place) field(name string) place { return place{p.in, append(slices.Clip(p.path), name)} }

func (p place) index(i int) place { return p.field(fmt.Sprintf("[%d]", i)) }

func (p place) errorf(text string, args ...any) error {
	field := strings.ReplaceAll(strings.Join(p.path, "."), ".[", "[")
	return &format.Error{File: p.in.file, Line: p.line(), Field: field, What: fmt.Sprintf(text, args...)}
}

// line returns the line of the field, or of its nearest parent that the file has.
func (p place) line() int {
	var root yaml.Node
	if yaml.Unmarshal(p.in.text, &root) != nil || len(root.Content) == 0 {
		return 0
	}
	n, line := root.Content[0], 0
	for _, name := range p.path {
		var next *yaml.Node
		for i, child := range n.Content {
			if n.Kind == yaml.SequenceNode && name == fmt.Sprintf("[%d]", i) {
				next, line = child, child.Line
			} else if n.Kind == yaml.MappingNode && i%2 == 0 && strings.EqualFold(child.Value, name) {
				next, line = n.Content[i+1], child.Line
			}
		}
		if n = next; n == nil {
			break
		}
	}
	return p.in.sourceLine(line)
}

func (d *document) sourceLine(line int) int {
	if len(d.lines) == 0 || line == 0 {
		return line
	}
	return d.lines[min(line, len(d.lines))-1]
}

var yamlLine = regexp.MustCompile(`^.*?yaml: line (\d+): `)

// syntaxError moves the line in an error of the YAML parser to the template.
func (d *document) syntaxError(err error) error {
	e := &format.Error{File: d.file, What: err.Error(), Cause: err}
	if m := yamlLine.FindStringSubmatch(e.What); m != nil { //wording:allow The parser has no other way to say the line.
		line, _ := strconv.Atoi(m[1]) // The pattern matches only digits.
		e.Line, e.What = d.sourceLine(line), e.What[len(m[0]):]
	}
	return e
}

// decoder fills structs from YAML as encoding/json would, but says where a mistake is.
type decoder struct {
	// ignored has an error for each unknown field.
	ignored []error
}

func (d *decoder) document(doc *document, into any) error {
	data, err := sigsyaml.YAMLToJSON(doc.text)
	if err != nil {
		return doc.syntaxError(err)
	}
	var value any
	if err := json.Unmarshal(data, &value); err != nil {
		return doc.syntaxError(err)
	}
	if all, err := api.Documents(doc.text); err == nil && len(all) > 1 {
		d.ignored = append(d.ignored, &format.Error{File: doc.file, What: "only the first YAML document is read, as by ClusterLoader2"})
	}
	if _, err := sigsyaml.YAMLToJSONStrict(doc.text); err != nil {
		d.ignored = append(d.ignored, &format.Error{File: doc.file, What: "a key is given twice, and only its last value is read, as by ClusterLoader2"})
	}
	return d.decode(place{in: doc}, value, reflect.ValueOf(into).Elem())
}

// placed is a value with the types that ClusterLoader2's parser gives it.
type placed struct {
	at    place
	value any
}

// node returns the outermost level of a value, and adds what that node and its children stand for to all.
func (p placed) node(all map[*yaml.Node]placed) *yaml.Node {
	add := func(p placed) *yaml.Node {
		n := &yaml.Node{}
		all[n] = p
		return n
	}
	n := add(p)
	switch value := p.value.(type) {
	case []any:
		n.Kind = yaml.SequenceNode
		for i, item := range value {
			n.Content = append(n.Content, add(placed{p.at.index(i), item}))
		}
	case map[string]any:
		n.Kind = yaml.MappingNode
		for _, name := range slices.Sorted(maps.Keys(value)) {
			n.Content = append(n.Content, &yaml.Node{Value: name}, add(placed{p.at.field(name), value[name]}))
		}
	}
	return n
}

func (d *decoder) decode(at place, value any, into reflect.Value) error {
	root := &yaml.Node{}
	all := map[*yaml.Node]placed{root: {at, value}}
	rules := strict.Decoder{
		Lookup:  fieldByName,
		Leaf:    func(n *yaml.Node, _ string, v reflect.Value) error { return decodeLeaf(all[n].at, all[n].value, v) },
		Unknown: func(_, n *yaml.Node, _ string, _ reflect.Value) error { d.ignore(all[n].at); return nil },
	}
	rules.Value = func(n *yaml.Node, path string, v reflect.Value) error {
		if all[n].value == nil {
			return nil
		}
		if list, ok := all[n].value.([]any); ok && v.Kind() == reflect.Slice && slices.Contains(list, nil) {
			return all[n].at.index(slices.Index(list, nil)).errorf("the entry is empty")
		}
		return rules.Decode(all[n].node(all), path, v)
	}
	return rules.Value(root, "", into)
}

func fieldByName(t reflect.Type, key string) (reflect.StructField, bool) {
	field, ok := t.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, key) })
	return field, ok && field.IsExported()
}

func decodeLeaf(at place, value any, into reflect.Value) error {
	switch into.Kind() {
	case reflect.Interface:
		into.Set(reflect.ValueOf(value))
		return nil
	case reflect.Slice:
		return at.errorf("want a list")
	case reflect.Struct, reflect.Map:
		return at.errorf("want a mapping")
	default:
		return decodeScalar(at, value, into)
	}
}

// maxIgnored limits the list of ignored fields, because finding a line parses the file.
const maxIgnored = 100

func (d *decoder) ignore(at place) {
	if len(d.ignored) < maxIgnored {
		d.ignored = append(d.ignored, at.errorf("the field has no effect"))
	}
}

// decodeScalar also takes numbers and booleans in quotes, as the parameters of measurements may have them.
func decodeScalar(at place, value any, into reflect.Value) error {
	text, isText := value.(string)
	if !isText {
		text = fmt.Sprint(value)
	}
	switch into.Interface().(type) {
	case time.Duration:
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 || d > format.MaxDuration {
			return at.errorf("%q: want a duration such as 90s, of at most a year", text)
		}
		into.SetInt(int64(d))
	case bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return at.errorf("%q: want true or false", text)
		}
		into.SetBool(b)
	case int, float64:
		n, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(n) || n < 0 || n > math.MaxInt32 {
			return at.errorf("%q: want a number from 0 to %d", text, math.MaxInt32)
		}
		into.Set(reflect.ValueOf(n).Convert(into.Type()))
	default:
		if !isText {
			return at.errorf("%s: want a text", text)
		}
		into.SetString(text)
	}
	return nil
}
