package format

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Encode writes a scenario as YAML, as a person would: fields in the order of the documentation, none that is empty, short
// mappings and lists on one line, manifests as blocks. Decoding the result gives an equal scenario.
func Encode(s *Scenario) []byte {
	n := nodeOf(reflect.ValueOf(s).Elem())
	layOut(n)
	open := []*yaml.Node{n, child(n, "spec"), child(child(n, "spec"), "cluster")}
	for _, name := range []string{"steps", "expect"} {
		if list := child(child(n, "spec"), name); list != nil {
			open = append(append(open, list), list.Content...)
		}
	}
	for _, part := range open { // However short they are.
		if part != nil {
			part.Style = 0
		}
	}
	return text(n)
}

// NodeOf is the YAML of a value: a struct of this package's sort, or anything in one.
func NodeOf(value any) *yaml.Node { return nodeOf(reflect.ValueOf(value)) }

func text(n *yaml.Node) []byte {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	e.CompactSeqIndent()
	if err := e.Encode(n); err != nil {
		panic(fmt.Sprintf("format: a scenario cannot be encoded: %v", err)) // A buffer takes everything.
	}
	return b.Bytes()
}

// nodeEncoder is a value with a form of its own in files.
type nodeEncoder interface{ encodeNode() *yaml.Node }

func nodeOf(v reflect.Value) *yaml.Node {
	if own, ok := v.Interface().(nodeEncoder); ok {
		return own.encodeNode()
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return nodeOf(v.Elem())
	case reflect.Struct:
		return structNode(v)
	case reflect.Map:
		return mapNode(v)
	case reflect.Slice:
		n := &yaml.Node{Kind: yaml.SequenceNode}
		for i := range v.Len() {
			n.Content = append(n.Content, nodeOf(v.Index(i)))
		}
		return n
	case reflect.String:
		return textNode(v.String())
	case reflect.Float64:
		return plainNode(strconv.FormatFloat(v.Float(), 'g', -1, 64))
	}
	return plainNode(fmt.Sprint(v.Interface())) // A number or a bool.
}

// textNode is a string. It is quoted where it would be read as something else, and a block if it has several lines.
func textNode(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	if strings.TrimLeft(text, " \t\n") != text { // A block that begins so is not always read as it was written.
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// plainNode is a value that is never quoted.
func plainNode(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func structNode(v reflect.Value) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for i := range v.NumField() {
		field := v.Type().Field(i)
		if field.Type == reflect.TypeFor[Action]() && !v.Field(i).IsNil() {
			n.Content = append(n.Content, textNode(v.Field(i).Interface().(Action).Field()), nodeOf(v.Field(i)))
		}
		if name := fileName(field); name != "" && isGiven(v, field) {
			value := nodeOf(v.Field(i))
			if mayBeAuto(field) && v.Field(i).Int() == Auto {
				value = textNode(autoWord)
			}
			n.Content = append(n.Content, textNode(name), value)
		}
	}
	return n
}

// isGiven reports whether a file must have a field so that it is read as it is.
func isGiven(v reflect.Value, field reflect.StructField) bool {
	value := v.FieldByIndex(field.Index)
	if has := v.FieldByName("Has" + field.Name); has.IsValid() && has.Bool() {
		return true
	}
	switch value.Kind() {
	case reflect.Slice, reflect.Map:
		return value.Len() > 0
	case reflect.Int, reflect.Int64, reflect.Float64:
		return !value.IsZero() || !strings.Contains(field.Tag.Get("json"), ",omitempty")
	}
	return !value.IsZero()
}

func mapNode(v reflect.Value) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(a.String(), b.String()) })
	for _, key := range keys {
		n.Content = append(n.Content, textNode(key.String()), nodeOf(v.MapIndex(key)))
	}
	return n
}

// oneLine is how long a mapping or list may be that is written on one line.
const oneLine = 80

// layOut writes short mappings and lists on one line. It returns the width that a node needs in one; more than oneLine if
// it cannot be written so.
func layOut(n *yaml.Node) (width int) {
	switch {
	case n.Kind == yaml.ScalarNode && strings.Contains(n.Value, "\n"):
		return oneLine + 1
	case n.Kind == yaml.ScalarNode:
		return len(n.Value)
	}
	for _, part := range n.Content {
		width += layOut(part) + len(", ")
	}
	if width <= oneLine {
		n.Style = yaml.FlowStyle
	}
	return width
}

func (d Duration) encodeNode() *yaml.Node { return textNode(units.ShortClock(time.Duration(d))) }

func (t Timestamp) encodeNode() *yaml.Node { return plainNode(t.Format(time.RFC3339Nano)) }

func (q Quantity) encodeNode() *yaml.Node {
	return plainNode(resource.NewQuantity(int64(q), resource.BinarySI).String())
}

func (b Bound) encodeNode() *yaml.Node {
	if b.Text == "" {
		return plainNode(strconv.FormatFloat(b.Value, 'g', -1, 64))
	}
	return plainNode(b.Text)
}

// encodeNode writes runs of seeds as ranges.
func (s Seeds) encodeNode() *yaml.Node {
	var parts []string
	for i := 0; i < len(s); i++ {
		first := s[i]
		for i+1 < len(s) && s[i+1] == s[i]+1 {
			i++
		}
		part := strconv.FormatUint(first, 10)
		if s[i] > first {
			part += "-" + strconv.FormatUint(s[i], 10)
		}
		parts = append(parts, part)
	}
	return plainNode(strings.Join(parts, ","))
}

func (a After) encodeNode() *yaml.Node {
	if a.Pause == 0 {
		return textNode(a.Step)
	}
	return textNode(a.Step + "+" + units.ShortClock(time.Duration(a.Pause)))
}

func (k Kubelet) encodeNode() *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{textNode("stages"), textNode(k.Stages)}}
}

func (c Commands) encodeNode() *yaml.Node {
	if len(c) == 1 {
		return textNode(c[0])
	}
	return nodeOf(reflect.ValueOf([]string(c)))
}

func (c Choice) encodeNode() *yaml.Node {
	if c.Pool == "" && c.Labels == "" {
		return c.Names.encodeNode()
	}
	return structNode(reflect.ValueOf(c))
}

func (a Amounts) encodeNode() *yaml.Node {
	short := Amounts{Fixed: a.Fixed, Line: a.Line}
	if a.Fixed != "" && reflect.DeepEqual(a, short) {
		return textNode(a.Fixed)
	}
	return structNode(reflect.ValueOf(a))
}

// encodeNode is the part as it was read, without its comments and layout.
func (r Raw) encodeNode() *yaml.Node { return bare(r.Node) }

func bare(n *yaml.Node) *yaml.Node {
	if n.Tag == "!!str" {
		return textNode(n.Value)
	}
	c := &yaml.Node{Kind: n.Kind, Tag: n.Tag, Value: n.Value}
	for _, part := range n.Content {
		c.Content = append(c.Content, bare(part))
	}
	return c
}
