package configs

import (
	"iter"
	"slices"

	"go.yaml.in/yaml/v3"
)

// Limits on a file, which a few YAML aliases suffice to exceed.
const (
	maxNodes = 1_000_000
	maxDepth = 100
)

// expand returns a copy of a YAML node in which aliases and merge keys are replaced. It counts room down by the number of nodes;
// if room becomes negative, the result is incomplete.
func expand(n *yaml.Node, room *int, depth int) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	c := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value, Line: n.Line}
	if *room--; *room < 0 || depth > maxDepth {
		*room = -1
		return c
	}
	for _, part := range n.Content {
		c.Content = append(c.Content, expand(part, room, depth+1))
	}
	merged := child(c, "<<")
	if merged == nil {
		return c
	}
	remove(c, "<<")
	sources := []*yaml.Node{merged}
	if merged.Kind == yaml.SequenceNode {
		sources = merged.Content
	}
	for _, source := range sources {
		for key, value := range fields(source) {
			if child(c, key.Value) == nil {
				c.Content = append(c.Content, key, value)
			}
		}
	}
	return c
}

// clone copies a node that has been expanded.
func clone(n *yaml.Node) *yaml.Node {
	c := *n
	c.Content = nil
	for _, part := range n.Content {
		c.Content = append(c.Content, clone(part))
	}
	return &c
}

func walk(n *yaml.Node, visit func(*yaml.Node)) {
	visit(n)
	for _, part := range n.Content {
		walk(part, visit)
	}
}

// fields yields the keys and values of a mapping. Other nodes, and nil, have none.
func fields(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(key, value *yaml.Node) bool) {
		for i := 0; n != nil && n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
			if !yield(n.Content[i], n.Content[i+1]) {
				return
			}
		}
	}
}

// child returns the value at a path of keys, or nil.
func child(n *yaml.Node, path ...string) *yaml.Node {
	if len(path) == 0 {
		return n
	}
	for key, value := range fields(n) {
		if key.Value == path[0] {
			return child(value, path[1:]...)
		}
	}
	return nil
}

// text returns the scalar at a path of keys, or "".
func text(n *yaml.Node, path ...string) string {
	if n = child(n, path...); isNull(n) {
		return ""
	}
	return n.Value
}

func isNull(n *yaml.Node) bool { return n == nil || n.Tag == "!!null" }

// remove deletes a key of a mapping.
func remove(n *yaml.Node, name string) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			n.Content = slices.Delete(n.Content, i, i+2)
			return
		}
	}
}

// put sets the value at a path of keys, and creates the mappings on the way.
func put(n, value *yaml.Node, path ...string) {
	if next := child(n, path[0]); len(path) > 1 && next != nil && next.Kind == yaml.MappingNode {
		put(next, value, path[1:]...)
		return
	}
	if len(path) > 1 {
		next := &yaml.Node{Kind: yaml.MappingNode, Line: value.Line}
		put(next, value, path[1:]...)
		value = next
	}
	remove(n, path[0])
	n.Content = append(n.Content, scalar(path[0], value.Line), value)
}

func scalar(value string, line int) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value, Line: line}
}
