package manifests

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file lets the reader continue after an error that the old version of a change also has. Such an error is a flaw, and is
// excused: see package flaws.

// problem returns the errors so far that are not excused.
func (r *reader) problem() error {
	err := r.Flaws.Remaining(r.problems...)
	r.problems = []error{err}
	return err
}

// unlessSetAside returns err, which is about a given file, folder or chart, or nil if the old version has the same error and none
// of the files has been edited.
func (r *reader) unlessSetAside(err error, paths ...string) error {
	if err == nil || r.Flaws == nil {
		return err
	}
	trace := &flaws.Trace{Source: r.scenario.Read}
	for _, path := range paths {
		trace.AddTree(path)
	}
	kustomize.OriginsIn(trace.Read, paths[0]) // It reads the bases and patches.
	text := trace.Text()
	if r.Flaws.Excuses(flaws.Flaw{File: paths[0], Err: err, LeftOut: text, Unreadable: text}) {
		return nil
	}
	return err
}

// buildReadable builds a given kustomization without its excused flaws.
func (r *reader) buildReadable(folder string, o Options, w *kustomize.Warnings) ([]byte, error) {
	data, err := r.buildGiven(folder, o, w)
	if err == nil {
		return data, nil
	}
	whole := r.scenario.Read
	if read := kustomize.WithoutFlaws(whole, folder, r.Flaws); read != nil {
		r.scenario.Read = read
		data, err = r.buildGiven(folder, o, w)
		r.scenario.Read = whole
	}
	return data, r.unlessSetAside(err, folder)
}

// decoder decodes the objects of a file.
type decoder func(folders.File) ([]kubectl.Manifest, error)

// decodeReadable decodes a file without its excused flaws.
func (r *reader) decodeReadable(file folders.File, decode decoder) ([]kubectl.Manifest, error) {
	skipped, unapplied, names := r.Skipped, r.Unapplied, r.generatedNames
	all, err := decode(file)
	if err == nil || r.Flaws == nil {
		return all, err
	}
	r.Skipped, r.Unapplied, r.generatedNames = skipped, unapplied, names
	all, err = nil, nil
	for _, part := range splitObjects(file) {
		objects, problem := r.decodeOrSetAside(part, decode)
		all = append(all, objects...)
		err = errors.Join(err, problem)
	}
	return all, err
}

// checkKey refuses an object that steps and expectations cannot name. Their own errors would not say which object that is.
func checkKey(m kubectl.Manifest) error {
	if namespace := m.Object().GetNamespace(); namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		return m.Problem("metadata.namespace", fmt.Errorf("%q: want at most 63 lower-case letters, digits and -", namespace))
	}
	if strings.Contains(m.Object().GetName(), "/") {
		return m.Problem("metadata.name", errors.New("a name cannot contain /"))
	}
	return nil
}

// splitObjects returns a file for each document, and for each item of a list.
func splitObjects(file folders.File) (all []folders.File) {
	for _, d := range stream.Split(format.Text(file.Data)) {
		part := folders.File{Path: file.Path, Data: flaws.Join(d)}
		items, _ := gitops.Parse(part, true) // Decoding reports what is wrong.
		if len(items) < 2 {
			all = append(all, part)
			continue
		}
		for _, item := range items {
			part, _ = item.Text()
			all = append(all, part)
		}
	}
	return all
}

// decodeOrSetAside decodes one object. If only unknown fields are wrong, it does without them, so that the object is still judged.
func (r *reader) decodeOrSetAside(file folders.File, decode decoder) ([]kubectl.Manifest, error) {
	objects, err := decode(file)
	if err == nil {
		return objects, nil
	}
	flaw := flaws.Flaw{File: file.Path, Err: err, LeftOut: bytes.TrimSpace(file.Data)}
	parsed, _ := gitops.Parse(file, true) // err says what is wrong.
	if len(parsed) != 1 || parsed[0].GetKind() == "" || parsed[0].GetName()+parsed[0].GetGenerateName() == "" {
		flaw.Unreadable = flaw.LeftOut
		if r.Flaws.Excuses(flaw) {
			return nil, nil
		}
		return nil, err
	}
	o := parsed[0]
	flaw.Ref = r.refOfDocument(o)
	if unknown := flaws.RemoveUnknownFields(o.Object, err); len(unknown) > 0 {
		if !r.Flaws.Excuses(withUnknownFields(flaw, unknown)) {
			return nil, err
		}
		return r.decodeOrSetAside(inPlaceOf(file, o), decode)
	}
	if !r.Flaws.Excuses(flaw) {
		return nil, err
	}
	r.setAside(o, flaw.Ref)
	return nil, nil
}

// refOfDocument names an object that cannot be decoded.
func (r *reader) refOfDocument(o gitops.Object) reports.Ref {
	ref := reports.Ref{Group: GroupOf(o), Kind: o.GetKind(), Name: cmp.Or(o.GetName(), o.GetGenerateName())}
	if kind := r.resources.ForName(strings.ToLower(ref.Kind)); kind == nil || kind.Namespaced {
		ref.Namespace = cmp.Or(o.GetNamespace(), r.namespace, "default")
	}
	return ref
}

// UnknownFieldError is the flaw of an object that has an unknown field. The object is deployed without that field.
type UnknownFieldError struct{ path string }

// Error names the field.
func (e UnknownFieldError) Error() string { return "unknown field " + e.path }

// withUnknownFields gives a flaw an error for each field, so that a change may remove some of them.
func withUnknownFields(flaw flaws.Flaw, values map[string]any) flaws.Flaw {
	flaw.Err, flaw.LeftOut = nil, nil
	for _, name := range api.SortedKeys(values) {
		flaw.Err = errors.Join(flaw.Err, UnknownFieldError{name})
		flaw.LeftOut = fmt.Appendln(flaw.LeftOut, values[name])
	}
	return flaw
}

// inPlaceOf returns a file with an object on the first line of the only document of another file.
func inPlaceOf(file folders.File, o gitops.Object) folders.File {
	edited, _ := o.Text()
	edited.Data = flaws.Join(stream.Document{Text: edited.Data, Line: stream.Split(file.Data)[0].FirstLine()})
	return edited
}

// breakCycles removes a wait for another unit from each cycle that is excused.
func breakCycles(lanes []*lane, ledger *flaws.Ledger) {
	for ledger != nil {
		_, err := inOrder(lanes)
		cycle, found := errors.AsType[CycleOfTasks](err)
		if !found || ledger.Remaining(err) != nil || !cycle.cut() {
			return
		}
	}
}

// cut removes a wait for the end of a unit, and reports whether there was one.
func (c CycleOfTasks) cut() bool {
	for i, t := range c.Tasks {
		if next := c.Tasks[(i+1)%len(c.Tasks)]; next == next.Lane.last() {
			t.after = slices.DeleteFunc(t.after, func(other *Task) bool { return other == next })
			return true
		}
	}
	return false
}

// ErrorsOf joins the errors of some flaws.
func ErrorsOf(found []flaws.Flaw) error {
	var all []error
	for _, f := range found {
		all = append(all, f.Err)
	}
	return errors.Join(all...)
}
