package manifests

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// MayBeEmpty reports whether manifests without a workload, or without any object, are accepted.
func (o Options) MayBeEmpty() bool { return o.AllowEmpty || o.OfChange }

// withoutDeleted leaves out the given paths that no longer exist or have no manifests, if the options allow that.
func (o Options) withoutDeleted(files []string) ([]string, Options) {
	if !o.MayBeEmpty() {
		return files, o
	}
	if o.Read == nil {
		o.Read = folders.Disk
	}
	o.Kustomizations = slices.DeleteFunc(slices.Clone(o.Kustomizations), o.isDeleted)
	o.Values = slices.DeleteFunc(slices.Clone(o.Values), o.isDeleted)
	if o.Chart != "" && o.isDeleted(o.Chart) {
		o.Chart = ""
	}
	return slices.DeleteFunc(slices.Clone(files), func(path string) bool { return o.isDeleted(path) || o.isEmptied(path) }), o
}

func (o Options) isDeleted(path string) bool {
	return o.AllowEmpty && path != "-" && folders.IsAbsent(o.Read, path)
}

// isEmptied reports whether a path is a folder without manifests. One with subfolders may only lack -R.
func (o Options) isEmptied(path string) bool {
	names, isFolder := folders.List(o.Read, path)
	return isFolder && !slices.ContainsFunc(names, func(name string) bool {
		if strings.HasSuffix(name, "/") {
			return (o.Recursive || !o.AllowEmpty) && !o.isEmptied(filepath.Join(path, name))
		}
		return slices.Contains([]string{".json", ".yaml", ".yml"}, filepath.Ext(name))
	})
}

func (in *Contents) isEmpty() bool {
	runsHook := slices.ContainsFunc(slices.Concat(in.Chart.Before, in.Chart.after), hook.runs)
	return len(in.Sync.Around(in.Plain))+len(in.Chart.Objects) == 0 && !runsHook
}

// installNothing adds the steps of a version that only deletes what an earlier one had.
func (in *Version) installNothing(s *format.Scenario, o Options, run Runner) error {
	i := &Installer{Scenario: s, Run: run, created: map[string]bool{}}
	i.applyNothing(in.Skipped, o)
	i.Remove(in.AllRemoved())
	return i.err
}

// applyNothing adds the step with the role Apply, which later steps and expectations refer to.
func (i *Installer) applyNothing(skipped []SkippedObject, o Options) {
	step := stepFor(format.RoleApply, i.Run.Wait("true"))
	if len(skipped) > 0 { // The run must see them to report them, and kubectl needs one object that is served.
		step.Do = i.Run.Kubectl("apply -f -")
		step.Manifest = "{apiVersion: v1, kind: Namespace, metadata: {name: kube-public}}\n"
		i.addSkipped(&step, skipped, o)
	}
	i.AddTask(&Task{Step: step})
}
