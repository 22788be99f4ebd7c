package stubs

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

func (o *object) keys() []string {
	return slices.Concat(slices.Sorted(maps.Keys(o.Data)), slices.Sorted(maps.Keys(o.StringData)), slices.Sorted(maps.Keys(o.BinaryData)))
}

// addKeys adds the keys of wanted that the object with an index lacks. It changes nothing unless that is the only effect.
func (f *File) addKeys(index int, wanted *object) (err error) {
	own := f.objects[index].keys()
	keys := slices.DeleteFunc(wanted.keys(), func(key string) bool { return slices.Contains(own, key) })
	if len(keys) == 0 {
		return nil
	}
	if f.objects, err = parse(f.text); err != nil {
		return err
	}
	field := "data"
	if wanted.Kind == "Secret" {
		field = "stringData"
	}
	root := f.objects[index].root
	text := f.withKeys(root, field, keys)
	after, err := parse(text)
	if err != nil || len(after) != len(f.objects) || !hasGained(root, after[index].root, field, keys) {
		return fmt.Errorf("line %d: no key can be added to this stub: add %s to its %s", root.Line, strings.Join(keys, ", "), field)
	}
	f.text, f.objects = text, after
	return nil
}

// withKeys returns the text with further keys in a field of a document.
func (f *File) withKeys(root *yaml.Node, field string, keys []string) string {
	var entries []string
	for _, key := range keys {
		entries = append(entries, strconv.Quote(key)+`: ""`)
	}
	lines := func(column int) string {
		indent := strings.Repeat(" ", column-1)
		return indent + strings.Join(entries, "\n"+indent) + "\n"
	}
	name, value := child(root, field)
	switch inline := strings.Join(entries, ", "); {
	case value == nil && root.Style&yaml.FlowStyle != 0:
		return f.insert(root.Line, root.Column+1, field+": {"+inline+"}, ")
	case value == nil:
		name, _ = child(root, "metadata")
		return f.insert(name.Line, 1, strings.Repeat(" ", name.Column-1)+field+":\n"+lines(name.Column+2))
	case value.Style&yaml.FlowStyle != 0 && len(value.Content) == 0:
		return f.insert(value.Line, value.Column+1, inline)
	case value.Style&yaml.FlowStyle != 0:
		return f.insert(value.Line, value.Column+1, inline+", ")
	case len(value.Content) == 0:
		return f.insert(name.Line+1, 1, lines(name.Column+2))
	}
	return f.insert(name.Line+1, 1, lines(value.Content[0].Column))
}

func child(mapping *yaml.Node, name string) (key, value *yaml.Node) {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == name {
			return mapping.Content[i], mapping.Content[i+1]
		}
	}
	return mapping, nil
}

// insert returns the text with an addition before a position. Lines and columns count from 1.
func (f *File) insert(line, column int, added string) string {
	lines := strings.SplitAfter(f.text, "\n")
	if line > len(lines) {
		return f.text + f.withLineEnds("\n"+added)
	}
	own := []rune(lines[line-1])
	at := min(column-1, len(own))
	lines[line-1] = string(own[:at]) + f.withLineEnds(added) + string(own[at:])
	return strings.Join(lines, "")
}

// hasGained reports whether two documents differ only in further empty keys of a field.
func hasGained(before, after *yaml.Node, field string, keys []string) bool {
	var wanted, got map[string]any
	if before.Decode(&wanted) != nil || after.Decode(&got) != nil {
		return false
	}
	old, _ := wanted[field].(map[string]any)
	data := map[string]any{}
	maps.Copy(data, old)
	for _, key := range keys {
		data[key] = ""
	}
	wanted[field] = data
	return reflect.DeepEqual(wanted, got)
}
