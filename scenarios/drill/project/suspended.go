package project

import (
	"bytes"
	"maps"
	"path"
	"regexp"
	"slices"
)

var (
	commentedEntry = regexp.MustCompile(`(?m)^[ \t]*#[# \t]*-[ \t]+["']?([\w./-]+)["']?[ \t\r]*(#|$)`)
	commentedUnit  = regexp.MustCompile(`(?m)^#+ *kind: (Kustomization|Application)\s*$`)
	commentedPath  = regexp.MustCompile(`(?m)^#+ +path: +["']?([\w./-]+)`)
)

// dormantPaths returns the paths that Argo CD or Flux do not deploy at present, because their unit is suspended or their entry is
// commented out. It includes all that those paths would deploy in turn.
func (x *index) dormantPaths(root *folder) (all []string) {
	if !slices.ContainsFunc(root.all(), func(f *folder) bool { return slices.ContainsFunc(f.objects(), head.deploysOthers) }) {
		return nil
	}
	add := func(from string, paths []string) {
		for _, name := range paths {
			if !isBelow(from, name) && !slices.Contains(all, name) { // A root may deploy itself.
				all = append(all, name)
			}
		}
	}
	for _, f := range root.all() {
		add(f.path, slices.DeleteFunc(f.commentedOut(), x.deploysItself))
		add(f.path, deployedPaths(slices.DeleteFunc(f.objects(), func(h head) bool { return !h.Spec.Suspend })))
	}
	names := slices.Concat(slices.Sorted(maps.Keys(x.parts)), slices.Sorted(maps.Keys(x.objects)))
	for i := 0; i < len(all); i++ {
		for _, name := range names {
			if isBelow(name, all[i]) {
				add(name, slices.Concat(x.parts[name], deployedPaths(x.objects[name])))
			}
		}
	}
	return all
}

// deploysItself reports whether a folder has a unit for its own path. Once it is installed, it needs no entry in another folder.
func (x *index) deploysItself(folder string) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(x.objects)), func(name string) bool {
		active := slices.DeleteFunc(slices.Clone(x.objects[name]), func(h head) bool { return h.Spec.Suspend || h.Kind != "Application" })
		return isBelow(name, folder) && slices.Contains(deployedPaths(active), folder)
	})
}

func deployedPaths(objects []head) (all []string) {
	for _, h := range objects {
		if h.deploysOthers() {
			all = append(all, path.Join(".", h.Spec.Path+h.Spec.Source.Path))
		}
	}
	return all
}

// commentedOut returns the paths in the comments of the folder's kustomization, and those of the units that are comments.
func (f *folder) commentedOut() (all []string) {
	if f.kustomization != "" {
		for _, match := range commentedEntry.FindAllSubmatch(f.tree.text(f.kustomization), -1) {
			all = append(all, path.Join(f.path, string(match[1])))
		}
	}
	for _, name := range f.commentedPaths {
		all = append(all, path.Join(".", name))
	}
	return all
}

func pathsOfCommentedUnits(data []byte) (all []string) {
	if !bytes.Contains(data, []byte("path:")) || !commentedUnit.Match(data) {
		return nil
	}
	for _, match := range commentedPath.FindAllSubmatch(data, -1) {
		all = append(all, string(match[1]))
	}
	return all
}
