package project

import (
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// givenCandidates returns a candidate for each target that is known before a search.
func givenCandidates(root *folder, targets []Target, except []string) (all []*candidate) {
	for _, t := range targets {
		c := &candidate{Target: t, folder: &folder{tree: root.tree, path: "."}, isGiven: true}
		for _, f := range root.all() {
			c.own = append(c.own, f.filesOf(&t)...)
		}
		isExcepted := slices.ContainsFunc(c.own, func(file string) bool { return isBelowAny(file, except) })
		c.isFixed = !t.Search.Found && (isExcepted || !isAsWritten(t) || slices.ContainsFunc(t.Origins(), root.overlooks))
		all = append(all, c)
	}
	for _, c := range all {
		sharesFiles := func(other *candidate) bool { return other != c && len(c.Files) > 0 && c.overlaps(other) }
		c.isFixed = c.isFixed || !c.Search.Found && slices.ContainsFunc(all, sharesFiles)
	}
	return all
}

// isAsWritten reports whether an entry looks as init would have written it, so that the user has probably not edited it.
func isAsWritten(t Target) bool {
	written := Target{
		Name: t.Name, Files: t.Files, Recursive: t.Recursive, Kustomize: t.Kustomize, Chart: t.Chart, Values: t.Values,
		CreateNamespaces: t.CreateNamespaces, Sources: t.Sources, AllowEmpty: t.AllowEmpty,
	}
	if len(t.SkipSources) > 0 {
		written.SkipSources = []string{"remote"}
	}
	if t.IsTest() && strings.HasSuffix(t.Release, testSuffix) {
		written.Release = t.Release
	}
	origins := t.Origins()
	isAtTop := !slices.ContainsFunc(origins, func(name string) bool { return name != "." && (path.Dir(name) != "." || !isData(name)) })
	hasName := isAtTop || areBelow(origins, []string{t.Name}) || len(t.Values) == 1 && strings.HasPrefix(t.Values[0], t.Name+".")
	return hasName && reflect.DeepEqual(t, written) && (len(origins) == 1 || len(origins) == len(t.Files))
}

// overlooks reports whether a path exists where the search does not look, such as in a hidden folder or an archive of a chart.
func (f *folder) overlooks(name string) bool {
	isSeen := func(inner *folder) bool { return inner.path == name || slices.Contains(inner.dataFiles(), name) }
	return f.tree.has(name) && !slices.ContainsFunc(f.all(), isSeen)
}

func (t *Tree) has(name string) bool {
	_, err := os.Lstat(t.Path(name))
	return err == nil
}

func (f *folder) dataFiles() []string {
	all := slices.Clone(f.others)
	for _, m := range f.manifests {
		all = append(all, m.path)
	}
	return all
}

// mayBeObject also matches a manifest that a change has damaged. Its target must go on reading it.
var mayBeObject = regexp.MustCompile(`(?m)^\{?(apiVersion|kind):`)

// filesOf returns the files of this folder that define a target. See candidate.own.
func (f *folder) filesOf(t *Target) []string {
	isWhole := slices.Contains(t.Files, f.path) || t.Recursive && isBelowAny(f.path, t.Files)
	files := slices.DeleteFunc(f.dataFiles(), func(file string) bool {
		return !isWhole && !slices.Contains(t.Files, file) || slices.Contains(f.others, file) && !mayBeObject.Match(f.tree.text(file))
	})
	switch {
	case f.chart != "" && (isWhole || t.Chart == f.path):
		return []string{f.chart}
	case f.kustomization != "" && (isWhole || slices.Contains(t.Kustomize, f.path)):
		return []string{f.kustomization}
	}
	return files
}

func (c *candidate) overlaps(other *candidate) bool {
	return slices.ContainsFunc(c.own, func(file string) bool { return slices.Contains(other.own, file) })
}

func (c *candidate) hasInputsOf(other *candidate) bool {
	return slices.Equal(c.Files, other.Files) && c.Recursive == other.Recursive && slices.Equal(c.Kustomize, other.Kustomize) &&
		c.Chart == other.Chart && slices.Equal(c.Values, other.Values)
}

// exists reports whether a version has any of the paths of a target, and all of its values.
func (c *candidate) exists() bool {
	tree := c.folder.tree
	return slices.ContainsFunc(c.Origins(), tree.has) && !slices.ContainsFunc(c.Values, func(file string) bool { return !tree.has(file) })
}
