package main

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// documentTests is the package whose tests check every Markdown file.
const documentTests = "./cmd/fauxkube/cli"

// testsElsewhere has, for a folder, a package that has tests of it and is not above it.
var testsElsewhere = map[string]string{
	"cluster/client/rest":      "cluster",
	"scenarios":                "scenarios/internal/runtests",
	"scenarios/format":         "scenarios/internal/runtests",
	"scenarios/manifests/lint": "scenarios/drill/project",
	"scenarios/manifests":      "scenarios/manifests/change",
	"workloads/store":          "workloads",
}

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
// It also adds the package of testsElsewhere.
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
	tested, _ := m.nearest(folder, "_test.go")
	for ; strings.HasPrefix(folder, tested) && folder != "."; folder = path.Dir(folder) {
		if other, ok := testsElsewhere[folder]; ok {
			return append(packages, "./"+other)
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
