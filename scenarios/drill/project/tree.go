package project

import (
	"bytes"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Tree is one version of the files below the project's folder.
type Tree struct {
	// Path returns where a file is on the disk.
	Path func(string) string
	Load Loader
	// Root is the path from the project's folder to the root of the checkout.
	Root string

	// edited is Change.Edited in the present version of a change.
	edited []string
}

func (t *Tree) isEdited(file string) bool { return slices.Contains(t.edited, t.resolved(file)) }

func (t *Tree) resolved(file string) string { return outfile.Resolved(t.Path(file)) }

// text returns the content of a file, or nothing if it cannot be read. Loading its target reports the error.
func (t *Tree) text(file string) []byte {
	data, _ := format.ReadFile(t.Path(file))
	return data
}

// folder lists the files of a folder of the repository by their role. Paths have slashes, and are relative to the project's folder.
type folder struct {
	tree *Tree
	path string
	// chart and kustomization are the paths of these files, or empty.
	chart, kustomization string
	manifests            []manifest
	scenarios            []string
	// others are the YAML and JSON files that are not manifests. hasHidden is true if there are also hidden or ignored ones. -f on the
	// folder would read both sorts.
	others    []string
	hasHidden bool
	folders   []*folder
	// commentedPaths are the paths of the units that are commented out in its files.
	commentedPaths []string
}

// manifest is a file with objects.
type manifest struct {
	path    string
	objects []head
}

func (m manifest) hasWorkload() bool { return slices.ContainsFunc(m.objects, head.isWorkload) }

// competesWith reports whether two files have the same workload or application, so that only one of them can be deployed.
func (m manifest) competesWith(other manifest) bool {
	return slices.ContainsFunc(m.objects, func(h head) bool {
		return (h.isWorkload() || h.deploysOthers()) && slices.ContainsFunc(other.objects, func(o head) bool { return o.key() == h.key() })
	})
}

var chartFolders = []string{"templates", "charts", "crds", "ci"}

// readFolder reads a folder and those below it. All folders of a chart belong to it, unless the repository is that chart.
// ignored are absolute paths.
func (t *Tree) readFolder(name string, ignored []string) *folder {
	f := &folder{tree: t, path: name}
	entries, _ := os.ReadDir(t.Path(name)) // What cannot be read is no target.
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == "Chart.yaml" }) {
		f.chart = path.Join(name, "Chart.yaml")
	}
	for _, entry := range entries {
		inner := path.Join(name, entry.Name())
		switch {
		case f.chart != "" && (name != "." || !entry.IsDir() || slices.Contains(chartFolders, entry.Name())):
		case entry.Name() == SchemaName, entry.Name() == FileName:
		case isLeftOut(entry.Name()) || slices.Contains(ignored, t.resolved(inner)):
			f.hasHidden = f.hasHidden || isData(inner)
		case entry.IsDir():
			f.folders = append(f.folders, t.readFolder(inner, ignored))
		case slices.Contains([]string{"kustomization.yaml", "kustomization.yml", "Kustomization"}, entry.Name()):
			f.kustomization = inner
		case isData(inner):
			f.addFile(inner)
		}
	}
	return f
}

// deployedFolder matches the names of hidden folders that often have manifests.
var deployedFolder = regexp.MustCompile(`^\.(argocd|charts?|deploy(ments?)?|flux|gitops|helm|infra|k8s|kubernetes|kustomize|manifests)$`)

// temporaryFolder matches the names of Fauxkube's own copies. The system may keep temporary files inside of the repository.
var temporaryFolder = regexp.MustCompile(`^fauxkube-[a-z]+-\d+$`)

func isLeftOut(name string) bool {
	isHidden := strings.HasPrefix(name, ".") && !deployedFolder.MatchString(name)
	return isHidden || temporaryFolder.MatchString(name) || slices.Contains([]string{"node_modules", "vendor", "testdata"}, name)
}

func isData(file string) bool { return format.IsYAML(file) || path.Ext(file) == ".json" }

func (f *folder) addFile(file string) {
	data := f.tree.text(file)
	f.commentedPaths = append(f.commentedPaths, pathsOfCommentedUnits(data)...)
	var objects []head
	if bytes.Contains(data, []byte("apiVersion")) && !isTemplate(data) {
		objects = slices.DeleteFunc(headsIn(data), func(h head) bool { return h.APIVersion == "" || h.Kind == "" })
	}
	switch {
	case len(objects) > 0 && objects[0].APIVersion == format.APIVersion && objects[0].Kind == format.Kind && format.IsYAML(file):
		f.scenarios = append(f.scenarios, file)
	case slices.ContainsFunc(objects, head.isObject), len(objects) == 0 && isBrokenManifest(data):
		f.manifests = append(f.manifests, manifest{file, objects})
	default:
		f.others = append(f.others, file)
	}
}

// hasOthers reports whether -f would read files that are no manifests.
func (f *folder) hasOthers() bool {
	return f.hasHidden || len(f.others)+len(f.scenarios) > 0 || f.chart+f.kustomization != ""
}

// hasOnlyConfiguration reports whether a folder has manifests that belong to the workloads of another.
func (f *folder) hasOnlyConfiguration() bool {
	return len(f.manifests) > 0 && !slices.ContainsFunc(f.manifests, manifest.hasWorkload)
}

// all returns the folder and those below it.
func (f *folder) all() []*folder {
	all := []*folder{f}
	for _, inner := range f.folders {
		all = append(all, inner.all()...)
	}
	return all
}

func (f *folder) objects() (all []head) {
	for _, m := range f.manifests {
		all = append(all, m.objects...)
	}
	return all
}

// suites returns the outermost folders that have scenarios. For the current folder, it returns the files.
func (f *folder) suites() []string {
	if len(f.scenarios) > 0 && f.path != "." {
		return []string{f.path}
	}
	suites := slices.Clone(f.scenarios)
	for _, inner := range f.folders {
		suites = append(suites, inner.suites()...)
	}
	return suites
}

// parts returns the paths that the folder's kustomization or chart includes, and those of its patches and plugins.
func (f *folder) parts() (all, patches []string) {
	if f.chart+f.kustomization == "" {
		return nil, nil
	}
	h := f.tree.headOf(f.chart + f.kustomization)
	for _, name := range slices.Concat(h.StrategicPatches, h.Generators, h.Transformers) {
		patches = append(patches, path.Join(f.path, name))
	}
	for _, patch := range h.Patches {
		if patch.Path != "" {
			patches = append(patches, path.Join(f.path, patch.Path))
		}
	}
	for _, name := range slices.Concat(h.Resources, h.Bases, h.Components) {
		all = append(all, path.Join(f.path, name))
	}
	for _, d := range h.Dependencies {
		if name, isLocal := strings.CutPrefix(d.Repository, "file://"); isLocal {
			all = append(all, path.Join(f.path, name))
		}
	}
	return all, patches
}
