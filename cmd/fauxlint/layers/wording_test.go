package layers

import (
	"slices"
	"testing"
)

func TestOnlyCommandsAndResultsImportTheWording(t *testing.T) {
	for _, c := range []struct {
		from, to string
		test, ok bool
	}{
		{from: "cmd/fauxkube/cli", to: "reports/wording", ok: true},
		{from: "reports/sweep", to: "reports/wording", ok: true},
		{from: "scenarios/drill/project", to: "reports/sheet", ok: true},
		{from: "scenarios/judges", to: "reports", ok: true},
		{from: "scenarios/judges", to: "reports/units", ok: true},
		{from: "scenarios/judges", to: "reports/wording", test: true, ok: true},
		{from: "scenarios/judges", to: "reports/wording"},
		{from: "scenarios/inputs/jobs", to: "reports/comparison"},
		{from: "scenarios", to: "reports/sheet"},
		{from: "reports", to: "reports/sheet"},
		{from: "reports/layout", to: "reports/internal/chart"},
	} {
		if why := verdict(c.from, c.to, c.test); (why == "") != c.ok {
			t.Errorf("%s importing %s (test file: %v): verdict %q, want allowed %v", c.from, c.to, c.test, why, c.ok)
		}
	}
}

// Otherwise an earlier folder could reach the wording through a command.
func TestCommandsAreTheLastFolders(t *testing.T) {
	if last := folders[len(folders)-len(commandFolders):]; !slices.Equal(last, commandFolders) {
		t.Errorf("the last folders are %v, want %v", last, commandFolders)
	}
}
