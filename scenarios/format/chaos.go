package format

import (
	"errors"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// DecodeChaos reads the chaos documents in a file, as kubectl reads manifests: YAML, JSON and the items of lists. Errors are *Error;
// several are joined.
func DecodeChaos(file string, data []byte) ([]*Chaos, error) {
	var all []*Chaos
	var problems []error
	for _, document := range stream.Split(Text(data)) {
		root, err := document.Node()
		if surplus := new(stream.SurplusError); errors.As(err, &surplus) {
			return nil, &Error{File: file, Line: surplus.Line, What: surplus.Error()}
		} else if err != nil {
			return nil, SyntaxError(file, document.Line-1, err)
		}
		for _, n := range listItems(root) {
			c := &Chaos{}
			if err := DecodeStrict(file, "", withoutServerFields(n), c); err != nil {
				problems = append(problems, err)
				continue
			}
			if c.File != "" {
				problems = append(problems, &Error{File: file, Line: c.Line, Field: "file", What: "a chaos document names no other file"})
			}
			all = append(all, c)
		}
	}
	if len(all)+len(problems) == 0 {
		return nil, &Error{File: file, What: "there is no chaos document in it"}
	}
	return all, errors.Join(problems...)
}

// listItems returns the items of a List at any depth. Any other node is its own only item, and so is a List with a field too many.
func listItems(n *yaml.Node) (all []*yaml.Node) {
	if n == nil {
		return nil
	}
	_, kind := stream.Child(n, "kind")
	_, items := stream.Child(n, "items")
	fields := 0
	for _, name := range []string{"apiVersion", "kind", "metadata", "items"} {
		if key, _ := stream.Child(n, name); key != nil {
			fields++
		}
	}
	isList := kind != nil && strings.HasSuffix(kind.Value, "List") && items != nil && 2*fields == len(n.Content)
	if !isList || items.Kind != yaml.SequenceNode && items.Tag != "!!null" {
		return []*yaml.Node{n}
	}
	for _, item := range items.Content {
		all = append(all, listItems(item)...)
	}
	return all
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
