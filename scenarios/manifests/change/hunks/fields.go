package hunks

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// leaf is a scalar of a YAML document.
type leaf struct {
	// group, kind and object describe the document. They may be empty.
	group, kind, object string
	// path has a name or an index for each item of a list.
	path, value string
	line        int
}

// leavesOf returns the scalars of the documents that can be parsed.
func leavesOf(text []byte) []leaf { return documentLeaves(format.Text(text), 0) }

// documentLeaves is leavesOf for a text that follows some lines.
func documentLeaves(text []byte, above int) (all []leaf) {
	for _, d := range stream.Split(text) {
		root := rootOf(d)
		if root == nil {
			continue
		}
		top := leaf{kind: valueOf(root, "kind")}
		if group, _, hasGroup := strings.Cut(valueOf(root, "apiVersion"), "/"); hasGroup {
			top.group = group
		}
		if _, metadata := stream.Child(root, "metadata"); metadata != nil && top.kind != format.Kind {
			top.object = strings.ToLower(top.kind) + "/" + valueOf(metadata, "name")
		}
		all = top.appendBelow(all, root, above)
	}
	return all
}

// rootOf returns nil for a document that cannot be parsed.
func rootOf(d stream.Document) *yaml.Node {
	root, err := d.Node()
	if err != nil || root == nil {
		return nil
	}
	if root.Kind == yaml.DocumentNode {
		return root.Content[0]
	}
	return root
}

func valueOf(n *yaml.Node, key string) string {
	if _, value := stream.Child(n, key); value != nil {
		return value.Value
	}
	return ""
}

// appendBelow appends the scalars of the node at the leaf's path. The manifest of a step counts with its own fields.
func (l leaf) appendBelow(all []leaf, n *yaml.Node, above int) []leaf {
	if isManifest(n, l.path) {
		return append(all, documentLeaves([]byte(n.Value), above+n.Line)...)
	}
	if len(n.Content) == 0 {
		l.value, l.line = n.Value, above+n.Line
		return append(all, l)
	}
	for i, child := range n.Content {
		if n.Kind == yaml.SequenceNode || i%2 == 1 {
			below := l
			below.path = strings.TrimPrefix(l.path+stepTo(n, i), ".")
			all = below.appendBelow(all, child, above)
		}
	}
	return all
}

// describe names the fields on the lines of a hunk that differ. before and after are the scalars of the whole file.
// If none of them differs, the name is otherwise.
func (h *Hunk) describe(before, after []leaf, otherwise string) {
	was, is := within(before, h.lines.I1, h.lines.I2), within(after, h.lines.J1, h.lines.J2)
	gone, added := without(was, is), without(is, was)
	h.Line, h.Field, h.Change = h.lines.J1+1, otherwise, "changed"
	switch {
	case len(added)+len(gone) == 0:
		return
	case len(added) == 0:
		h.Field, h.Change = nameOf(gone), "was removed"
		return
	case len(gone) == 0:
		h.Change = "was added"
	case len(gone) == 1 && len(added) == 1 && gone[0].path == added[0].path && gone[0].isPublic() && added[0].isPublic():
		h.Change = fmt.Sprintf("changed from %s to %s", gone[0].value, added[0].value)
	}
	h.Line, h.Field = added[0].line, nameOf(slices.Concat(added, gone))
}

// within returns the scalars on a range of lines, which count from 0.
func within(all []leaf, from, to int) []leaf {
	return slices.DeleteFunc(slices.Clone(all), func(l leaf) bool { return l.line <= from || l.line > to })
}

func without(all, others []leaf) []leaf {
	known := map[[2]string]bool{}
	for _, l := range others {
		known[[2]string{l.path, l.value}] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(l leaf) bool { return known[[2]string{l.path, l.value}] })
}

// nameOf returns the innermost field that has all of some scalars, with the object of the first.
func nameOf(all []leaf) string {
	path := all[0].path
	for _, l := range all {
		for path != "" && path != l.path && !strings.HasPrefix(l.path, path+".") && !strings.HasPrefix(l.path, path+"[") {
			path = path[:max(0, strings.LastIndexAny(path, ".["))]
		}
	}
	if path = strings.TrimPrefix(path, "spec.template.spec."); path == "" || all[0].object == "" {
		return cmp.Or(path, all[0].object, "the text")
	}
	return path + " of " + all[0].object
}

var (
	isAmount = regexp.MustCompile(`^(true|false|([0-9.]+(ms|[smhkMG%]|[KMGT]i)?)+)$`).MatchString
	// isOpaque matches the fields whose values only an application or a chart understands.
	isOpaque = regexp.MustCompile(`^(data|stringData|binaryData)\b|\.helm\.|\.env\[`).MatchString
	items    = regexp.MustCompile(`\[.*?\]`)
)

// isPublic reports whether a value may be shown. Any text may be a secret, so only the amounts of known fields are.
func (l leaf) isPublic() bool {
	if l.kind == "" || !isAmount(l.value) || isOpaque(l.path) {
		return false
	}
	return l.kind == format.Kind || !freetext.IsFree(l.group, l.kind, items.ReplaceAllString(l.path, "[]"), l.value)
}
