// Package chartfiles finds the file and the line of a Helm chart from which a rendered object comes.
//
// helm names only the template. A template is no YAML, so the line is found by comparing the object's kind and name with the
// template's text, in which an action stands for any text.
package chartfiles

import (
	"bytes"
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Chart is a chart's folder or archive.
type Chart struct {
	read folders.Read
	path string
	// files has what has been read, and nil for what does not exist.
	files map[string]*file
}

// file is a file of a chart.
type file struct {
	text      []byte
	documents []document
}

// document is a document of a template. It has several kinds or names if conditions choose among them.
type document struct {
	line         int
	kinds, names []string
}

// Open returns the chart at a path.
func Open(read folders.Read, path string) *Chart {
	return &Chart{read: read, path: filepath.Clean(path), files: map[string]*file{}}
}

// Place returns where an object is written. template is its path in the chart, such as templates/web.yaml. If that is no file, the
// place is in the folder of a local dependency, or the dependency in the nearest Chart.yaml, or else the chart's archive.
// It is the zero value if there is no such chart.
func (c *Chart) Place(template, kind, name string) reports.Place {
	template = filepath.Join(".", filepath.FromSlash(template))
	if path := filepath.Join(c.path, template); c.file(path) != nil {
		return reports.Place{File: path, Line: c.file(path).lineOf(kind, name)}
	}
	parts := strings.Split(template, string(filepath.Separator))
	if inner := c.localDependency(parts); inner != nil && inner.file(filepath.Join(inner.path, "Chart.yaml")) != nil {
		return inner.Place(filepath.Join(parts[2:]...), kind, name)
	}
	for n := len(parts) - 1; n >= 0; n-- {
		if path := filepath.Join(c.path, filepath.Join(parts[:n]...), "Chart.yaml"); c.file(path) != nil {
			return reports.Place{File: path, Line: c.file(path).lineOfDependency(parts[n:])}
		}
	}
	if c.file(c.path) != nil {
		return reports.Place{File: c.path, Line: 1}
	}
	return reports.Place{}
}

func (c *Chart) file(path string) *file {
	f, known := c.files[path]
	if known {
		return f
	}
	if data, err := c.read(path); err == nil {
		f = &file{text: format.Text(data)}
		f.documents = documentsIn(f.text)
	}
	c.files[path] = f
	return f
}

var (
	// firstField matches the fields with which objects begin.
	firstField = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(apiVersion|kind|metadata):(.*)`) })
	action     = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\{\{.*?\}\}`) })
)

func documentsIn(text []byte) (all []document) {
	var current document
	number, inMetadata := 0, false
	for line := range bytes.Lines(text) {
		number++
		name, isName := bytes.CutPrefix(line, []byte("  name:"))
		switch field := firstField().FindSubmatch(line); {
		case bytes.HasPrefix(line, []byte("---")):
			all = append(all, current)
			current = document{}
		case field != nil:
			current.line = cmp.Or(current.line, number)
			inMetadata = string(field[1]) == "metadata"
			if string(field[1]) == "kind" {
				current.kinds = append(current.kinds, valueOf(field[2]))
			}
		case isName && inMetadata:
			current.names = append(current.names, valueOf(name))
		case bytes.IndexByte([]byte(" \t\n{#"), line[0]) < 0:
			inMetadata = false
		}
	}
	return append(all, current)
}

// valueOf returns a scalar without its quotes and its comment.
func valueOf(text []byte) string {
	value, _, _ := strings.Cut(string(text), " #")
	return strings.Trim(strings.TrimSpace(value), `"'`)
}

// lineOf returns the line of the document that fits an object best, or 1 if there is no single one.
func (f *file) lineOf(kind, name string) int {
	line, best := 1, 0
	for _, d := range f.documents {
		ofKind := likeness(d.kinds, kind)
		if ofKind == 0 {
			continue
		}
		score := ofKind*(len(name)+2) + likeness(d.names, name) // The name only breaks ties.
		if score == best {
			line = 1
		}
		if score > best {
			line, best = d.line, score
		}
	}
	return line
}

// likeness is 0 if none of some templates can give a value. It grows with the literal text of the best one.
func likeness(templates []string, value string) (best int) {
	for _, template := range templates {
		if literals := action().Split(template, -1); matches(literals, value) {
			best = max(best, 1+len(strings.Join(literals, "")))
		}
	}
	return best
}

// matches reports whether a value consists of some literals with any text between them.
func matches(literals []string, value string) bool {
	if len(literals) < 2 {
		return slices.Contains(literals, value)
	}
	last := len(literals) - 1
	rest, ok := strings.CutPrefix(value, literals[0])
	for _, literal := range literals[1:last] {
		if ok {
			_, rest, ok = strings.Cut(rest, literal)
		}
	}
	return ok && strings.HasSuffix(rest, literals[last])
}

// lineOfDependency returns the line of a Chart.yaml that names the subchart with which a path begins, or else 1.
func (f *file) lineOfDependency(path []string) int {
	if len(path) < 2 || path[0] != "charts" {
		return 1
	}
	chart, _ := stream.Document{Text: f.text, Line: 1}.Node() // helm has read it.
	_, dependencies := stream.Child(chart, "dependencies")
	if dependencies == nil {
		return 1
	}
	for _, dependency := range dependencies.Content {
		_, alias := stream.Child(dependency, "alias")
		_, name := stream.Child(dependency, "name")
		if known := cmp.Or(alias, name); known != nil && known.Value == path[1] {
			return dependency.Line
		}
	}
	return 1
}

// textOf returns "" for a file that the chart lacks.
func (c *Chart) textOf(name string) string {
	if f := c.file(filepath.Join(c.path, name)); f != nil {
		return string(f.text)
	}
	return ""
}
