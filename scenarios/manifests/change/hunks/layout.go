package hunks

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// layout rewrites YAML with one scalar on each line, and without comments.
type layout struct {
	// positions has the index of each key in its mapping in the present version, by the key's path.
	positions map[string]int
	// isOld says that the keys get that order.
	isOld bool
}

// inOneLayout rewrites two versions of a file so that only their fields differ. It returns them as they are unless both consist of
// YAML mappings without aliases and templates.
func inOneLayout(old, present []byte) (a, b []byte) {
	positions := map[string]int{}
	b, isPlain := layout{positions: positions}.rewrite(format.Text(present))
	a, wasPlain := layout{positions: positions, isOld: true}.rewrite(format.Text(old))
	if !isPlain || !wasPlain || len(leavesOf(b)) != len(leavesOf(present)) {
		return old, present
	}
	return a, b
}

func (l layout) rewrite(text []byte) (rewritten []byte, isPlain bool) {
	var all []document
	for _, d := range stream.Split(text) {
		var root yaml.Node // That of d.Node is shared.
		if d.JSON || bytes.Contains(d.Text, []byte("{{")) || yaml.Unmarshal(d.Text, &root) != nil || len(root.Content) != 1 {
			return nil, false
		}
		top := root.Content[0]
		if id := identityOf(top); top.Kind != yaml.MappingNode || !l.arrange(top, id.kind+"/"+id.name) {
			return nil, false
		}
		data, err := yaml.Marshal(top)
		if err != nil {
			return nil, false
		}
		all = append(all, document{text: data})
	}
	return join(all), true
}

// arrange changes a node and all below it. It returns false if it finds an alias.
func (l layout) arrange(n *yaml.Node, path string) bool {
	n.HeadComment, n.LineComment, n.FootComment, n.Style = "", "", "", n.Style&^yaml.FlowStyle
	if isManifest(n, path) {
		if text, isPlain := l.rewrite([]byte(n.Value)); isPlain {
			n.Value = string(text)
		}
	}
	if n.Kind == yaml.MappingNode {
		l.order(n, path)
	}
	for i, child := range n.Content {
		if !l.arrange(child, path+stepTo(n, i)) {
			return false
		}
	}
	return n.Kind != yaml.AliasNode
}

// order records the positions of a mapping's keys, or applies them. A key that was removed stays after the one that preceded it.
func (l layout) order(n *yaml.Node, path string) {
	type field struct {
		nodes    []*yaml.Node
		position int
	}
	var fields []field
	previous := -1
	for pair := range slices.Chunk(slices.Clone(n.Content), 2) {
		key := path + "." + pair[0].Value
		if !l.isOld {
			l.positions[key] = len(fields)
		}
		if position, known := l.positions[key]; known {
			previous = position
		}
		fields = append(fields, field{pair, previous})
	}
	slices.SortStableFunc(fields, func(a, b field) int { return a.position - b.position })
	n.Content = nil
	for _, f := range fields {
		n.Content = append(n.Content, f.nodes...)
	}
}

// stepTo returns what the path of a node's child has more than the node's. A key has the path of its value.
func stepTo(n *yaml.Node, child int) string {
	if n.Kind == yaml.SequenceNode {
		return "[" + cmp.Or(valueOf(n.Content[child], "name"), strconv.Itoa(child)) + "]"
	}
	return "." + n.Content[child-child%2].Value
}

// isManifest reports whether a node is the manifest of a step.
func isManifest(n *yaml.Node, path string) bool {
	return n.Style == yaml.LiteralStyle && strings.HasSuffix(path, "].manifest")
}
