package gitops

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Kinds of units.
const (
	Application   = "Application"
	Kustomization = "Kustomization"
	HelmRelease   = "HelmRelease"

	applicationSet = "ApplicationSet"
)

// fields is a JSON object.
type fields = map[string]any

// Object is an object of any kind, and where it comes from.
type Object struct {
	*unstructured.Unstructured
	File string
	// Place is where the user has written it, also if kustomize or helm has made the object. It may be the zero value.
	Place reports.Place
	// InCRDs says that it comes from the folder crds of a chart.
	InCRDs bool
	// document is empty if a program wrote the object.
	document stream.Document
}

// Reference names an object.
type Reference struct{ Kind, Namespace, Name string }

func (r Reference) String() string { return strings.ToLower(r.Kind) + " " + r.Namespace + "/" + r.Name }

// Reference returns the name of the object.
func (o Object) Reference() Reference { return Reference{o.GetKind(), o.GetNamespace(), o.GetName()} }

func (o Object) String() string { return o.Reference().String() }

// Text returns the object as a file. One that the user wrote is on its original line.
func (o Object) Text() (file folders.File, generated bool) {
	if d := o.document; d.Text != nil {
		return folders.File{Path: o.File, Data: append(bytes.Repeat([]byte("\n"), max(d.Line-1, 0)), d.Text...)}, false
	}
	return folders.File{Path: o.File, Data: encode(o.Object)}, true
}

// Problem returns an error about a field. An error among the arguments is its cause.
func (o Object) Problem(field, text string, arguments ...any) error {
	problem := &format.Error{File: o.File, Field: field, What: o.String() + ": " + fmt.Sprintf(text, arguments...)}
	for _, argument := range arguments {
		if cause, ok := argument.(error); ok {
			problem.Cause = cause
		}
	}
	if o.document.Text == nil && o.Place.Line > 0 {
		problem.File, problem.Line = o.Place.File, o.Place.Line
	}
	if o.document.Text != nil {
		problem.Line = o.lineOf(field)
	}
	return problem
}

// lineOf returns the line of a field such as spec.sources[1].path, or else that of the last of its parents that exists.
func (o Object) lineOf(field string) (line int) {
	node, _ := o.document.Node()
	for _, name := range strings.FieldsFunc(field, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		if node == nil {
			return line
		}
		line = node.Line
		if i, err := strconv.Atoi(name); err == nil && node.Kind == yaml.SequenceNode && i < len(node.Content) {
			node = node.Content[i]
		} else {
			_, node = stream.Child(node, name)
		}
	}
	if node != nil {
		return node.Line
	}
	return line
}

func (o Object) text(path ...string) string {
	text, _, _ := unstructured.NestedString(o.Object, path...)
	return text
}

// ofTool reports whether the object configures Argo CD or Flux.
func (o Object) ofTool(inactive []string) bool {
	group, kind := o.GroupVersionKind().Group, o.GetKind()
	if slices.ContainsFunc(inactive, func(name string) bool {
		name, _, _ = strings.Cut(name, ".")
		return strings.EqualFold(name, kind) || strings.EqualFold(name, kind+"s")
	}) {
		return false
	}
	return strings.HasSuffix(group, ".toolkit.fluxcd.io") || group == "source.extensions.fluxcd.io" ||
		group == "fluxcd.controlplane.io" && kind == fluxInstance ||
		group == "argoproj.io" && slices.Contains(toolGroups[group].kinds, kind)
}

// IsOfTool reports whether objects of a kind configure Argo CD or Flux.
func IsOfTool(apiVersion, kind string) bool {
	return newObject("", fields{"apiVersion": apiVersion, "kind": kind}).ofTool(nil)
}

// definedVersions returns what a definition adds to a chart's capabilities.
func (o Object) definedVersions() (all []string) {
	if o.GetKind() != definitionKind {
		return nil
	}
	value, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "versions")
	versions, _ := value.([]any)
	for _, item := range versions {
		if v, _ := item.(fields); v["served"] == true {
			version := fmt.Sprintf("%s/%v", o.text("spec", "group"), v["name"])
			all = append(all, version, version+"/"+o.text("spec", "names", "kind"))
		}
	}
	return all
}

// DropSchemas removes the schemas from a definition.
func (o Object) DropSchemas() {
	value, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "versions")
	versions, _ := value.([]any)
	for _, item := range versions {
		version, _ := item.(fields)
		delete(version, "schema")
	}
}

func newObject(file string, content fields) Object {
	return Object{Unstructured: &unstructured.Unstructured{Object: content}, File: file}
}

// encode returns the JSON of a value that was decoded from JSON, which cannot fail.
func encode(value any) []byte {
	data, _ := json.Marshal(value)
	return data
}

// decode converts a value that was decoded from JSON.
func decode[Value any](from any, to *Value) error { return json.Unmarshal(encode(from), to) }

