package starter

import (
	"bytes"
	"os"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/outfile"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/project"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// folder is what a folder of the repository has. Paths have slashes, and begin at the current folder.
type folder struct {
	path string
	// chart and kustomization are the paths of these files, or empty.
	chart, kustomization string
	manifests            []manifest
	scenarios            []string
	// hasOthers says that -f would read files that are no manifests.
	hasOthers bool
	folders   []*folder
}

// manifest is a file with objects.
type manifest struct {
	path    string
	objects []head
}

// head is what discovery needs to know of an object, a kustomization or a Chart.yaml.
type head struct {
	APIVersion string `yaml:"apiVersion"`
	Kind, Type string
	Metadata   struct{ Name, Namespace string }
	Spec       struct {
		Path      string
		SourceRef struct{ Name string } `yaml:"sourceRef"`
		Source    source
		Sources   []source
	}
	Resources, Bases, Components []string
	Dependencies                 []struct{ Repository string }
}

type source struct {
	RepoURL string `yaml:"repoURL"`
	Path    string
}

// deploysOthers reports whether the object makes Argo CD or Flux deploy a source.
func (h head) deploysOthers() bool {
	return strings.HasPrefix(h.APIVersion, "argoproj.io/") && strings.HasPrefix(h.Kind, "Application") ||
		strings.Contains(h.APIVersion, "fluxcd.") && slices.Contains([]string{"Kustomization", "FluxInstance"}, h.Kind)
}

// headsIn returns the documents of a file, as far as they can be decoded.
func headsIn(data []byte) (all []head) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return all
		}
		var h head
		_ = document.Decode(&h) // Other kinds have other types for some fields.
		all = append(all, h)
	}
}

// headOf returns the first document of a file.
func headOf(file string) head {
	data, _ := format.ReadFile(file) // Reading the target reports the error.
	return append(headsIn(data), head{})[0]
}

var chartFolders = []string{"templates", "charts", "crds", "ci"}

// readFolder reads a folder and those below it. All folders of a chart belong to it, unless the repository is that chart.
// ignored are absolute paths.
func readFolder(name string, ignored []string) *folder {
	f := &folder{path: name}
	entries, _ := os.ReadDir(name) // What cannot be read is no target.
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == "Chart.yaml" }) {
		f.chart = path.Join(name, "Chart.yaml")
	}
	for _, entry := range entries {
		inner := path.Join(name, entry.Name())
		switch {
		case f.chart != "" && (name != "." || !entry.IsDir() || slices.Contains(chartFolders, entry.Name())):
		case entry.Name() == project.SchemaName:
		case isLeftOut(entry.Name()) || slices.Contains(ignored, outfile.Resolved(inner)):
			f.hasOthers = f.hasOthers || isData(inner)
		case entry.IsDir():
			f.folders = append(f.folders, readFolder(inner, ignored))
		case slices.Contains([]string{"kustomization.yaml", "kustomization.yml", "Kustomization"}, entry.Name()):
			f.kustomization = inner
		case isData(inner):
			f.addFile(inner)
		}
	}
	return f
}

func isLeftOut(name string) bool {
	return strings.HasPrefix(name, ".") || slices.Contains([]string{"node_modules", "vendor", "testdata"}, name)
}

func isData(file string) bool { return listing.IsYAML(file) || path.Ext(file) == ".json" }

func (f *folder) addFile(file string) {
	data, _ := format.ReadFile(file) // What cannot be read is no manifest.
	var objects []head
	if bytes.Contains(data, []byte("apiVersion")) {
		objects = slices.DeleteFunc(headsIn(data), func(h head) bool { return h.APIVersion == "" || h.Kind == "" })
	}
	switch {
	case len(objects) > 0 && objects[0].APIVersion == format.APIVersion && objects[0].Kind == format.Kind && listing.IsYAML(file):
		f.scenarios, f.hasOthers = append(f.scenarios, file), true
	case slices.ContainsFunc(objects, func(h head) bool { return h.Metadata.Name != "" || h.Kind == "List" }):
		f.manifests = append(f.manifests, manifest{file, objects})
	default:
		f.hasOthers = true
	}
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

// parts returns the paths that the folder's kustomization or chart includes.
func (f *folder) parts() (all []string) {
	if f.chart+f.kustomization == "" {
		return nil
	}
	h := headOf(f.chart + f.kustomization)
	for _, name := range slices.Concat(h.Resources, h.Bases, h.Components) {
		all = append(all, path.Join(f.path, name))
	}
	for _, d := range h.Dependencies {
		if name, isLocal := strings.CutPrefix(d.Repository, "file://"); isLocal {
			all = append(all, path.Join(f.path, name))
		}
	}
	return all
}
