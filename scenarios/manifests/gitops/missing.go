package gitops

import (
	"bytes"
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// missingError says that a unit refers to an object that has not been seen. Another unit may still bring it.
type missingError struct {
	error
	ref Reference
}

func (e missingError) Unwrap() error { return e.error }

// errWaiting is a missingError before the stage giveUp, in which nobody reads it.
var errWaiting = missingError{error: errors.New("an object has not been seen yet")}

// stage says what a unit does about an object that has not been seen. A stage is tried only if no unit can go on in an earlier one.
type stage int

const (
	wait          stage = iota
	assumeSecrets       // Secrets are assumed to exist, and optional objects to be absent.
	assumeOthers        // Objects may come from the bootstrap or from a unit that is left out.
	giveUp
)

// missing returns the error for a reference to nothing.
func (f *follower) missing(u *Unit, field string, ref Reference) error {
	if f.stage < giveUp {
		return errWaiting
	}
	advice := ": add it"
	if mistake := f.mistake(ref); mistake != "" && (ref.Kind == "Secret" || ref.Kind == "ConfigMap") {
		advice = mistake
	} else if similar, ok := f.known.similar(ref, u.Reference()); ok {
		advice = "; did you mean " + similar.String() + "?"
	} else if found := f.search(u, ref, true); len(found) > 0 {
		advice = ": " + found[0].File + " has it, but nothing applies that file; if it is applied by hand, give it with -f"
	} else if other, ok := f.known.unitOfOtherKind(ref); ok {
		advice = ": that is the name of a " + other.Kind + ", but a " + ref.Kind + " can only depend on a " + ref.Kind
	}
	return missingError{u.Problem(field, "%s is not in the manifests%s", ref, advice), ref}
}

// mayBeHidden reports whether an object may come from a unit that is named by --skip-source or has failed, or from a ResourceSet.
func (f *follower) mayBeHidden() bool {
	return slices.ContainsFunc(f.units, func(u *Unit) bool { return u.hidden }) || len(f.known.ofKind("ResourceSet")) > 0
}

// adopt looks for an object that is applied when Flux is installed, and adds it to the known ones. For a given unit it may be anywhere
// in the checkout. For the others it must be in the folder of the given files.
func (f *follower) adopt(u *Unit, ref Reference) bool {
	found := f.search(u, ref, u.Parent == nil)
	if len(found) != 1 {
		return false
	}
	o := found[0]
	o.SetNamespace(ref.Namespace)
	o.redact()
	f.known[ref] = o
	f.warnings.add(CodeNotFollowed, "not in the manifests, and assumed to be applied when Flux is installed", ref.String()+" of "+o.File)
	return true
}

// useRecorder is a guard of inputs that records which files are in use. Files that are only searched are not.
type useRecorder interface{ Pause() (resume func()) }

// beginSearch keeps the files that are read until end from counting as deployed, or as a part of a unit.
func (f *follower) beginSearch() (end func()) {
	traced := len(f.trace.Paths)
	resumeUnit := f.recorder.recordFor(nil)
	resumeGuard := func() {}
	if recorder, ok := inputs.CurrentGuard().(useRecorder); ok {
		resumeGuard = recorder.Pause()
	}
	return func() {
		resumeGuard()
		resumeUnit()
		f.trace.Paths = f.trace.Paths[:traced]
	}
}

// search returns the definitions of an object below the folder of the given files. If there are none and widen is set, it tries
// each folder above, up to the root of the checkout.
func (f *follower) search(u *Unit, ref Reference, widen bool) []Object {
	root, _ := f.checkout(u)
	if root == "" {
		return nil
	}
	end := f.beginSearch()
	defer end()
	t := &tree{root: root, disk: f.trace.Source}
	for _, folder := range t.above(f.folderOf(u.root().File)) {
		found := slices.DeleteFunc(slices.Clone(f.searched.referable(t, folder)), func(o Object) bool {
			return Reference{o.GetKind(), cmp.Or(o.GetNamespace(), ref.Namespace), o.GetName()} != ref
		})
		if len(found) > 0 || !widen {
			return found
		}
	}
	return nil
}

// folderIndex has the result of referable for each folder.
type folderIndex map[string][]Object

// referable returns the objects in the files below a folder that have sources or ConfigMaps.
func (i folderIndex) referable(t *tree, folder string) []Object {
	all, searched := i[folder]
	if searched {
		return all
	}
	_ = t.walk(folder, "", func(name string, isFolder bool) (bool, error) { // What cannot be read has no such objects.
		file := filepath.Join(folder, name)
		switch extension := filepath.Ext(name); {
		case strings.HasPrefix(filepath.Base(name), "."):
		case isFolder:
			all = append(all, i.referable(t, file)...)
		case extension == ".yaml" || extension == ".yml":
			data, _ := t.read(file)
			if bytes.Contains(data, []byte("source.toolkit.fluxcd.io/v")) || bytes.Contains(data, []byte("kind: ConfigMap")) {
				objects, _ := Parse(folders.File{Path: file, Data: data}, false)
				all = append(all, objects...)
			}
		}
		return false, nil
	})
	i[folder] = all
	return all
}

// folderOf returns the folder of a file, or the path itself if it is that of a kustomization.
func (f *follower) folderOf(path string) string {
	if _, isFolder := folders.List(f.trace.Source, path); isFolder {
		return filepath.Clean(path)
	}
	return filepath.Dir(path)
}

// assumesConfigMap reports whether a ConfigMap that is not in the manifests is taken to exist. The installation of Flux often creates
// one with variables for a given Kustomization, or for several.
func (f *follower) assumesConfigMap(u *Unit, ref Reference) bool {
	if f.mistake(ref) != "" {
		return false
	}
	if f.Exists(reports.Ref{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}) || f.mayBeHidden() {
		return true
	}
	if slices.Contains(f.Skip, Remote) && len(f.search(u, ref, true)) == 0 {
		return true
	}
	if u.GetKind() != Kustomization {
		return false
	}
	return u.Parent == nil || len(f.search(u, ref, true)) == 0 && slices.ContainsFunc(f.units, func(other *Unit) bool {
		return other != u && slices.ContainsFunc(other.variablesFrom, func(d dataReference) bool { return d.Name == ref.Name })
	})
}

// mayHaveUnits reports whether a unit that was not read may apply others to a namespace.
func (u *Unit) mayHaveUnits(namespace string) bool {
	return u.Skipped && !u.SetAside && !u.partial && u.GetKind() != HelmRelease && u.MayDeployTo(namespace)
}

// link resolves dependsOn.
func (f *follower) link(u *Unit) {
	for _, ref := range u.dependencies {
		ref.Kind, ref.Namespace = u.GetKind(), cmp.Or(ref.Namespace, u.GetNamespace())
		if other := f.unit(ref); other != nil {
			u.DependsOn = append(u.DependsOn, other)
			continue
		}
		_, hasOtherKind := f.known.unitOfOtherKind(ref)
		incomplete := slices.ContainsFunc(f.units, func(other *Unit) bool { return other.mayHaveUnits(ref.Namespace) })
		switch {
		case ref == Reference{Kustomization, bootstrap, bootstrap}:
		case incomplete && !hasOtherKind, f.mayBeHidden(), f.skips(ref),
			f.Exists(reports.Ref{Group: u.GroupVersionKind().Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}):
			f.warnings.add(CodeSkipped, "dependencies that are not in the manifests are assumed to be ready", ref.String())
			u.Unfound = append(u.Unfound, ref)
		default:
			f.refuse(ref, u.Fails(f.missing(u, "spec.dependsOn", ref)))
		}
	}
}