// Parse returns the objects of a file, with lists replaced by their items.
func Parse(file folders.File, generated bool) (all []Object, err error) {
	text := format.Text(file.Data)
	if err := format.CheckText(file.Path, text, 1); err != nil {
		return nil, err
	}
	for _, d := range stream.Split(text) {
		objects, err := parseDocument(file.Path, d, generated)
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	return all, nil
}

func parseDocument(path string, d stream.Document, generated bool) (all []Object, err error) {
	o := newObject(path, nil)
	if !generated {
		o.document, o.Place = d, reports.Place{File: path, Line: d.FirstLine()}
		if err := d.Check(); errors.As(err, new(*stream.SurplusError)) {
			return nil, &format.Error{File: path, Line: d.Line, What: err.Error(), Cause: err}
		}
	}
	if o.Object, err = parseContent(d.Text); err != nil {
		return nil, &format.Error{File: path, Line: o.document.Line, What: err.Error(), Cause: err}
	}
	if len(o.Object) == 0 {
		return nil, nil
	}
	items, isList := o.Object["items"].([]any)
	if !isList || !strings.HasSuffix(o.GetKind(), "List") {
		return []Object{o}, nil
	}
	for _, item := range items {
		content, _ := item.(fields)
		if content["kind"] == nil {
			return []Object{o}, nil // It is left to kubectl's reader.
		}
		listed := newObject(path, content)
		listed.Place = o.Place
		all = append(all, listed)
	}
	return all, nil
}

// Without returns a file without the objects of the two tools, and whether it had any. The other documents keep their lines.
func Without(file folders.File, inactive []string) (rest []byte, found bool) {
	text := format.Text(file.Data)
	mentions := func(text []byte) bool {
		return bytes.Contains(text, []byte("argoproj.io/v")) || bytes.Contains(text, []byte(".fluxcd.io/v")) ||
			bytes.Contains(text, []byte(fluxInstance))
	}
	if !mentions(text) {
		return file.Data, false
	}
	line := 1
	for _, d := range stream.Split(text) {
		before, after := around(text, line, d)
		line = d.Line + bytes.Count(d.Text, []byte("\n"))
		kept := d.Text
		if mentions(d.Text) {
			objects, _ := parseDocument(file.Path, d, false) // The reader of the rest reports errors.
			if others := slices.DeleteFunc(slices.Clone(objects), func(o Object) bool { return o.ofTool(inactive) }); len(others) < len(objects) {
				kept, found = bytes.Repeat([]byte("\n"), bytes.Count(d.Text, []byte("\n"))), true
				if len(others) > 0 {
					kept = append(encode(fields{"apiVersion": "v1", "kind": "List", "items": others}), kept...)
				}
			}
		}
		rest, text = append(append(rest, before...), kept...), after
	}
	if !found {
		return file.Data, false
	}
	return rest, true
}

// around returns what precedes and follows a document in a text that begins on a line. YAML is found by its lines, because splitting
// changes its white space.
func around(text []byte, line int, d stream.Document) (before, after []byte) {
	if d.JSON {
		before, after, _ = bytes.Cut(text, d.Text)
		return before, after
	}
	skip := func(text []byte, lines int) []byte {
		for range lines {
			_, text, _ = bytes.Cut(text, []byte("\n"))
		}
		return text
	}
	start := skip(text, d.Line-line)
	return text[:len(text)-len(start)], skip(start, bytes.Count(d.Text, []byte("\n")))
}

// harmless is the type of a field that cannot change what a first, successful deployment applies.
type harmless = json.RawMessage

// readSpec decodes the spec of an object, and warns of the fields that the type lacks.
func readSpec[Spec any](f *follower, o Object) (spec Spec, err error) {
	if err := json.Unmarshal(encode(o.Object["spec"]), &spec); err != nil {
		if wrong := new(json.UnmarshalTypeError); errors.As(err, &wrong) {
			field := "spec" + fieldsOnPath(reflect.TypeFor[Spec](), wrong.Field)
			return spec, o.Problem(field, "a value of type %s is not valid here", wrong.Value)
		}
		return spec, o.Problem("spec", "%v", err)
	}
	for _, field := range otherFields(o.Object["spec"], reflect.TypeFor[Spec](), "spec") {
		f.warnings.notFollowed(o, field)
	}
	return spec, nil
}

// fieldsOnPath returns the fields of structs on the path of a decoding error, each after a dot. It leaves out embedded types, indices and
// keys.
func fieldsOnPath(t reflect.Type, path string) (named string) {
	for key := range strings.SplitSeq(path, ".") {
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct {
			break
		}
		field, found := t.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, key) })
		if found && !field.Anonymous {
			named += "." + strings.ToLower(field.Name[:1]) + field.Name[1:]
			t = field.Type
		}
	}
	return named
}

func otherFields(value any, t reflect.Type, path string) (others []string) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if items, ok := value.([]any); ok && t.Kind() == reflect.Slice {
		for _, item := range items {
			others = append(others, otherFields(item, t.Elem(), path)...)
		}
	}
	if object, ok := value.(fields); ok && t.Kind() == reflect.Struct {
		for _, key := range slices.Sorted(maps.Keys(object)) {
			if field, ok := t.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, key) }); ok {
				others = append(others, otherFields(object[key], field.Type, path+"."+key)...)
			} else if key != "apiVersion" && object[key] != nil && object[key] != false {
				others = append(others, path+"."+key)
			}
		}
	}
	return others
}

type metadata struct{ Labels, Annotations map[string]string }

func (m metadata) addTo(objects ...Object) {
	for _, o := range objects {
		if len(m.Labels) > 0 {
			o.SetLabels(labels.Merge(o.GetLabels(), m.Labels))
		}
		if len(m.Annotations) > 0 {
			o.SetAnnotations(labels.Merge(o.GetAnnotations(), m.Annotations))
		}
	}
}

func (u *Unit) createNamespace(m metadata) {
	u.NewNamespace = new(newObject(u.File, fields{"apiVersion": "v1", "kind": "Namespace", "metadata": fields{"name": u.Target}}))
	m.addTo(*u.NewNamespace)
}
