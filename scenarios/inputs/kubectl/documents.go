package kubectl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// Codes of the notes about files.
const (
	codeKubectlRejects reports.Code = "kubectl-rejects"
	codeFieldsIgnored  reports.Code = "fields-ignored"
)

// entry is an object of a file that has not been decoded into its type yet.
type entry struct {
	raw    map[string]any
	origin origin
	// node is only set while the items of lists are added, and may be nil.
	node *yaml.Node
	// definition, if not nil, is the object in decoded form. raw is then shared with other runs.
	definition *definition
}

// parsedFile is what a file consists of. Each part of the file is in an entry, named in a note, or refused with a problem.
type parsedFile struct {
	entries  []entry
	notes    []reports.Note
	problems []error
	// ignored names the fields that have no effect.
	ignored []string
}

// parseFile finds the objects in a file. generated says that a program wrote the text, so that its lines mean nothing to the user.
func parseFile(path string, data []byte, generated bool) *parsedFile {
	c := &parsedFile{}
	data = format.Text(data)
	if err := cmp.Or(format.CheckText(path, data, 1), format.CheckAliases(path, data)); err != nil {
		c.problems = append(c.problems, err)
		return c
	}
	for _, d := range stream.Split(data) {
		at := origin{path: path, document: d, generated: generated}
		if known := definitionIn(d); known != nil {
			at.document.Text = known.text // One copy stays in memory.
			c.entries = append(c.entries, entry{raw: known.raw, origin: at, definition: known})
		} else if err := c.addCached(at); err != nil {
			c.problems = append(c.problems, err)
			continue
		}
		if d.Rejected != "" && !generated {
			c.notes = append(c.notes, reports.Note{
				Kind: reports.Remark, Code: codeKubectlRejects, Subject: at.place(d.Line),
				Message: fmt.Sprintf("%s: kubectl rejects %s; it was read all the same", at.place(d.Line), d.Rejected),
			})
		}
	}
	if len(c.ignored) > 0 {
		list := strings.Join(slices.Compact(c.ignored), ", ")
		c.notes = append(c.notes, reports.Note{Kind: reports.Skipped, Code: codeFieldsIgnored, Subject: list, Message: "ignored, as by kubectl: " + list})
	}
	return c
}

func (c *parsedFile) addDocument(at origin) error {
	d := at.document
	node, err := d.Node() // Other errors are left to the parser that kubectl uses.
	if surplus := new(stream.SurplusError); errors.As(err, &surplus) {
		return at.errorAt(surplus.Line, surplus.Error())
	}
	if node != nil && node.Kind != yaml.MappingNode {
		return at.errorAt(d.FirstLine(), "this is not a Kubernetes object: want apiVersion, kind and metadata; several objects go into a List, or between lines with ---")
	}
	var raw map[string]any
	if d.JSON {
		err = json.Unmarshal(d.Text, &raw)
	} else {
		err = sigsyaml.Unmarshal(d.Text, &raw)
	}
	if err != nil {
		return at.syntaxError(err)
	}
	if raw == nil {
		return nil
	}
	if err := c.checkRepeatedKeys(at, node, true); err != nil {
		return err
	}
	return c.addObjects(entry{raw: raw, origin: at, node: node})
}

// checkRepeatedKeys finds keys that a mapping has twice. kubectl keeps the last value. If the key is the kind of an object, a whole
// object would be lost, and that is an error.
func (c *parsedFile) checkRepeatedKeys(at origin, n *yaml.Node, isObject bool) error {
	if n == nil {
		return nil
	}
	if n.Kind != yaml.MappingNode {
		for _, item := range n.Content {
			if err := c.checkRepeatedKeys(at, item, isObject); err != nil {
				return err
			}
		}
		return nil
	}
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if before, ok := seen[key.Value]; ok && key.Tag != "!!merge" && !isSameScalar(n.Content[before+1], value) {
			if _, name := stream.Child(n.Content[before+1], "name"); isObject && (key.Value == "kind" || key.Value == "items" || key.Value == "metadata" && name != nil) {
				return at.errorAt(key.Line, fmt.Sprintf("%s is given twice, so kubectl would ignore the first object: put a line with --- before each object", key.Value))
			}
			c.ignored = append(c.ignored, fmt.Sprintf("%s, which is given again later (%s)", key.Value, at.place(n.Content[before].Line)))
		}
		seen[key.Value] = i
		if err := c.checkRepeatedKeys(at, value, isObject && key.Value == "items"); err != nil {
			return err
		}
	}
	return nil
}

func isSameScalar(a, b *yaml.Node) bool {
	return a.Kind == yaml.ScalarNode && b.Kind == yaml.ScalarNode && a.Value == b.Value
}

// addObjects adds an object, or the items of a list. The items of nested lists come after the others, as in kubectl's
// FlattenListVisitor.
func (c *parsedFile) addObjects(top entry) error {
	for queue := []entry{top}; len(queue) > 0; queue = queue[1:] {
		e := queue[0]
		kind, _ := e.raw["kind"].(string)
		of, isList := strings.CutSuffix(kind, "List")
		value, hasItems := e.raw["items"]
		items, isArray := value.([]any)
		switch {
		case kind == "List" && !hasItems, isList && value != nil && !isArray:
			return e.origin.fieldError("items", "want the objects of the "+kind+" as a list in items")
		case !isList || !hasItems:
			c.entries = append(c.entries, entry{raw: e.raw, origin: e.origin})
			continue
		}
		for _, field := range slices.Sorted(maps.Keys(e.raw)) {
			if !slices.Contains([]string{"apiVersion", "kind", "metadata", "items"}, field) {
				c.ignored = append(c.ignored, fmt.Sprintf("%s of a %s (%s)", field, kind, e.origin.place(e.origin.lineOf(field))))
			}
		}
		for i, item := range items {
			at := e.origin
			at.item += fmt.Sprintf("items[%d].", i)
			object, ok := item.(map[string]any)
			if !ok {
				return at.fieldError("", "an item of the List is not an object")
			}
			if _, has := object["kind"]; !has && of != "" { // The items of a DeploymentList need not say what they are.
				object["kind"], object["apiVersion"] = of, e.raw["apiVersion"]
			}
			node := itemNode(e.node, i)
			if node != nil {
				at.itemLine = node.Line
			}
			queue = append(queue, entry{raw: object, origin: at, node: node})
		}
	}
	return nil
}
