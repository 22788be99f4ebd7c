package kustomize

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Origins says where the objects of a kustomization are written.
//
// It follows the files by itself. The library's option originAnnotations gives no lines, and puts annotations into the objects during the
// build, where patches and replacements would see them.
type Origins struct {
	// root is the first line of the kustomization.
	root   reports.Place
	byKind map[string][]declaration
	// patches are in the order in which they are applied.
	patches []patch
}

// declaration is an object in a file, or the entry of a generator.
type declaration struct {
	kind, name string
	// builtName and namespace are what the fields namePrefix, nameSuffix and namespace make of the object.
	builtName, namespace string
	isGenerated          bool
	place                reports.Place
}

// OriginsIn reads the kustomization in a folder. It passes over what cannot be read, which the build reports.
func OriginsIn(read folders.Read, folder string) *Origins {
	w := &walker{files: newFileSystem(read)}
	if o, found := origins.find(request{folder: folder}, w.files); found {
		return o
	}
	root := w.files.resolve(inside(folder))
	o := &Origins{byKind: map[string][]declaration{}}
	if f, found := w.kustomizationIn(root); found {
		o.root = reports.Place{File: f.path, Line: 1}
	}
	for _, d := range w.addFolder(nil, root) {
		o.byKind[d.kind] = append(o.byKind[d.kind], d)
	}
	o.patches = w.patches
	origins.add(request{folder: folder}, w.files, o, w.files.size())
	return o
}

// Of returns the place of an object of the build. For one that a patch has given another name, it may be that of the kustomization.
func (o *Origins) Of(ref reports.Ref) reports.Place {
	place, best := o.root, 0
	for _, d := range o.byKind[ref.Kind] {
		if score := d.likeness(ref); score > best {
			place, best = d.place, score
		}
	}
	return place
}

// hashLength is that of the suffix of a generated object's name, with its dash.
const hashLength = 11

// likeness is 0 if an object cannot come from the declaration. The whole name counts more than a part, and the namespace breaks ties.
func (d *declaration) likeness(ref reports.Ref) int {
	score := 0
	suffix, hasName := strings.CutPrefix(ref.Name, d.builtName)
	switch {
	case hasName && suffix == "":
		score = len(ref.Name) + 2
	case hasName && d.isGenerated && len(suffix) == hashLength:
		score = len(ref.Name) + 1
	case d.name != "" && strings.Contains(ref.Name, d.name): // A transformer has renamed it, or its kind gets no prefix.
		score = len(d.name)
	default:
		return 0
	}
	switch d.namespace {
	case ref.Namespace:
		return 3*score + 2
	case "":
		return 3*score + 1
	}
	return 3 * score
}

// walker collects declarations.
type walker struct {
	files *fileSystem
	// open are the folders that are being read. It ends a cycle.
	open    []string
	patches []patch
}

func (w *walker) kustomizationIn(folder string) (f file, found bool) {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		path := filepath.Join(folder, name)
		if data, err := w.files.ReadFile(path); err == nil {
			return file{path: outside(path), data: data}, true
		}
	}
	return file{}, false
}

// addFolder adds the declarations of a kustomization to earlier ones, and renames them all. Only a component has earlier ones.
func (w *walker) addFolder(all []declaration, folder string) []declaration {
	var k types.Kustomization
	f, found := w.kustomizationIn(folder)
	if !found || k.Unmarshal(f.data) != nil || slices.Contains(w.open, folder) {
		return all
	}
	k.FixKustomization()
	w.open = append(w.open, folder)
	for _, entry := range k.Resources {
		all = append(all, w.declaredAt(w.pathOf(folder, entry))...)
	}
	all = append(all, f.generated()...)
	for _, entry := range k.Components {
		all = w.addFolder(all, w.pathOf(folder, entry))
	}
	w.addPatches(f, folder)
	w.open = w.open[:len(w.open)-1]
	for i := range all {
		all[i].builtName = k.NamePrefix + all[i].builtName + k.NameSuffix
		all[i].namespace = cmp.Or(k.Namespace, all[i].namespace)
	}
	return all
}

func (w *walker) pathOf(folder, entry string) string {
	if !filepath.IsAbs(entry) {
		entry = filepath.Join(folder, entry)
	}
	return w.files.resolve(entry)
}

// declaredAt returns the declarations of a file or a folder.
func (w *walker) declaredAt(path string) (all []declaration) {
	if w.files.IsDir(path) {
		return w.addFolder(nil, path)
	}
	data, _ := w.files.ReadFile(path)
	f := file{path: outside(path), data: data}
	for _, node := range f.documents() {
		all = append(all, f.objectsIn(node)...)
	}
	return all
}

func (f file) documents() (all []*yaml.Node) {
	for _, d := range stream.Split(format.Text(f.data)) {
		if node, _ := d.Node(); node != nil {
			all = append(all, node)
		}
	}
	return all
}

// objectsIn returns an object, or the items of a list.
func (f file) objectsIn(node *yaml.Node) (all []declaration) {
	kind := textOf(node, "kind")
	_, items := stream.Child(node, "items")
	if items == nil || !strings.HasSuffix(kind, "List") {
		_, metadata := stream.Child(node, "metadata")
		return []declaration{f.declare(kind, metadata, node.Line)}
	}
	for _, item := range items.Content {
		all = append(all, f.objectsIn(item)...)
	}
	return all
}

// generated returns the entries of a kustomization's generators, except those that change an object of a base.
func (f file) generated() (all []declaration) {
	for _, node := range f.documents() {
		all = slices.Concat(all, f.entriesOf(node, "configMapGenerator", "ConfigMap"), f.entriesOf(node, "secretGenerator", "Secret"))
	}
	return all
}

func (f file) entriesOf(kustomization *yaml.Node, generator, kind string) (all []declaration) {
	_, entries := stream.Child(kustomization, generator)
	if entries == nil {
		return nil
	}
	for _, entry := range entries.Content {
		if behavior := textOf(entry, "behavior"); behavior != "merge" && behavior != "replace" {
			d := f.declare(kind, entry, entry.Line)
			d.isGenerated = true
			all = append(all, d)
		}
	}
	return all
}

// declare takes the name and the namespace from a mapping.
func (f file) declare(kind string, names *yaml.Node, line int) declaration {
	name := textOf(names, "name")
	place := reports.Place{File: f.path, Line: line}
	return declaration{kind: kind, name: name, builtName: name, namespace: textOf(names, "namespace"), place: place}
}

func textOf(mapping *yaml.Node, field string) string {
	_, value := stream.Child(mapping, field)
	if value == nil {
		return ""
	}
	return cmp.Or(value.Alias, value).Value
}
