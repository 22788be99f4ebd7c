package layers

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestFoldersImportOnlyEarlierOnes(t *testing.T) {
	for _, c := range []struct {
		from, to string
		test, ok bool
	}{
		{from: "scenarios/judges", to: "scenarios/observe/health", ok: true},
		{from: "scenarios/observe/health", to: "scenarios/judges"},
		{from: "scenarios/observe/health", to: "scenarios/internal/testkit/commits", test: true, ok: true},
		{from: "scenarios/observe/health", to: "scenarios/internal/testkit/commits"},
		{from: "scenarios/dump/twin/baseline", to: "scenarios/dump/twin", ok: true},
		{from: "scenarios/stray", to: "scenarios/format"},
		{from: "scenarios/judges/verdict", to: "scenarios/stray"},
		{from: "scenarios", to: "scenarios/planning", ok: true},
		{from: "scenarios/planning", to: "scenarios"},
		{from: "scenarios/drill", to: "scenarios", ok: true},
		{from: "scenarios", to: "scenarios/drill"},
	} {
		if why := verdict(c.from, c.to, c.test); (why == "") != c.ok {
			t.Errorf("%s importing %s (test file: %v): verdict %q, want allowed %v", c.from, c.to, c.test, why, c.ok)
		}
	}
}

func TestContributingShowsTheFoldersInTheirOrder(t *testing.T) {
	entries, err := os.ReadDir("../../../scenarios")
	if err != nil {
		t.Fatal(err)
	}
	found := []string{scenariosRoot}
	for _, entry := range entries {
		if entry.IsDir() && entry.Name() != "testdata" {
			found = append(found, entry.Name())
		}
	}
	if slices.Sort(found); !slices.Equal(found, slices.Sorted(slices.Values(folders))) {
		t.Errorf("scenarios has %v, want %v", found, folders)
	}
	page, err := os.ReadFile("../../../.github/CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	rest := string(page)
	for _, folder := range folders {
		var shown bool
		if _, rest, shown = strings.Cut(rest, " "+folder+"/"); !shown {
			t.Fatalf("CONTRIBUTING.md does not show %s/, or shows it too early", folder)
		}
	}
}
