package layers

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestGroupsImportOnlyEarlierOnes(t *testing.T) {
	for _, c := range []struct {
		from, to string
		test, ok bool
	}{
		{from: "scenarios/judges", to: "scenarios/observe/health", ok: true},
		{from: "scenarios/observe/health", to: "scenarios/judges"},
		{from: "scenarios/observe/health", to: "scenarios/internal/testkit/commits", test: true, ok: true},
		{from: "scenarios/observe/health", to: "scenarios/internal/testkit/commits"},
		{from: "scenarios/dump/twin/baseline", to: "scenarios/dump/twin", ok: true},
		{from: "scenarios/internal/stray", to: "scenarios/format/refs"},
		{from: "scenarios/judges/verdict", to: "scenarios/internal/stray"},
		{from: "scenarios/drill", to: "scenarios/causes/explain", ok: true},
		{from: "scenarios/judges/ending", to: "scenarios/judges/desired", ok: true},
		{from: "scenarios/judges/diagnosis", to: "scenarios/judges/ending"},
		{from: "scenarios/format", to: "scenarios/inputs/folders"},
	} {
		if why := verdict(c.from, c.to, c.test); (why == "") != c.ok {
			t.Errorf("%s importing %s (test file: %v): verdict %q, want allowed %v", c.from, c.to, c.test, why, c.ok)
		}
	}
}

// The table of CONTRIBUTING.md has a row for each group, in the linter's order, and each row names the group's packages.
func TestGroupsAreTheFoldersAndAreDocumented(t *testing.T) {
	repository := os.DirFS("../../..")
	if found := foldersIn(t, repository, groupsFolder); !slices.Equal(found, slices.Sorted(slices.Values(groups))) {
		t.Errorf("%s has %v, want the groups %v", groupsFolder, found, groups)
	}
	page, err := fs.ReadFile(repository, ".github/CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	rest := string(page)
	for _, group := range groups {
		_, after, found := strings.Cut(rest, "\n| `internal/"+group+"` |")
		if !found {
			t.Fatalf("CONTRIBUTING.md has no row for internal/%s, or has it too early", group)
		}
		rest = after
		row, _, _ := strings.Cut(rest, "\n")
		for _, name := range foldersIn(t, repository, groupsFolder+group) {
			if !strings.Contains(row, "`"+name+"`") {
				t.Errorf("the row of internal/%s in CONTRIBUTING.md does not name %s", group, name)
			}
		}
	}
}

func foldersIn(t *testing.T, repository fs.FS, folder string) []string {
	t.Helper()
	entries, err := fs.ReadDir(repository, path.Clean(folder))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, entry := range entries {
		if entry.IsDir() && entry.Name() != "testdata" {
			names = append(names, entry.Name())
		}
	}
	return names
}
