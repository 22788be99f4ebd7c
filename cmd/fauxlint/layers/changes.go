package layers

import (
	"slices"
	"strings"
)

// changeFolders are the folders of scenarios that check a change. Each imports only those before it.
var changeFolders = []string{"manifests", "change", "lint", "drill", "project"}

// changeVerdict says why one of those folders may not import another, or nothing.
func changeVerdict(from, to string) string {
	indexOf := func(path string) int { return slices.Index(changeFolders, top(strings.TrimPrefix(path, "scenarios/"))) }
	if indexOf(from) >= 0 && indexOf(to) > indexOf(from) {
		return "each of these folders imports only those before it: " + strings.Join(changeFolders, ", ")
	}
	return ""
}

// patternVerdict keeps regular expressions out of the package that decides what a change needs and what is assumed for it.
func patternVerdict(from, to string, test bool) string {
	if from == "scenarios/manifests/change" && to == "regexp" && !test {
		return "a change is judged by its objects and by runs, never by how a name or a text looks"
	}
	return ""
}
