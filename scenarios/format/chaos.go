package format

import (
	"errors"
	"slices"

	"go.yaml.in/yaml/v3"
)

// DecodeChaos reads the chaos documents in a file, as Chaos Mesh reads them. Errors are *Error; several are joined.
func DecodeChaos(file string, data []byte) ([]*Chaos, error) {
	var all []*Chaos
	var problems []error
	err := eachDocument(file, Text(data), func(n *yaml.Node) error {
		c := &Chaos{}
		if err := DecodeStrict(file, "", withoutServerFields(n), c); err != nil {
			problems = append(problems, err)
			return nil
		}
		if c.File != "" {
			problems = append(problems, &Error{File: file, Line: c.Line, Field: "file", What: "a chaos document names no other file"})
		}
		all = append(all, c)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(all)+len(problems) == 0 {
		return nil, &Error{File: file, What: "there is no chaos document in it"}
	}
	return all, errors.Join(problems...)
}

// withoutServerFields returns a chaos document without what a cluster adds to it, so that the output of kubectl get can be read.
func withoutServerFields(document *yaml.Node) *yaml.Node {
	without := func(n *yaml.Node, names ...string) *yaml.Node {
		if n.Kind != yaml.MappingNode {
			return n
		}
		c := *n
		c.Content = nil
		for i := 0; i+1 < len(n.Content); i += 2 {
			if !slices.Contains(names, n.Content[i].Value) {
				c.Content = append(c.Content, n.Content[i], n.Content[i+1])
			}
		}
		return &c
	}
	document = without(document, "status")
	if metadata := child(document, "metadata"); metadata != nil {
		document.Content[slices.Index(document.Content, metadata)] = without(metadata,
			"creationTimestamp", "finalizers", "generateName", "generation", "managedFields", "ownerReferences", "resourceVersion", "selfLink", "uid")
	}
	return document
}
