package kubectl

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// origin is where an object is in its file.
type origin struct {
	path     string
	document stream.Document
	// item is the object's path in a List, such as "items[2].", or empty.
	item string
	// itemLine is the first line of an item of a List, or 0.
	itemLine int
	// generated says that kustomize or helm wrote the document.
	generated bool
}

// file returns the name of the file. For a document from helm that is its template.
func (o origin) file() string {
	if rest, ok := bytes.CutPrefix(o.document.Text, []byte("# Source: ")); ok && (o.generated || o.path == "-") {
		template, _, _ := bytes.Cut(rest, []byte("\n"))
		return string(template)
	}
	return o.path
}

// place names a line for a note.
func (o origin) place(line int) string {
	if o.generated {
		return o.file()
	}
	if o.path == "-" {
		return fmt.Sprintf("line %d of a step's manifest", line)
	}
	return fmt.Sprintf("%s:%d", o.path, line)
}

// errorAt returns an error about a line. In generated text it names the object instead.
func (o origin) errorAt(line int, what string) *format.Error {
	if !o.generated {
		return &format.Error{File: o.path, Line: line, What: what}
	}
	e := &format.Error{File: o.file(), What: what}
	if _, kind := o.find("kind"); kind != nil {
		if _, name := o.find("metadata.name"); name != nil {
			e.Field = kind.Value + " " + name.Value
		}
	}
	return e
}

func (o origin) fieldError(field, what string) *format.Error { return o.errorAt(o.lineOf(field), what) }

// syntaxError converts an error of the YAML parser, and names the usual causes.
func (o origin) syntaxError(err error) *format.Error {
	e := format.SyntaxError(o.path, o.document.Line-1, err)
	e.Line = max(e.Line, o.document.FirstLine()) // The parser does not name its first line.
	e = e.WithUnseenCause(o.document.Text, o.document.Line)
	if !o.generated && bytes.Contains(o.document.Text, []byte("{{")) && chartObjects().Match(o.document.Text) {
		e.What += "; this looks like a template of a Helm chart: give the chart's folder to --chart"
	}
	return o.errorAt(e.Line, e.What)
}

var chartObjects = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\.(Values|Release|Chart)\.|\{\{-? *include `) })

// fieldNames find the field that a decoder's message is about.
var fieldNames = sync.OnceValue(func() []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`(?:unknown|duplicate) field "([^"]+)"`),
		regexp.MustCompile(`Go struct field \w+\.([\w.]+)`),
		regexp.MustCompile(`in (\w[\w.]*): `),
	}
})

// decodingError is a decoder's error about the object, with the line of the field that it names.
func (o origin) decodingError(err error) error {
	what, field := strings.TrimPrefix(err.Error(), "strict decoding error: "), ""
	for _, expression := range fieldNames() {
		if m := expression.FindStringSubmatch(what); m != nil {
			field = m[1]
			break
		}
	}
	e := o.fieldError(field, what)
	e.Cause = err
	return e
}

// lineOf returns the line of a field of the object, or of the last part of its path that exists.
func (o origin) lineOf(path string) int {
	line, _ := o.find(path)
	return line
}

// find looks for a field of the object by its path, such as spec.template.spec.containers[0].image. The value is nil if there is none.
func (o origin) find(path string) (line int, value *yaml.Node) {
	line = o.document.FirstLine()
	n, _ := o.document.Node()
	for part := range strings.SplitSeq(o.item+path, ".") {
		name, rest, _ := strings.Cut(part, "[")
		key, child := stream.Child(n, name)
		if key == nil {
			return line, nil
		}
		line, n = key.Line, child
		if index, err := strconv.Atoi(strings.TrimSuffix(rest, "]")); err == nil && n.Kind == yaml.SequenceNode && index >= 0 && index < len(n.Content) {
			n = n.Content[index]
			line = n.Line
		}
	}
	return line, n
}
