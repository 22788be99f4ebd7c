package layers

import (
	"slices"
	"strings"
)

// scenariosRoot stands for the package scenarios itself in the list of its folders.
const scenariosRoot = "."

// folders are those of scenarios. Each imports only the folders before it.
var folders = []string{
	"format", "fault", "batch", "inputs", "observe", "dump", "judges", "manifests", "causes", "steps", "planning",
	scenariosRoot,
	"library", "examples", "demo", "controllers", "services",
	"benchmark", "serve", "servetest", "operatortest", "drill", "hunt", "hunttest", "compare", "internal",
}

// folderVerdict says why one package of scenarios may not import another, or nothing.
func folderVerdict(from, to string) string {
	importer, imported := slices.Index(folders, folderOf(from)), slices.Index(folders, folderOf(to))
	if importer < 0 || imported < 0 || imported > importer {
		return "each folder of scenarios imports only those before it: " + strings.Join(folders, ", ")
	}
	return ""
}

func folderOf(path string) string {
	rest, below := strings.CutPrefix(path, "scenarios/")
	if !below {
		return scenariosRoot
	}
	return top(rest)
}
