package project

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests/helm"
)

// chart is a chart of the repository.
type chart struct {
	*folder
	head head
	// keys are the top-level keys that a file of values for this chart may have.
	keys []string
	// values are the paths of further files with values.
	values []string
	// examples are files of values that belong to the documentation.
	examples []string
}

// chartCandidates returns a candidate for each chart with each file of values, and then with none.
func chartCandidates(root *folder, included map[string]bool) (all []*candidate) {
	var charts []*chart
	var others []string
	for _, f := range root.all() {
		others = append(others, f.others...)
		if f.chart != "" {
			charts = append(charts, readChart(f))
		}
	}
	for _, file := range others {
		if c := chartOfValues(charts, file); c != nil && !included[file] && !slices.Contains(c.values, file) {
			c.values = slices.Insert(c.values, 0, file)
		}
		if len(charts) == 1 && format.IsYAML(file) && isExample.MatchString(file) && charts[0].takes(root.tree.keysOf(file)) {
			charts[0].examples = append(charts[0].examples, file)
		}
	}
	for _, c := range charts {
		if c.head.Type != "library" {
			all = append(all, c.candidates(c.localDependencies(charts), included[c.path])...)
		}
	}
	return all
}

// valuesFile matches the usual names of further values in a chart's folder.
var valuesFile = regexp.MustCompile(`^(values[-._][^/]+|[^/]+[-._]values|(values|envs?|environments)/[^/]+(/values)?)\.ya?ml$`)

// mostTestsRead limits how many files of a chart's folder ci are rendered. Some charts have a hundred.
const mostTestsRead = 10

func readChart(f *folder) *chart {
	c := &chart{folder: f, head: f.tree.headOf(f.chart), keys: append(f.tree.keysOf(path.Join(f.path, "values.yaml")), "global")}
	for _, d := range c.head.Dependencies {
		c.keys = append(c.keys, d.Name, d.Alias)
	}
	var tests []string
	files := os.DirFS(f.tree.Path(f.path))
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error { // Reading the target reports errors.
		file := path.Join(f.path, name)
		switch {
		case err != nil, name == ".", name == "values.yaml":
		case entry.IsDir() && (isLeftOut(entry.Name()) || name != "ci" && slices.Contains(chartFolders, name)):
			return fs.SkipDir
		case !format.IsYAML(name):
		case path.Dir(name) == "ci" && f.tree.isEdited(file):
			tests = slices.Insert(tests, 0, file)
		case path.Dir(name) == "ci":
			tests = append(tests, file)
		case valuesFile.MatchString(name), c.takes(f.tree.keysOf(file)) && !isExample.MatchString(name):
			c.values = append(c.values, file)
		case c.takes(f.tree.keysOf(file)):
			c.examples = append(c.examples, file)
		}
		return nil
	})
	c.values = slices.DeleteFunc(append(c.values, tests[:min(len(tests), mostTestsRead)]...), func(file string) bool {
		keys := f.tree.keysOf(file)
		isManifest := slices.Contains(keys, "apiVersion") && slices.Contains(keys, "metadata")
		return len(keys) == 0 || isManifest || slices.Contains(keys, "sops") || slices.Contains(keys, "$schema")
	})
	return c
}

// isExample matches the paths of files that nobody deploys.
var isExample = regexp.MustCompile(`(^|/)(\.[^/]*$|(docs?|examples?|files|\w*tests?)/.*/|(docs?|examples?|files|\w*tests)/)`)

func (t *Tree) keysOf(file string) []string {
	var values map[string]yaml.Node
	_ = yaml.Unmarshal(t.text(file), &values)
	return slices.Sorted(maps.Keys(values))
}

// takes reports whether the chart knows at least three quarters of the keys of a file.
func (c *chart) takes(keys []string) bool {
	unknown := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return slices.Contains(c.keys, key) })
	return len(keys) > 0 && 4*len(unknown) <= len(keys) && !slices.Contains(keys, "sops")
}

// chartOfValues returns the only chart that a file outside of all charts can be meant for, or nil.
func chartOfValues(charts []*chart, file string) *chart {
	if len(charts) == 0 || !format.IsYAML(file) || isExample.MatchString(file) {
		return nil
	}
	keys := slices.DeleteFunc(charts[0].tree.keysOf(file), func(key string) bool { return key == "global" })
	fitting := slices.DeleteFunc(slices.Clone(charts), func(c *chart) bool { return c.head.Type == "library" || !c.takes(keys) })
	named := slices.DeleteFunc(slices.Clone(fitting), func(c *chart) bool { return !strings.Contains(file, c.head.Name) })
	switch {
	case len(named) == 1:
		return named[0]
	case len(fitting) == 1 && len(charts) == 1 && (strings.Contains(file, "values") || strings.Contains(file, "env")):
		return fitting[0]
	}
	return nil
}

// localDependencies maps each remote dependency to a chart of the repository that has its name and version, and is no wrapper of it.
func (c *chart) localDependencies(charts []*chart) map[string]string {
	sources := map[string]string{}
	for _, d := range c.head.Dependencies {
		wanted, err := semver.NewConstraint(d.Version)
		if err != nil || d.Repository == "" || strings.HasPrefix(d.Repository, "file://") {
			continue
		}
		for _, other := range charts {
			version, err := semver.NewVersion(other.head.Version)
			wraps := slices.ContainsFunc(other.head.Dependencies, func(inner dependency) bool { return inner.Name == d.Name })
			if err == nil && other.head.Name == d.Name && wanted.Check(version) && !wraps {
				sources[path.Join(scheme.ReplaceAllString(d.Repository, ""), d.Name)] = other.path
			}
		}
	}
	return sources
}

// A release with the name of its chart hides a template that uses the wrong one of the two, so the tests of a chart get another name.
const (
	testSuffix = "-ci"
	// longestTestedName leaves room for the suffix in the names of objects.
	longestTestedName = 30
)

func (c *chart) candidates(sources map[string]string, isDependency bool) (all []*candidate) {
	inputs, _ := helm.Inspect(helm.Release{Chart: c.tree.Path(c.path)}) // Reading the target reports the error.
	plain := candidate{
		Target: Target{Name: nameOf(c.path), Chart: c.path, Sources: sources},
		folder: c.folder, own: []string{c.folder.chart}, mayDeployOthers: inputs.MayLeadOn, isFallback: isDependency,
	}
	for i, file := range slices.Concat(c.values, c.examples[:min(len(c.examples), mostTestsRead)]) {
		with := plain
		with.isExample = i >= len(c.values)
		with.isFallback = isDependency || with.isExample
		with.Values = Paths{file}
		with.Name = strings.TrimSuffix(file, path.Ext(file))
		if c.path == "." {
			with.Name = path.Join(plain.Name, with.Name)
		}
		if with.IsTest() && len(c.head.Name) <= longestTestedName {
			with.Release = strings.ToLower(strings.ReplaceAll(c.head.Name, "_", "-")) + testSuffix
		}
		all = append(all, &with)
	}
	return append(all, &plain)
}

// isSpareTest reports whether the values only test a chart, and no change edits them.
func (c *candidate) isSpareTest() bool { return c.IsTest() && !c.folder.tree.isEdited(c.Values[0]) }
