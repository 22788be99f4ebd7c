package kustomize

import (
	"cmp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// patch is a place where a kustomization edits the objects with a kind and a name. Each of the two is empty if any will do.
type patch struct {
	kind, name string
	place      reports.Place
}

// EditsOf returns the places that may edit an object of the build: its patches, the last one first, and then the kustomization.
func (o *Origins) EditsOf(ref reports.Ref) (all []reports.Place) {
	for _, p := range slices.Backward(o.patches) {
		named := declaration{name: p.name, builtName: p.name}
		if cmp.Or(p.kind, ref.Kind) == ref.Kind && (p.name == "" || named.likeness(ref) > 0) {
			all = append(all, p.place)
		}
	}
	return append(all, o.root)
}

// addPatches adds those of the kustomization in a folder.
func (w *walker) addPatches(kustomization file, folder string) {
	for _, document := range kustomization.documents() {
		for _, field := range []string{"patchesStrategicMerge", "patches", "patchesJson6902"} {
			_, entries := stream.Child(document, field)
			for _, entry := range cmp.Or(entries, new(yaml.Node)).Content {
				w.patches = append(w.patches, w.patchesOf(entry, kustomization, folder)...)
			}
		}
	}
}

func (w *walker) patchesOf(entry *yaml.Node, kustomization file, folder string) (all []patch) {
	path := w.pathOf(folder, cmp.Or(textOf(entry, "path"), entry.Value))
	data, err := w.files.ReadFile(path)
	f := file{path: outside(path), data: data}
	if err != nil {
		f = file{data: []byte(cmp.Or(textOf(entry, "patch"), entry.Value))}
	}
	_, target := stream.Child(entry, "target")
	for _, document := range f.documents() {
		_, metadata := stream.Child(document, "metadata")
		p := patch{textOf(document, "kind"), textOf(metadata, "name"), reports.Place{File: f.path, Line: document.Line}}
		if target != nil {
			p.kind, p.name = textOf(target, "kind"), textOf(target, "name")
		}
		if f.path == "" {
			p.place = reports.Place{File: kustomization.path, Line: entry.Line}
		}
		all = append(all, p)
	}
	return all
}
