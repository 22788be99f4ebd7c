package starter

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/helm"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/outfile"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/project"
)

// candidate is a target unless another one deploys its files.
type candidate struct {
	project.Target
	folder *folder
	// own are the files that make it a candidate.
	own []string
	// mayDeployOthers says that it seems to have objects of Argo CD or Flux.
	mayDeployOthers bool
	// isOptional says that it is a chart with only its default values, beside candidates with others.
	isOptional bool

	reading
}

// candidatesIn returns the candidates below a folder. Those that are likely to deploy others come first.
func candidatesIn(root *folder) (all []*candidate) {
	included := map[string]bool{}
	for _, f := range root.all() {
		for _, part := range f.parts() {
			included[part] = true
		}
	}
	all = root.candidates(included, false)
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(a.rank(), b.rank()) })
	return all
}

func (c *candidate) rank() int {
	const last = 1000 // No folder is as deep.
	switch {
	case c.Chart == ".": // It seems to have all objects of the repository if it reads files.
	case c.mayDeployOthers:
		return strings.Count(c.folder.path, "/")
	case len(c.Files) == 0:
		return last - 1
	}
	return last
}

// candidates leaves out the paths that kustomizations and charts include. inOverlay says that a folder above has a kustomization.
func (f *folder) candidates(included map[string]bool, inOverlay bool) (all []*candidate) {
	deploysOthers := slices.ContainsFunc(f.objects(), head.deploysOthers)
	switch {
	case included[f.path]:
	case f.chart != "":
		all = f.chartCandidates()
	case f.kustomization != "" && headOf(f.kustomization).Kind != "Component":
		t := project.Target{Name: nameOf(f.path), Kustomize: project.Paths{f.path}}
		all = []*candidate{{Target: t, folder: f, own: []string{f.kustomization}, mayDeployOthers: deploysOthers}}
	case f.kustomization != "", inOverlay && !deploysOthers: // Such files are patches, or are not in use.
	case f.path != "." && f.isOneApplication(included):
		return f.plainCandidate(f.all(), included)
	default:
		all = f.plainCandidate([]*folder{f}, included)
	}
	for _, inner := range f.folders {
		all = append(all, inner.candidates(included, inOverlay || f.kustomization != "" && f.path != ".")...)
	}
	return all
}

// isOneApplication reports whether the folder and those below it have only plain manifests, and no object twice.
func (f *folder) isOneApplication(included map[string]bool) bool {
	seen := map[[3]string]bool{}
	for _, inner := range f.all() {
		isIncluded := slices.ContainsFunc(inner.manifests, func(m manifest) bool { return included[m.path] })
		if inner.chart+inner.kustomization != "" || inner.hasOthers || isIncluded {
			return false
		}
		for _, h := range inner.objects() {
			key := [3]string{h.Kind, h.Metadata.Namespace, h.Metadata.Name}
			if seen[key] && h.Kind != "Namespace" || h.deploysOthers() {
				return false
			}
			seen[key] = true
		}
	}
	return true
}

// plainCandidate returns one candidate for the manifests of some folders, or none. It names single files if -f cannot take the folder.
func (f *folder) plainCandidate(folders []*folder, included map[string]bool) []*candidate {
	c := &candidate{Target: project.Target{Name: nameOf(f.path), Files: project.Paths{f.path}}, folder: f}
	isWhole := !f.hasOthers
	for _, inner := range folders {
		for _, m := range inner.manifests {
			isWhole = isWhole && !included[m.path]
			if !included[m.path] {
				c.own = append(c.own, m.path)
				c.Recursive = c.Recursive || inner != f
				c.mayDeployOthers = c.mayDeployOthers || slices.ContainsFunc(m.objects, head.deploysOthers)
			}
		}
	}
	if len(c.own) == 0 {
		return nil
	}
	if !isWhole {
		c.Files = c.own
	}
	return []*candidate{c}
}

// valuesFile matches the usual names of further values in a chart's folder.
var valuesFile = regexp.MustCompile(`^(values[-._][^/]+|(ci/)?[^/]+[-._]values|(values|envs?|environments)/[^/]+(/values)?)\.ya?ml$`)

func (f *folder) chartCandidates() []*candidate {
	if headOf(f.chart).Type == "library" {
		return nil
	}
	inputs, _ := helm.Inspect(helm.Release{Chart: f.path}) // Reading the target reports the error.
	plain := candidate{Target: project.Target{Name: nameOf(f.path), Chart: f.path}, folder: f, own: []string{f.chart}}
	plain.mayDeployOthers = inputs.MayLeadOn
	var all []*candidate
	_ = fs.WalkDir(os.DirFS(f.path), ".", func(name string, _ fs.DirEntry, err error) error { // Inspect has met the same errors.
		if err == nil && valuesFile.MatchString(name) {
			c := plain
			c.Name, c.Values = path.Join(c.Name, strings.TrimSuffix(name, path.Ext(name))), project.Paths{path.Join(f.path, name)}
			all = append(all, &c)
		}
		return nil
	})
	plain.isOptional = len(all) > 0
	return append(all, &plain)
}

func nameOf(folder string) string {
	if folder == "." {
		return filepath.Base(outfile.Resolved(folder))
	}
	return folder
}

// localSources returns the sources from which the folder's own objects deploy a path that the checkout has.
func (f *folder) localSources() map[string]string {
	sources, root := map[string]string{}, project.Root()
	for _, h := range slices.DeleteFunc(f.objects(), func(h head) bool { return !h.deploysOthers() }) {
		for _, s := range append(h.Spec.Sources, h.Spec.Source, source{RepoURL: h.Spec.SourceRef.Name, Path: h.Spec.Path}) {
			info, err := os.Stat(filepath.Join(root, s.Path))
			if s.RepoURL != "" && strings.Trim(s.Path, "./") != "" && err == nil && info.IsDir() {
				sources[s.RepoURL] = filepath.ToSlash(root)
			}
		}
	}
	return sources
}
