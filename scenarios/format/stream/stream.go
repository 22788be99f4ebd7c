// Package stream splits the text of a file into YAML and JSON documents, as kubectl does. It follows YAMLOrJSONDecoder of
// k8s.io/apimachinery v0.36.1.
//
// It differs from kubectl in two ways, so that no part of a file is lost. Separators that kubectl rejects with an error are
// understood, and Document.Rejected says so. Content that kubectl drops without a word is an error of Document.Node.
package stream

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	yamlv2 "go.yaml.in/yaml/v2"
	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
)

// Document is one document of a file.
type Document struct {
	Text []byte
	// Line is the line of the file on which Text begins.
	Line int
	// JSON says that the document is one of the JSON values at the start of the file.
	JSON bool
	// Rejected names what kubectl does not accept about the start of the document, or is empty.
	Rejected string
}

// Split returns the documents of a text, except those that have only blanks and comments. The text is a result of format.Text.
func Split(text []byte) []Document {
	values, rest, line := splitJSON(text)
	others := splitYAML(rest, line)
	if len(values) > 1 && len(others) > 0 {
		others[0].Rejected = "YAML after more than one JSON object"
	}
	return append(values, others...)
}

// splitJSON returns the JSON values at the start of a text, what follows them, and the line on which that begins.
func splitJSON(text []byte) (values []Document, rest []byte, line int) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	for rest, line = text, 1; ; {
		next := bytes.TrimLeft(rest, " \t\r\n")
		var value json.RawMessage
		isValue := bytes.HasPrefix(next, []byte("{")) || len(values) > 0 && bytes.HasPrefix(next, []byte("null"))
		if !isValue || decoder.Decode(&value) != nil {
			return values, rest, line
		}
		line += bytes.Count(rest[:len(rest)-len(next)], []byte("\n"))
		values = append(values, Document{Text: value, Line: line, JSON: true})
		rest, line = next[len(value):], line+bytes.Count(value, []byte("\n"))
	}
}

// splitYAML splits a text at lines that begin with ---. number is that of its first line.
func splitYAML(text []byte, number int) (all []Document) {
	current := Document{Line: number}
	hasContent, hasDirective := false, false
	for line := range bytes.Lines(text) {
		rest, dashes := bytes.CutPrefix(line, []byte("---"))
		alone := dashes && isBlank(rest)
		switch {
		case dashes && hasDirective && !hasContent:
			current.Rejected, hasDirective = "a YAML directive", false
			hasContent = true
		case alone || dashes && (rest[0] == ' ' || rest[0] == '\t'):
			if hasContent {
				all = append(all, current)
			}
			current, hasContent = Document{Line: number, Rejected: "text on the line of a separator (---)"}, !alone
			if alone {
				current, line = Document{Line: number + 1}, nil
			}
		case !hasContent && line[0] == '%':
			hasDirective = true
		default:
			hasContent = hasContent || !isBlank(line) && !isEnd(line)
		}
		if len(bytes.Trim(line, " \t\n")) == 0 && !hasContent {
			line = bytes.TrimLeft(line, " \t") // YAML allows no tab here.
		}
		current.Text = append(current.Text, line...)
		if len(line) > 0 && line[len(line)-1] != '\n' { // As in kubectl, which matters in a block scalar.
			current.Text = append(current.Text, '\n')
		}
		number++
	}
	if hasContent || hasDirective {
		all = append(all, current)
	}
	return all
}

// isBlank reports whether a line is empty or a comment.
func isBlank(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) == 0 || line[0] == '#'
}

// isEnd reports whether a line is the marker that ends a YAML document.
func isEnd(line []byte) bool {
	rest, dots := bytes.CutPrefix(line, []byte("..."))
	return dots && isBlank(rest)
}

// FirstLine returns the number of the first line with content.
func (d Document) FirstLine() int {
	n := d.Line
	for line := range bytes.Lines(d.Text) {
		if !isBlank(line) {
			break
		}
		n++
	}
	return n
}

// SurplusError says that more content follows a document without a separator.
type SurplusError struct{ Line int }

func (*SurplusError) Error() string {
	return "kubectl would ignore the rest of this document: put a line with --- before each object"
}

// Node parses the document. Lines of nodes are those of the file. The error is a *SurplusError, or one of the YAML parser whose
// lines count from the start of the document. The node is nil if there is no content.
func (d Document) Node() (*yaml.Node, error) {
	decoder := yaml.NewDecoder(bytes.NewReader(d.Text))
	var first yaml.Node
	if err := decoder.Decode(&first); errors.Is(err, io.EOF) {
		return nil, nil
	} else if err != nil && d.hasSurplus() {
		return nil, &SurplusError{Line: d.contentAfter(d.FirstLine())}
	} else if err != nil {
		return nil, err
	}
	last := shift(&first, d.Line-1)
	for {
		var next yaml.Node
		err := decoder.Decode(&next)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil || !isNull(&next) {
			return nil, &SurplusError{Line: d.contentAfter(last)}
		}
	}
	if isNull(&first) {
		return nil, nil
	}
	return first.Content[0], nil
}

// Check returns the error of Node. It parses a valid text only once.
func (d Document) Check() error {
	if isValid.Get(string(d.Text)) {
		return nil
	}
	_, err := d.Node()
	return err
}

var isValid = memo.NewRecent(memo.ManifestBytes, func(text string) bool {
	_, err := Document{Text: []byte(text), Line: 1}.Node()
	return err == nil
})

// hasSurplus reports whether kubectl's parser reads a first document and stops before the end. It looks less far ahead than version 3.
func (d Document) hasSurplus() bool {
	decoder := yamlv2.NewDecoder(bytes.NewReader(d.Text))
	var value yamlv2.MapSlice
	return decoder.Decode(&value) == nil && !errors.Is(decoder.Decode(&value), io.EOF)
}

func isNull(document *yaml.Node) bool {
	return len(document.Content) == 0 || document.Content[0].Tag == "!!null"
}

// shift adds to the lines of a tree, and returns the greatest.
func shift(n *yaml.Node, lines int) (last int) {
	n.Line += lines
	last = n.Line
	for _, child := range n.Content {
		last = max(last, shift(child, lines))
	}
	return last
}

// contentAfter returns the first line after a given one on which another object can begin, or else the given one.
func (d Document) contentAfter(last int) int {
	n := d.Line
	for line := range bytes.Lines(d.Text) {
		if n > last && !isBlank(line) && !isEnd(line) && bytes.IndexByte([]byte(" \t}]"), line[0]) < 0 {
			return n
		}
		n++
	}
	return last
}

// Child returns a field of a mapping, or nil. Of several with the same name it returns the last, which is the one that counts.
func Child(n *yaml.Node, name string) (key, value *yaml.Node) {
	if n != nil && n.Kind == yaml.MappingNode {
		for i := len(n.Content) - 2; i >= 0; i -= 2 {
			if n.Content[i].Value == name {
				return n.Content[i], n.Content[i+1]
			}
		}
	}
	return nil, nil
}
