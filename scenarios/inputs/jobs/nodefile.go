package jobs

import (
	"errors"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
)

// nodeFile is the file that a user has given for the nodes. text is nil for a dump.
type nodeFile struct {
	path string
	text []byte
}

type nodeFileKey struct{}

// SetNodeFile keeps the file from which a scenario has its nodes in its cache, for InNodeFile.
func SetNodeFile(cache *memo.Cache, path string, text []byte) {
	_, _ = memo.Get(cache, nodeFileKey{}, func() (nodeFile, error) { return nodeFile{path: path, text: text}, nil })
}

// InNodeFile adds the file to an error of CheckNodes, and the line if the file describes pools.
func InNodeFile(s *format.Scenario, err error) error {
	file, _ := memo.Get(s.Cache, nodeFileKey{}, func() (nodeFile, error) { return nodeFile{path: s.File, text: s.Source}, nil })
	located := &format.Error{File: file.path, What: err.Error(), Cause: err}
	var large *nodeError
	var root yaml.Node
	if errors.As(err, &large) && yaml.Unmarshal(file.text, &root) == nil {
		located.Line = large.lineIn(&root)
	}
	return located
}

// lineIn returns the first line that gives the resource too large an amount, or 0.
func (e *nodeError) lineIn(n *yaml.Node) int {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 && n.Content[i-1].Value == string(e.limit.name) {
			amount, err := resource.ParseQuantity(child.Value)
			if err == nil && amount.AsApproximateFloat64() > e.limit.one {
				return child.Line
			}
		}
		if line := e.lineIn(child); line > 0 {
			return line
		}
	}
	return 0
}
