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

func (d *decoder) decode(at place, value any, into reflect.Value) error {
	if value == nil {
		return nil
	}
	switch into.Kind() {
	case reflect.Interface:
		into.Set(reflect.ValueOf(value))
	case reflect.Pointer:
		into.Set(reflect.New(into.Type().Elem()))
		return d.decode(at, value, into.Elem())
	case reflect.Slice:
		list, ok := value.([]any)
		if !ok {
			return at.errorf("want a list")
		}
		into.Set(reflect.MakeSlice(into.Type(), len(list), len(list)))
		for i, item := range list {
			if item == nil {
				return at.index(i).errorf("the entry is empty")
			}
			if err := d.decode(at.index(i), item, into.Index(i)); err != nil {
				return err
			}
		}
	case reflect.Struct, reflect.Map:
		fields, ok := value.(map[string]any)
		if !ok {
			return at.errorf("want a mapping")
		}
		return d.mapping(at, fields, into)
	default:
		return decodeScalar(at, value, into)
	}
	return nil
}

func (d *decoder) mapping(at place, fields map[string]any, into reflect.Value) error {
	if into.Kind() == reflect.Map {
		into.Set(reflect.MakeMap(into.Type()))
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		var target reflect.Value
		if into.Kind() == reflect.Map {
			target = reflect.New(into.Type().Elem()).Elem()
		} else if target = into.FieldByNameFunc(func(field string) bool { return strings.EqualFold(field, name) }); !target.CanSet() {
			d.ignore(at.field(name))
			continue
		}
		if err := d.decode(at.field(name), fields[name], target); err != nil {
			return err
		}
		if into.Kind() == reflect.Map {
			into.SetMapIndex(reflect.ValueOf(name), target)
		}
	}
	return nil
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
