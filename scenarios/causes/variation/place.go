package variation

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// PlaceOfSetting returns the line of a field below spec.cluster, such as nodePools.gpu.taints or applications[web].leak. It returns
// the zero value if the scenario's file does not have the field.
func PlaceOfSetting(s *format.Scenario, field string) reports.Place {
	for documents := yaml.NewDecoder(bytes.NewReader(s.Source)); ; {
		var document yaml.Node
		if documents.Decode(&document) != nil || len(s.Spec.Steps) == 0 {
			return reports.Place{}
		}
		// The line of the first step tells the scenarios of a file apart, and the file from a generated text.
		root, first := document.Content[0], cmp.Or(s.Spec.Steps[0].Written.ScenarioLine, s.Spec.Steps[0].Line)
		if line := lineOf(root, ".spec.cluster."+field); line > 0 && lineOf(root, ".spec.steps[0]") == first {
			return reports.Place{File: s.File, Line: line}
		}
	}
}

// lineOf returns the line of a path below a node, or 0.
func lineOf(n *yaml.Node, path string) int {
	for i, child := range n.Content {
		value, names := child, namesOfItem(i, child)
		if n.Kind == yaml.MappingNode {
			if i%2 == 1 {
				continue
			}
			value, names = n.Content[i+1], []string{"." + child.Value}
		}
		for _, name := range names {
			rest, isBelow := strings.CutPrefix(path, name)
			if !isBelow {
				continue
			}
			if rest == "" {
				return child.Line
			}
			if line := lineOf(value, rest); line > 0 {
				return line
			}
		}
	}
	return 0
}

// namesOfItem returns the ways in which a path can name an item of a list.
func namesOfItem(index int, item *yaml.Node) []string {
	names := []string{fmt.Sprintf("[%d]", index)}
	for _, key := range []string{"name", "image", "pods"} {
		if _, value := stream.Child(item, key); value != nil {
			names = append(names, "."+value.Value, "["+value.Value+"]")
		}
	}
	return names
}
