package main

import (
	"regexp"
	"slices"
	"strings"
)

// moved has the present path of each internal package that a released list names by another. Users cannot import such a package, so
// it can move. The members of its types stay a part of the API, and are checked at the new path.
var moved = map[string]string{
	"cluster/internal/proxy":             "cluster/internal/hosting/proxy",
	"cluster/internal/secondrun":         "cluster/internal/hosting/secondrun",
	"cluster/internal/turns":             "cluster/internal/hosting/turns",
	"scenarios/internal/baseline":        "scenarios/internal/twin/baseline",
	"scenarios/internal/contents":        "scenarios/internal/compile/contents",
	"scenarios/internal/controllercheck": "scenarios/internal/judges/controllercheck",
	"scenarios/internal/disturbance":     "scenarios/internal/record/disturbance",
	"scenarios/internal/versions":        "scenarios/internal/files/versions",
}

// packagePath matches a path before a colon, at the start of a line, or before a dot and a name.
var packagePath = regexp.MustCompile(`\b[a-z][\w-]*(/[\w-]+)+`)

// withPresentPaths replaces the paths of the moved packages in a line. A public package is never replaced.
func withPresentPaths(line string) string {
	return packagePath.ReplaceAllStringFunc(line, func(path string) string {
		if present, ok := moved[path]; ok && isInternal(path) {
			return present
		}
		return path
	})
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }
