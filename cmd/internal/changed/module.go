package main

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// documentTests is the package whose tests check every Markdown file.
const documentTests = "./cmd/fauxkube/cli"

// screenTests is the package whose tests render stored results.
const screenTests = "./cmd/fauxkube/internal/screens"

// wordingFolders have the code that those tests run, in themselves and in the folders below.
var wordingFolders = []string{"reports", "scenarios/compare/fit", "scenarios/compare/tune", "scenarios/drill"}

// testsElsewhere has, for a folder, the packages that have tests of it and are not the nearest with tests.
// An entry also counts for the packages below the folder that have no tests.
var testsElsewhere = map[string][]string{
	"cluster/client/rest":         {"cluster"},
	"scenarios":                   {runTests},
	"scenarios/benchmark":         {"scenarios/benchmark/clusterloader", "scenarios/benchmark/kubeburner"},
	"scenarios/format":            {runTests},
	"scenarios/inputs/benchmark":  {"scenarios/benchmark/clusterloader", "scenarios/benchmark/kubeburner"},
	"scenarios/judges":            {runTests},
	"scenarios/manifests":         {"scenarios/manifests/change", runTests},
	"scenarios/manifests/lint":    {"scenarios/drill/project"},
	"scenarios/observe":           {runTests},
	"scenarios/observe/knownbugs": {"scenarios/hunt"},
	"scenarios/dump/twin":         {runTests},
	"scenarios/serve/session":     {runTests},
	"scenarios/steps/replay":      {runTests},
	"workloads/store":             {"workloads"},
}

// runTests has the tests of whole runs.
const runTests = "scenarios/internal/runtests"

// module has the files of the main module.
type module struct{ files fs.FS }

// packagesOf returns the packages to test for some files, and the files for which there is none.
func (m module) packagesOf(files []string) (packages, others []string) {
	for _, file := range files {
		found := m.packagesFor(file)
		if len(found) == 0 {
			others = append(others, file)
		}
		packages = append(packages, found...)
	}
	slices.Sort(packages)
	return slices.Compact(packages), others
}

// packagesFor returns a file's package. If that has no tests, it adds the next package above that has some.
// It also adds the packages of testsElsewhere, and screenTests for code that words a result.
func (m module) packagesFor(file string) []string {
	if file == "go.mod" || file == "go.sum" {
		return []string{"./..."}
	}
	outsideTestdata, _, isTestdata := strings.Cut(file, "/testdata/")
	folder := path.Dir(file)
	if isTestdata {
		folder = outsideTestdata
	}
	var packages []string
	if path.Ext(file) == ".md" {
		packages = append(packages, documentTests)
	}
	if _, nested := m.nearest(folder, "go.mod"); nested {
		return packages
	}
	for _, suffix := range []string{".go", "_test.go"} {
		if found, ok := m.nearest(folder, suffix); ok {
			packages = append(packages, "./"+found)
		}
	}
	isCode := !isTestdata && path.Ext(file) != ".md" && !strings.HasSuffix(file, "_test.go")
	if isCode && slices.ContainsFunc(wordingFolders, func(f string) bool { return strings.HasPrefix(file, f+"/") }) {
		packages = append(packages, screenTests)
	}
	tested, _ := m.nearest(folder, "_test.go")
	for ; strings.HasPrefix(folder, tested) && folder != "."; folder = path.Dir(folder) {
		if others, ok := testsElsewhere[folder]; ok {
			for _, other := range others {
				packages = append(packages, "./"+other)
			}
			break
		}
	}
	return packages
}

// nearest looks for a file whose name has a suffix, in a folder and in those above it, except the root. It returns the file's folder.
func (m module) nearest(folder, suffix string) (string, bool) {
	for ; folder != "."; folder = path.Dir(folder) {
		entries, _ := fs.ReadDir(m.files, folder) // The change may have deleted the folder.
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasSuffix(e.Name(), suffix) }) {
			return folder, true
		}
	}
	return "", false
}
