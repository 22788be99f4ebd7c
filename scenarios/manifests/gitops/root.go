package gitops

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// UnrestrictedError says that a kustomization fails although its tool lets it read files outside of its folder.
type UnrestrictedError struct{ error }

func (e UnrestrictedError) Unwrap() error { return e.error }

// BuildRoot builds what is available of a kustomization that the user has given. It may read all files of its checkout if Flux
// builds it, or if the settings of Argo CD allow that.
func BuildRoot(o Options, read folders.Read, w *kustomize.Warnings, folder string) (data []byte, leftOut []string, err error) {
	return buildRoot(o, nil, read, w, folder)
}

func buildRoot(o Options, remote kustomize.Remote, read folders.Read, w *kustomize.Warnings, folder string) ([]byte, []string, error) {
	data, leftOut, err := w.BuildRemote(remote, read, folder, types.LoadRestrictionsRootOnly)
	if err == nil && len(leftOut) == 0 { // Otherwise a patch may have been omitted only because of the restriction.
		return data, nil, nil
	}
	f := &follower{Environment: Environment{Options: o, Read: read}}
	checkout, _ := f.checkout(&Unit{Object: newObject(folder, nil)})
	if checkout == "" {
		return data, leftOut, err
	}
	r := givenRoot{&tree{root: checkout, disk: folders.WithFixedLayout(read)}, folder}
	whole, lacking, wholeErr := w.BuildRemote(remote, r.checkout.read, folder, types.LoadRestrictionsNone)
	isSame := err == nil && bytes.Equal(data, whole)
	switch {
	case isSame, !r.isFreedBy(whole) && !r.isFreedByCheckout():
		return data, leftOut, err
	case wholeErr != nil:
		return nil, lacking, UnrestrictedError{wholeErr}
	}
	return whole, lacking, nil
}

// givenRoot is a kustomization that no unit has led to.
type givenRoot struct {
	checkout *tree
	folder   string
}

// isFreedBy reports whether a file lifts the restriction. The settings of Argo CD may be a ConfigMap, a patch or a chart's values.
func (r givenRoot) isFreedBy(data []byte) bool {
	if bytes.Contains(data, []byte("kustomize.buildOptions")) && hasOption(data, types.LoadRestrictionsNone.String()) {
		return true
	}
	if !bytes.Contains(data, []byte("fluxcd.")) {
		return false
	}
	objects, _ := Parse(folders.File{Data: data}, true) // A broken file names nothing.
	return slices.ContainsFunc(objects, r.isNamedBy)
}

// hasOption looks for a word outside of comments.
func hasOption(data []byte, word string) bool {
	for line := range strings.Lines(string(data)) {
		text, _, _ := strings.Cut(line, "#")
		if strings.Contains(text, word) {
			return true
		}
	}
	return false
}

func (r givenRoot) isNamedBy(o Object) bool {
	path := o.text("spec", "sync", "path") + o.text("spec", "values", "instance", "sync", "path") // A FluxInstance, or its chart.
	if o.GetKind() == Kustomization {
		path = "./" + o.text("spec", "path")
	}
	if !o.ofTool(nil) || path == "" {
		return false
	}
	named := r.checkout.path(path)
	includesAll := o.GetName() == bootstrap && r.checkout.kustomizationIn(named) == ""
	return named == filepath.Clean(r.folder) || includesAll && slices.Contains(r.checkout.above(r.folder), named)
}

func (r givenRoot) isFreedByCheckout() (found bool) {
	if recorder, ok := inputs.CurrentGuard().(useRecorder); ok {
		resume := recorder.Pause()
		defer resume()
	}
	_ = r.checkout.walk(r.checkout.root, "", func(name string, _ bool) (bool, error) { // What cannot be read allows nothing.
		if !found && slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(name)) {
			data, _ := r.checkout.read(r.checkout.path(name))
			found = r.isFreedBy(data)
		}
		return !found && !strings.HasPrefix(filepath.Base(name), "."), nil
	})
	return found
}

// WithoutUnfinished returns a given file without the objects that a given Kustomization applies only after it has decrypted them or
// replaced their variables. The other documents keep their lines.
func WithoutUnfinished(file folders.File, units []*Unit) []byte {
	isUnfinished := func(text []byte) bool {
		return bytes.Contains(text, []byte("ENC[")) || bytes.Contains(text, []byte("${"))
	}
	if !isUnfinished(file.Data) {
		return file.Data
	}
	all := stream.Split(format.Text(file.Data))
	rest := slices.DeleteFunc(slices.Clone(all), func(d stream.Document) bool {
		if !isUnfinished(d.Text) {
			return false
		}
		objects, _ := parseDocument(file.Path, d, true) // The reader of the rest reports errors.
		return len(objects) == 1 && slices.ContainsFunc(units, func(u *Unit) bool { return u.finishes(objects[0]) })
	})
	if len(rest) == len(all) {
		return file.Data
	}
	return flaws.Join(rest...)
}

func (u *Unit) finishes(given Object) bool {
	if given.GetKind() == "Namespace" || given.GetKind() == definitionKind { // The other given objects may need it first.
		return false
	}
	return u.Parent == nil && u.GetKind() == Kustomization && slices.ContainsFunc(u.Objects, func(o Object) bool {
		return o.Reference() == given.Reference() && !bytes.Equal(encode(o.Object), encode(given.Object))
	})
}

// FailsForDependency reports whether an error of helm may come from a dependency that is left out. values are the chart's files of values.
func FailsForDependency(err error, values [][]byte) bool {
	return mayNeedDependency(err) && errors.Is(checkSkipped(Unknown(""), Chart{Values: values}), errSkipped)
}

// Unknown returns a skipped unit that stands for what is left out of a given chart or kustomization in a namespace.
func Unknown(namespace string) *Unit {
	return &Unit{Object: newObject("", fields{"kind": HelmRelease, "metadata": fields{"namespace": namespace}}), Skipped: true}
}
