package clusterloader

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"text/template"
	"text/template/parse"

	bounded "github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// templates renders the files of a test. Loading and each run have their own, because the functions draw random numbers.
type templates struct {
	// folder is that of the configuration, to which all paths in it are relative, even those that begin with a slash.
	folder string
	read   func(file string) ([]byte, error)
	random func(n int64) int64

	parsed map[string]*parsedTemplate
	// decoded has the manifests of small texts that object templates gave, and decodedBytes the size of these texts.
	decoded      map[string][]manifest
	decodedBytes int
	// elements counts what the functions have produced for the file that is being rendered.
	elements int
}

type parsedTemplate struct {
	*bounded.Bounded
	// lines has the line of each piece of literal text, by the address of its first byte.
	lines map[*byte]int
}

func (ts *templates) file(path string) string {
	return filepath.Join(ts.folder, filepath.FromSlash(path))
}

// render executes a template with layers of variables, of which later ones take precedence.
func (ts *templates) render(path string, layers ...variables) (*document, error) {
	file := ts.file(path)
	t, err := ts.parse(file)
	if err != nil {
		return nil, err
	}
	all := variables{}
	for _, layer := range layers {
		maps.Copy(all, layer)
	}
	ts.elements = 0
	w := &lineWriter{document: document{file: file}, starts: t.lines, line: 1}
	if err := t.RenderTo(w, all); err != nil {
		return nil, templateError(file, err)
	}
	w.lines = append(w.lines, w.line)
	return &w.document, nil
}

func (ts *templates) parse(file string) (*parsedTemplate, error) {
	if t := ts.parsed[file]; t != nil {
		return t, nil
	}
	text, err := ts.read(file)
	if err != nil {
		return nil, err
	}
	parsed, err := template.New("").Funcs(ts.functions()).Parse(string(text))
	if err != nil {
		return nil, templateError(file, err)
	}
	t := &parsedTemplate{bounded.Bound(parsed), map[*byte]int{}}
	var breaks []int
	for at, b := range text {
		if b == '\n' {
			breaks = append(breaks, at)
		}
	}
	for _, defined := range parsed.Templates() {
		t.findText(defined.Root, breaks)
	}
	if ts.parsed == nil {
		ts.parsed = map[string]*parsedTemplate{}
	}
	ts.parsed[file] = t
	return t, nil
}

// findText fills lines. breaks are the offsets of the file's line feeds.
func (t *parsedTemplate) findText(list *parse.ListNode, breaks []int) {
	if list == nil {
		return
	}
	for _, node := range list.Nodes {
		var branch parse.BranchNode
		switch n := node.(type) {
		case *parse.TextNode:
			if before, _ := slices.BinarySearch(breaks, int(n.Pos)); len(n.Text) > 0 {
				t.lines[&n.Text[0]] = before + 1
			}
		case *parse.IfNode:
			branch = n.BranchNode
		case *parse.RangeNode:
			branch = n.BranchNode
		case *parse.WithNode:
			branch = n.BranchNode
		}
		t.findText(branch.List, breaks)
		t.findText(branch.ElseList, breaks)
	}
}

// lineWriter collects a template's output, and the line from which each line of it comes. Package template writes literal text
// without copying it, which is how it is recognized.
type lineWriter struct {
	document
	starts map[*byte]int
	line   int
}

func (w *lineWriter) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if len(w.text)+len(p) > format.MaxFileBytes {
		return 0, fmt.Errorf("the template's output is larger than %d MiB", format.MaxFileBytes>>20)
	}
	line, literal := w.starts[&p[0]]
	if literal {
		w.line = line
	}
	for range bytes.Count(p, []byte("\n")) {
		if w.lines = append(w.lines, w.line); literal {
			w.line++
		}
	}
	w.text = append(w.text, p...)
	return len(p), nil
}

var templateLine = regexp.MustCompile(`^template: :(\d+)(:\d+)?: (executing "" )?`)

func templateError(file string, err error) error {
	e := &format.Error{File: file, What: err.Error(), Cause: err}
	if m := templateLine.FindStringSubmatch(e.What); m != nil { //wording:allow Package template has no other way to say the line.
		e.Line, _ = strconv.Atoi(m[1]) // The pattern matches only digits.
		e.What = e.What[len(m[0]):]
	}
	return e
}
