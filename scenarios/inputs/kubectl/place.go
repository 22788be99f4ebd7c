package kubectl

import (
	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// Place returns the path that the object was read from, and its first line. The line is 0 if kustomize or helm wrote the object.
func (m Manifest) Place() reports.Place {
	if m.origin.generated {
		return reports.Place{File: m.origin.path}
	}
	return reports.Place{File: m.origin.path, Line: max(m.origin.document.FirstLine(), m.origin.itemLine)}
}

// itemNode returns the node of an item of a List, or nil if that is unknown.
func itemNode(list *yaml.Node, index int) *yaml.Node {
	if _, items := stream.Child(list, "items"); items != nil && index < len(items.Content) {
		return items.Content[index]
	}
	return nil
}
