package format

import (
	"errors"

	"go.yaml.in/yaml/v3"
)

// DecodeStep reads a single step, written as in a scenario's list of steps. A chaos document stands for the step that injects it. The
// step is validated when it is part of a scenario: see Scenario.ExpandSteps.
func DecodeStep(file string, data []byte, kinds []Action) (Step, error) {
	var steps []Step
	err := eachDocument(file, data, func(n *yaml.Node) error {
		if child(n, "kind") != nil {
			field := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: "chaos", Line: n.Line}
			n = &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: n.Line, Content: []*yaml.Node{field, n}}
		}
		var step Step
		d := &decoder{file: file, kinds: kinds}
		d.decode(n, "", &step)
		steps = append(steps, step)
		return errors.Join(d.errors...)
	})
	if err != nil {
		return Step{}, err
	}
	if len(steps) != 1 {
		return Step{}, &Error{File: file, What: "want exactly one step or chaos document"}
	}
	return steps[0], nil
}
