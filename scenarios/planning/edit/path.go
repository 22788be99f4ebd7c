package edit

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// field returns the value of a key, or nil. n may be nil.
func field(n *yaml.Node, keys ...string) *yaml.Node {
	if len(keys) == 0 || n == nil {
		return n
	}
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == keys[0] {
			return field(n.Content[i+1], keys[1:]...)
		}
	}
	return nil
}

// value returns the text of a key's value, or "".
func value(n *yaml.Node, keys ...string) string {
	if found := field(n, keys...); found != nil {
		return found.Value
	}
	return ""
}

// elements returns those of the list that a key has.
func elements(n *yaml.Node, keys ...string) []*yaml.Node {
	if list := field(n, keys...); list != nil && list.Kind == yaml.SequenceNode {
		return list.Content
	}
	return nil
}

func scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

// ensure returns the value of a mapping's key. If there is none, it adds an empty mapping.
func ensure(n *yaml.Node, key string) *yaml.Node {
	if field(n, key) == nil {
		n.Content = append(n.Content, scalar(key), &yaml.Node{Kind: yaml.MappingNode})
	}
	return field(n, key)
}

// segment matches the first part of a path: .name or [anything].
var segment = regexp.MustCompile(`^(?:\.([^.\[\]]+)|\[([^\[\]]+)\])`)

// mostSegments is more than any field of a scenario needs.
const mostSegments = 32

// Path sets a field, and adds it if the scenario lacks it. path is what follows "spec", such as .steps.grow.within or
// .cluster.nodePools[0].count. An element of a list is named by its name or its index, and a key with dots stands in brackets.
func Path(spec *yaml.Node, path, text string) error {
	to, err := parse(text)
	if err != nil {
		return err
	}
	n, walked := spec, "spec"
	for segments := 0; path != ""; segments++ {
		m := segment.FindStringSubmatch(path)
		if m == nil || segments == mostSegments {
			return errors.New("want a path such as spec.steps.grow.within or spec.cluster.nodePools[0].count")
		}
		switch name := m[1] + m[2]; n.Kind {
		case yaml.MappingNode:
			n = ensure(n, name)
		case yaml.SequenceNode:
			if n, err = element(n, name); err != nil {
				return fmt.Errorf("%s %w", walked, err)
			}
		default:
			return fmt.Errorf("%s is a single value, and has no field %s", walked, name)
		}
		walked, path = walked+m[0], path[len(m[0]):]
	}
	*n = *to
	return nil
}

// parse reads a single value, or a list or a mapping in brackets.
func parse(text string) (*yaml.Node, error) {
	if !strings.HasPrefix(text, "[") && !strings.HasPrefix(text, "{") {
		if n := scalar(text); n.ShortTag() != "!!null" {
			return n, nil
		}
		return nil, errors.New("want a value")
	}
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return nil, fmt.Errorf("the value is not YAML: %w", err)
	}
	return document.Content[0], nil
}

func element(list *yaml.Node, name string) (*yaml.Node, error) {
	var names []string
	for _, n := range list.Content {
		own := value(n, "name")
		if own == name {
			return n, nil
		}
		if own != "" {
			names = append(names, own)
		}
	}
	if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(list.Content) {
		return list.Content[i], nil
	}
	names = append(names, fmt.Sprintf("an index from 0 to %d", len(list.Content)-1))
	return nil, fmt.Errorf("has no element %q: want %s", name, strings.Join(names, ", "))
}
