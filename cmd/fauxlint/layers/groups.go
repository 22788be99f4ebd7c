package layers

import (
	"slices"
	"strings"
)

const groupsFolder = "scenarios/internal/"

// groups are the folders of scenarios/internal. Each imports only those before it.
var groups = []string{
	"refs", "memo", "stream", "files", "record", "twin", "jobs", "actions", "judges", "ending", "compile", "result",
	"testkit", "selftest", "runtests",
}

// importers lists, for a folder of scenarios, folders that import it. No package below it may import them in turn.
var importers = map[string][]string{
	"scenarios/format":          {"scenarios/internal/compile", "scenarios/inputs"},
	"scenarios/inputs/settings": {"scenarios/internal/compile"},
	"scenarios/observe/usage":   {"scenarios/inputs/jobs"},
}

// groupVerdict says why one package of scenarios may not import another, or nothing.
func groupVerdict(from, to string) string {
	for folder, above := range importers {
		if within(from, folder) && allowed(above, to) {
			return "two folders of scenarios may not import each other"
		}
	}
	fromGroup, fromInside := groupOf(from)
	toGroup, toInside := groupOf(to)
	if !fromInside || !toInside {
		return ""
	}
	if fromGroup < 0 || toGroup < 0 {
		return "each package of scenarios/internal belongs to one of the groups " + strings.Join(groups, ", ")
	}
	if toGroup > fromGroup {
		return "a group of scenarios/internal imports only those before it: " + strings.Join(groups, ", ")
	}
	return ""
}

// groupOf returns the index of a package's group, or -1, and whether the package is in scenarios/internal.
func groupOf(path string) (int, bool) {
	rest, inside := strings.CutPrefix(path, groupsFolder)
	return slices.Index(groups, top(rest)), inside
}
