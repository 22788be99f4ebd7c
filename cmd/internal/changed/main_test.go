package main

import (
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFilesLeadToTheirTests(t *testing.T) {
	m := module{fstest.MapFS{
		"go.mod": {}, "a/a.go": {}, "a/a_test.go": {}, "a/untested/u.go": {}, "a/b/b.go": {}, "a/b/b_test.go": {},
		"a/b/testdata/p/go.mod": {}, "a/b/testdata/p/p.go": {}, "a/nested/go.mod": {}, "a/nested/n/n.go": {},
		"scenarios/example_test.go": {}, "scenarios/manifests/lint/l.go": {}, "scenarios/steps/s.go": {},
		"scenarios/compare/fit/f_test.go": {},
		"scenarios/judges/j_test.go":      {}, "scenarios/judges/measures/m.go": {}, "reports/sheet/s_test.go": {},
	}}
	for file, want := range map[string]string{
		"a/b/b.go":                       "./a/b",
		"a/b/pages/page.html":            "./a/b",
		"a/b/testdata/p/p.go":            "./a/b",
		"a/untested/u.go":                "./a ./a/untested",
		"a/deleted/d.go":                 "./a",
		"scenarios/manifests/lint/l.go":  "./scenarios ./scenarios/drill/project ./scenarios/manifests/lint",
		"scenarios/steps/s.go":           "./scenarios ./scenarios/internal/runtests ./scenarios/steps",
		"scenarios/compare/fit/f.go":     screenTests + " ./scenarios/compare/fit",
		"scenarios/judges/measures/m.go": "./scenarios/internal/runtests ./scenarios/judges ./scenarios/judges/measures",
		"reports/sheet/page.css":         screenTests + " ./reports/sheet",
		"reports/sheet/s_test.go":        "./reports/sheet",
		"README.md":                      documentTests,
		"go.mod":                         "./...",
		"a/nested/n/n.go":                "",
		"Makefile":                       "",
	} {
		packages, others := m.packagesOf([]string{file})
		if got := strings.Join(packages, " "); got != want {
			t.Errorf("%s: got the packages %q, want %q", file, got, want)
		}
		if named := slices.Contains(others, file); named != (want == "") {
			t.Errorf("%s is named as not tested: %v", file, named)
		}
	}
}

func TestTheTablesNamePackagesThatExist(t *testing.T) {
	m := module{os.DirFS("../../..")}
	folders, tested := slices.Clone(wordingFolders), []string{path.Clean(documentTests), path.Clean(screenTests)}
	for folder, others := range testsElsewhere {
		folders, tested = append(folders, folder), append(tested, others...)
	}
	for suffix, all := range map[string][]string{".go": folders, "_test.go": tested} {
		for _, folder := range all {
			if found, _ := m.nearest(folder, suffix); found != folder {
				t.Errorf("%s has no file *%s", folder, suffix)
			}
		}
	}
}

func TestChangesCountFromWhereTheBranchBegan(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	const script = `
		commit() { git add . && git -c user.name=test -c user.email=test@example.com commit -qm change; }
		git init -qb main
		touch same edited old
		commit
		git branch work
		touch only-on-main
		commit
		git checkout -q work
		mv old renamed
		commit
		echo text >edited
		touch untracked`
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	got, err := changedFiles("main")
	if want := []string{"edited", "old", "renamed", "untracked"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and the error %v, want %v", got, err, want)
	}
	if _, err := changedFiles("absent"); err == nil {
		t.Error("a branch that does not exist gives no error")
	}
}
