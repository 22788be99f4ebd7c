package project

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Root returns the path from the current folder to the root of its checkout. Outside of a checkout, that is the current folder.
func Root() string {
	for folder := "."; ; folder = filepath.Join(folder, "..") {
		if exists(filepath.Join(folder, ".git")) {
			return folder
		}
		if whole := outfile.Resolved(folder); whole == filepath.Dir(whole) {
			return "."
		}
	}
}

// Find returns the path of the nearest fauxkube.yaml in the current folder or a parent up to Root. It returns "" if there is none.
func Find() string {
	root := Root()
	for folder := "."; ; folder = filepath.Join(folder, "..") {
		if file := filepath.Join(folder, FileName); exists(file) {
			return file
		}
		if folder == root {
			return ""
		}
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Read reads a file, and checks that its paths exist within a boundary. Errors are *format.Error, joined.
func Read(file string, b *Boundary) (*Project, error) { return read(file, b, false) }

func read(file string, b *Boundary, allowDeleted bool) (*Project, error) {
	c, err := decodeFile(file, b)
	if err != nil {
		return nil, withoutRepetitions(err)
	}
	c.allowDeleted = allowDeleted
	c.check()
	if len(c.problems) > 0 {
		return nil, withoutRepetitions(errors.Join(c.problems...))
	}
	return c.project, nil
}

// ReadOld reads an old version of the file without checking it. It returns nil if there is none. A file that cannot be decoded has no
// targets.
func ReadOld(file string, b *Boundary) *Project {
	if !exists(file) {
		return nil
	}
	c, err := decodeFile(file, b)
	if err != nil {
		return &Project{File: file, unreadable: err}
	}
	return c.project
}

func decodeFile(file string, b *Boundary) (*checker, error) {
	if err := b.Allows(file); err != nil {
		return nil, &format.Error{File: file, What: err.Error()}
	}
	root, err := readDocument(file)
	if err != nil {
		return nil, err
	}
	c := &checker{project: &Project{File: file}, boundary: b, lines: map[string]int{}}
	c.expandMerges(root, "")
	if len(c.problems) == 0 {
		c.prepare(root)
	}
	if len(c.problems) > 0 {
		return nil, errors.Join(c.problems...)
	}
	if err := format.DecodeStrict(file, "", root, c.project); err != nil {
		return nil, err
	}
	c.noteLines(root, "")
	return c, nil
}

func readDocument(file string) (*yaml.Node, error) {
	data, err := format.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var root *yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, &format.Error{File: file, What: "the file is empty: it begins with apiVersion: " + format.APIVersion}
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, format.SyntaxError(file, 0, err)
		case document.Content[0].Tag == "!!null":
		case root != nil:
			return nil, &format.Error{File: file, Line: document.Line, What: "want one document"}
		default:
			root = document.Content[0]
		}
	}
}

// programFields are names of fields with which a user might try to run a program. They get an error that says why the file cannot do
// that.
var programFields = []string{"program", "programs", "command", "exec", "script", "helm", "plugin", "plugins", "postRenderer", "controllers"}

// prepare does the checks that come before decoding, and wraps each single path in a list.
func (c *checker) prepare(root *yaml.Node) {
	for _, head := range []struct{ field, want string }{{"apiVersion", format.APIVersion}, {"kind", Kind}} {
		if value := child(root, head.field); value.Value != head.want {
			c.failAt(max(value.Line, root.Line), head.field, "want "+head.want)
			return
		}
	}
	c.prepareFields(root, "", "suites")
	c.prepareFields(child(root, "discover"), "discover.", "except")
	for i, target := range child(root, "targets").Content {
		c.prepareFields(unaliased(target), fmt.Sprintf("targets[%d].", i), "files", "kustomize", "values", "stubs")
	}
}

func (c *checker) prepareFields(n *yaml.Node, prefix string, paths ...string) {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if slices.Contains(programFields, key.Value) {
			const why = "this file cannot name a program, because it comes with pull requests: use --program on the command line"
			c.failAt(key.Line, prefix+key.Value, why)
		}
		if slices.Contains(paths, key.Value) && unaliased(value).Kind == yaml.ScalarNode && value.Tag != "!!null" {
			n.Content[i+1] = &yaml.Node{Kind: yaml.SequenceNode, Line: value.Line, Content: []*yaml.Node{value}}
		}
	}
}

// child returns the value of a field, or an empty node.
func child(n *yaml.Node, name string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return unaliased(n.Content[i+1])
		}
	}
	return &yaml.Node{}
}

func unaliased(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// noteLines records the line of each field. The decoder has limited what aliases expand to.
func (c *checker) noteLines(n *yaml.Node, field string) {
	n = unaliased(n)
	for i, inner := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode:
			entry := fmt.Sprintf("%s[%d]", field, i)
			c.lines[entry] = inner.Line
			c.noteLines(inner, entry)
		case i%2 == 0:
			entry := join(field, inner.Value)
			if c.lines[entry] > 0 {
				c.failAt(inner.Line, entry, "duplicate field")
			}
			c.lines[entry] = inner.Line
			c.noteLines(n.Content[i+1], entry)
		}
	}
}

func join(field, name string) string {
	if field == "" {
		return name
	}
	return field + "." + name
}
