package kubeburner

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs/strict"
)

// maxDuration limits every duration of a configuration.
const maxDuration = 30 * 24 * time.Hour

// document decodes a rendered configuration strictly. It remembers the line of each field, for errors that are found later.
// Fields are named as kube-burner's --set does: jobs.0.qps.
type document struct {
	file  string
	lines map[string]int
	rules strict.Decoder
}

// decodeConfig decodes a configuration, in which overrides (FIELD=VALUE) replace values.
func decodeConfig(file string, text []byte, overrides []string) (*config, *document, error) {
	d := &document{file: file, lines: map[string]int{}}
	d.rules = strict.Decoder{Value: d.decode, Leaf: d.leaf, Unknown: d.unknown, Lookup: strict.Exact, DottedIndexes: true}
	var root yaml.Node
	if err := cmp.Or(yaml.Unmarshal(text, &root), bounds.Aliases(text)); err != nil {
		return nil, nil, &format.Error{File: file, What: err.Error()}
	}
	if len(root.Content) == 0 {
		return nil, nil, &format.Error{File: file, What: "the configuration is empty"}
	}
	for _, o := range overrides {
		field, value, ok := strings.Cut(o, "=")
		if !ok || !override(root.Content[0], strings.Split(field, "."), value) {
			return nil, nil, &format.Error{File: file, Field: field, What: "cannot be overridden: want FIELD=VALUE with a field such as jobs.0.qps"}
		}
	}
	c := &config{Global: globalConfig{RequestTimeout: time.Minute, DeletionStrategy: byNamespace}}
	return c, d, d.decode(root.Content[0], "", reflect.ValueOf(c).Elem())
}

// override sets a value below n, and reports whether the path leads anywhere. It adds keys to maps, but no items to lists.
func override(n *yaml.Node, path []string, value string) bool {
	if n.Kind == yaml.AliasNode { // Other uses of the anchor stay as they are.
		*n = *copyNode(n.Alias)
	}
	if len(path) == 0 {
		*n = yaml.Node{Kind: yaml.ScalarNode, Value: value, Line: n.Line}
		return true
	}
	if n.ShortTag() == "!!null" {
		*n = yaml.Node{Kind: yaml.MappingNode, Line: n.Line}
	}
	if i, err := strconv.Atoi(path[0]); n.Kind == yaml.SequenceNode {
		return err == nil && i >= 0 && i < len(n.Content) && override(n.Content[i], path[1:], value)
	}
	var fields map[string]yaml.Node
	if n.Decode(&fields) != nil {
		return false
	}
	old := fields[path[0]] // It may have come by a merge key.
	child := copyNode(&old)
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value == path[0] {
			pair[1] = child
			return override(child, path[1:], value)
		}
	}
	n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: path[0]}, child)
	return override(child, path[1:], value)
}

func copyNode(n *yaml.Node) *yaml.Node {
	c := *n
	c.Content = nil
	for _, child := range n.Content {
		c.Content = append(c.Content, copyNode(child))
	}
	return &c
}

// errorAt returns an error about a field, with the line of the field or else of what contains it.
func (d *document) errorAt(field, what string, args ...any) error {
	at := field
	for d.lines[at] == 0 && strings.Contains(at, ".") {
		at = at[:strings.LastIndex(at, ".")]
	}
	return &format.Error{File: d.file, Line: d.lines[at], Field: field, What: fmt.Sprintf(what, args...)}
}

func (d *document) decode(n *yaml.Node, field string, v reflect.Value) error {
	d.lines[field] = n.Line
	switch n = strict.Resolve(n); {
	case n.ShortTag() == "!!null":
		return nil
	case v.Kind() == reflect.Map:
		return d.leaf(n, field, v)
	case v.Kind() == reflect.Struct:
		if n = merged(n); n == nil {
			return d.errorAt(field, "want %s", kindNames[reflect.Map])
		}
		if s, ok := v.Addr().Interface().(interface{ setDefaults() }); ok {
			s.setDefaults()
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct && n.Kind == yaml.SequenceNode:
		if i := slices.IndexFunc(n.Content, func(item *yaml.Node) bool { return item.ShortTag() == "!!null" }); i >= 0 {
			return d.errorAt(field, "item %d is empty", i)
		}
	}
	return d.rules.Decode(n, field, v)
}

// merged returns a mapping with its merge keys applied, or nil if n is no mapping with different keys.
func merged(n *yaml.Node) *yaml.Node {
	var given map[string]yaml.Node
	if n.Decode(&given) != nil {
		return nil
	}
	lines, all := map[string]int{}, &yaml.Node{Kind: yaml.MappingNode}
	for pair := range slices.Chunk(n.Content, 2) {
		lines[pair[0].Value] = pair[0].Line
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		all.Content = append(all.Content, &yaml.Node{Value: name, Line: lines[name]}, new(given[name]))
	}
	return all
}

func (d *document) unknown(key, _ *yaml.Node, field string, in reflect.Value) error {
	d.lines[field] = key.Line
	return d.errorAt(field, "kube-burner v2.7 has no such field; want one of %s", strings.Join(strict.Names(in.Type()), ", "))
}

func (d *document) leaf(n *yaml.Node, field string, v reflect.Value) error {
	switch {
	case v.Type() == reflect.TypeFor[time.Duration]():
		duration, err := time.ParseDuration(n.Value)
		if err != nil || duration < 0 || duration > maxDuration {
			return d.errorAt(field, "want a duration such as 30s, from 0 to %v", maxDuration)
		}
		v.SetInt(int64(duration))
	case n.Decode(v.Addr().Interface()) != nil:
		return d.errorAt(field, "want %s", kindNames[v.Kind()])
	case v.CanInt() && math.Abs(float64(v.Int())) > format.MaxObjects, v.CanFloat() && !(math.Abs(v.Float()) <= format.MaxObjects):
		return d.errorAt(field, "want at most %d, which is Fauxkube's limit", format.MaxObjects)
	}
	return nil
}

var kindNames = map[reflect.Kind]string{
	reflect.Bool: "true or false", reflect.Int: "a whole number", reflect.Float64: "a number", reflect.String: "a string",
	reflect.Slice: "a list", reflect.Map: "a map with different keys",
}
