package project

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// localSources returns a folder for each skipped source that seems to be the checkout, or an artifact that is made of a part of it.
func (c *candidate) localSources() map[string]string {
	tops := []string{filepath.ToSlash(c.folder.tree.Root)}
	for folder := c.folder.path; folder != "."; folder = path.Dir(folder) {
		tops = slices.Insert(tops, 1, folder)
	}
	sources := map[string]string{}
	for _, address := range slices.Sorted(maps.Keys(c.outline.Sources)) {
		i := slices.IndexFunc(tops, func(top string) bool { return c.findsIn(top, c.outline.Sources[address]) })
		if i >= 0 && !strings.Contains(address, "=") {
			sources[address] = tops[i]
		}
	}
	return sources
}

// usualFolders are in so many projects that they do not identify one.
var usualFolders = strings.Fields("chart charts config config/crd config/default crds deploy helm k8s kubernetes kustomize manifests")

// findsIn reports whether a local folder has most of the paths that units read from a remote source, and so is probably that source. A
// path that is deployed already does not count, because such a folder only wraps the remote one of the same name.
func (c *candidate) findsIn(top string, paths []string) bool {
	votes := 0
	for _, name := range paths {
		name = path.Join(".", name)
		folder := path.Join(top, name)
		info, err := os.Stat(c.folder.tree.Path(folder))
		switch {
		case name == ".":
		case err != nil || !info.IsDir() || !filepath.IsLocal(name):
			votes--
		case c.outline.Units > len(paths) && slices.Contains(usualFolders, name):
		case folder == c.folder.path || !c.hasReadIn(folder):
			votes++
		}
	}
	return votes > 0
}

func (c *candidate) hasReadIn(folder string) bool {
	return slices.ContainsFunc([]string{"Chart.yaml", "kustomization.yaml"}, func(name string) bool {
		return c.files[c.folder.tree.resolved(path.Join(folder, name))]
	})
}
