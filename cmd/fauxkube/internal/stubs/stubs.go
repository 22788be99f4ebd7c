// Package stubs adds to a file of stubs. It only inserts text, so that all that the user has written stays as it is.
package stubs

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
)

const annotation = "fauxkube.dev/stub"

// Header begins a new file.
const Header = `# Stubs for what the manifests need from outside. Review them: a name that is misspelled in a manifest gets one too.
# They are for fauxkube's -f only. Do not apply them to a real cluster.
`

// File is the text of a file of stubs.
type File struct {
	text string
	// namespace is that of the stubs that name none.
	namespace string
	objects   []*object
}

// object is what matters of a document.
type object struct {
	Kind     string
	Metadata struct {
		Name, Namespace string
		Annotations     map[string]string
	}
	Data       map[string]string
	StringData map[string]string `yaml:"stringData"`
	BinaryData map[string]string `yaml:"binaryData"`

	root *yaml.Node
}

func (o *object) isStub() bool { return o.Metadata.Annotations[annotation] == "true" }

// Parse reads a file that is empty or has stubs. namespace is the value of -n.
func Parse(text []byte, namespace string) (*File, error) {
	if !utf8.Valid(text) {
		return nil, errors.New("is not text in UTF-8")
	}
	objects, err := parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("is not a file of stubs: %w", err)
	}
	if len(objects) > 0 && !slices.ContainsFunc(objects, (*object).isStub) {
		return nil, fmt.Errorf("is not a file of stubs: no object in it has the annotation %s", annotation)
	}
	return &File{text: string(text), namespace: cmp.Or(namespace, "default"), objects: objects}, nil
}

func parse(text string) (all []*object, _ error) {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		o := &object{root: document.Content[0]}
		_ = o.root.Decode(o) // Other kinds have other fields of these names, and -f reports what is wrong with a stub.
		if o.root.Tag != "!!null" {
			all = append(all, o)
		}
	}
}

// Text returns the text with all additions.
func (f *File) Text() string { return f.text }

// Add adds the stubs for a missing thing, or the keys that its stub lacks. It reports whether the text has changed.
func (f *File) Add(m *reports.Missing) (changed bool, _ error) {
	before := f.text
	for document := range strings.SplitSeq(string(m.Stubs), "\n---\n") {
		wanted, err := parse(document)
		if err != nil || len(wanted) != 1 {
			return false, fmt.Errorf("the stub for %s is not one object", m.Object)
		}
		if i := slices.IndexFunc(f.objects, func(o *object) bool { return f.isSame(o, wanted[0]) }); i >= 0 {
			err = f.addKeys(i, wanted[0])
		} else {
			err = f.append(document)
		}
		if err != nil {
			return false, err
		}
	}
	return f.text != before, nil
}

func (f *File) isSame(a, b *object) bool {
	return a.Kind == b.Kind && a.Metadata.Name == b.Metadata.Name &&
		cmp.Or(a.Metadata.Namespace, f.namespace) == cmp.Or(b.Metadata.Namespace, f.namespace)
}

func (f *File) append(document string) error {
	added := "---\n" + strings.TrimSuffix(document, "\n") + "\n"
	switch {
	case f.text == "":
		added = Header + added
	case !strings.HasSuffix(f.text, "\n"):
		added = "\n" + added
	}
	objects, err := parse(added)
	f.text += f.withLineEnds(added)
	for _, o := range objects {
		o.root = nil // Its lines are not those of the file.
	}
	f.objects = append(f.objects, objects...)
	return err
}

// withLineEnds gives a text the line ends of the file.
func (f *File) withLineEnds(text string) string {
	if strings.Contains(f.text, "\r\n") {
		return strings.ReplaceAll(text, "\n", "\r\n")
	}
	return text
}
