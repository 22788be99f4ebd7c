package format

import (
	"bytes"
	"reflect"

	"go.yaml.in/yaml/v3"
)

// Change lets a function edit the YAML of the scenario's spec, and validates the result as Decode does. The scenario keeps the parts
// that have not changed, with their lines in the file. After an error, it is as it was.
func (s *Scenario) Change(kinds []Action, change func(spec *yaml.Node) error) error {
	spec := NodeOf(s.Spec)
	if err := change(spec); err != nil {
		return err
	}
	// Only the parser gives values their tags, by which true differs from "true".
	var document yaml.Node
	whole := NodeOf(Scenario{APIVersion: APIVersion, Kind: Kind, Metadata: s.Metadata})
	whole.Content = append(whole.Content, textNode("spec"), spec)
	if err := yaml.Unmarshal(text(whole), &document); err != nil {
		return SyntaxError(s.File, 0, err)
	}
	setLines(&document, 0)
	placed := Scenario{File: s.File} // It has the steps whose places the new ones take.
	if steps := child(child(document.Content[0], "spec"), "steps"); steps != nil && len(steps.Content) == len(s.Spec.Steps) {
		placed.Spec.Steps = s.Spec.Steps
		for i, step := range steps.Content {
			setLines(step, s.Spec.Steps[i].Line)
		}
	}
	changed, err := decodeOne(s.File, document.Content[0], kinds)
	if err != nil {
		return placed.Relocate(err)
	}
	c := &changed.Spec
	switch {
	case hasIncludes(c.Steps) && !hasIncludes(s.Spec.Steps):
		const what = "the steps are included before settings apply: set a field of an included step"
		return &Error{File: s.File, Field: "spec.steps", What: what}
	case len(c.Vary) > 0 && !isWrittenAlike(c.Vary, s.Spec.Vary):
		return &Error{File: s.File, Field: "spec.vary", What: "cannot be set: edit the file, or set one of its names to one value"}
	}
	for i, old := range placed.Spec.Steps {
		c.Steps[i].Written = old.Written
		for j := range c.Steps[i].Steps {
			c.Steps[i].Steps[j].Written = old.Written
		}
	}
	if isWrittenAlike(c.Cluster, s.Spec.Cluster) {
		c.Cluster = s.Spec.Cluster
	}
	keepUnchanged(c.Steps, s.Spec.Steps)
	keepUnchanged(c.Expect, s.Spec.Expect)
	keepUnchanged(c.Measure, s.Spec.Measure)
	c.setIDs()
	s.Spec = *c
	return nil
}

// HasSameSpec reports whether two scenarios differ at most in their metadata.
func (s *Scenario) HasSameSpec(other *Scenario) bool { return isWrittenAlike(s.Spec, other.Spec) }

func setLines(n *yaml.Node, line int) {
	n.Line = line
	for _, part := range n.Content {
		setLines(part, line)
	}
}

func isWrittenAlike[T any](a, b T) bool {
	return bytes.Equal(text(nodeOf(reflect.ValueOf(a))), text(nodeOf(reflect.ValueOf(b))))
}

func keepUnchanged[T any](changed, old []T) {
	for i := range min(len(changed), len(old)) {
		if isWrittenAlike(changed[i], old[i]) {
			changed[i] = old[i]
		}
	}
}
