package docs

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

var appendReleased = flag.String("append-released", "", "keep the Go of the manual in this `FILE` of .ci/api/go")

// namesFile is the part of an archive that has a qualified name on each line. Each other part is a sample.
const namesFile = "names"

// archiveGo returns the Go of some pages. The comment of the archive has the paths of the packages that they show.
// Bare names are left out, because their page also shows them in another form.
func archiveGo(pages map[string]string) *txtar.Archive {
	c, all := readPages(pages)
	archive := new(txtar.Archive)
	for _, path := range slices.Sorted(maps.Values(c.paths)) {
		archive.Comment = fmt.Appendf(archive.Comment, "`%s`\n", path)
	}
	names := map[string]bool{}
	for _, s := range all {
		switch s.form {
		case code:
			archive.Files = append(archive.Files, txtar.File{Name: fmt.Sprintf("%s:%d", s.page, s.line), Data: []byte(s.text)})
		case qualified:
			names[s.text] = true
		}
	}
	list := strings.Join(slices.Sorted(maps.Keys(names)), "\n")
	archive.Files = append(archive.Files, txtar.File{Name: namesFile, Data: []byte(list)})
	return archive
}

// checkArchive returns the problems of what archiveGo has returned, each with its line in the file.
func checkArchive(t *testing.T, file string, text []byte) []string {
	t.Helper()
	archive := txtar.Parse(text)
	c, all := readPages(nil)
	c.learnShownPaths(string(archive.Comment))
	at := shown{page: file, line: 1 + strings.Count(string(archive.Comment), "\n")}
	for _, f := range archive.Files {
		at.line++
		if f.Name != namesFile {
			all = append(all, at.with(code, string(f.Data)))
		}
		for line := range strings.Lines(string(f.Data)) {
			if f.Name == namesFile {
				all = append(all, at.with(qualified, strings.TrimSpace(line)))
			}
			at.line++
		}
	}
	return c.checkAll(t, all)
}

// Editing the manual does not make this test pass. See .ci/api/README.md.
func TestReleasedGoCodeCompiles(t *testing.T) {
	folder := filepath.Join(repository, ".ci", "api", "go")
	if *appendReleased != "" {
		if err := os.WriteFile(filepath.Join(folder, *appendReleased), txtar.Format(archiveGo(manual(t))), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	files, err := os.ReadDir(folder)
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no release: %v", folder, err)
	}
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(folder, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		for _, problem := range checkArchive(t, f.Name(), text) {
			t.Error(problem)
		}
	}
}

func TestMistakesInReleasedGoCodeAreNoticed(t *testing.T) {
	const page = "Call `network.Gone` from package `sim/network`.\n```go\n\nnetwork.Removed()\n```"
	got := checkArchive(t, "old.txt", txtar.Format(archiveGo(map[string]string{"page.md": page})))
	for _, want := range []string{"old.txt:4: undefined: network.Removed", "old.txt:6: network.Gone does not exist"} {
		if !slices.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
