package flaws

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

var unknownField = regexp.MustCompile(`unknown field "([^"]+)"`)

// RemoveUnknownFields removes the fields that an error of strict decoding names, and returns their values by their paths.
//
//wording:allow The decoder names the fields only in its text.
func RemoveUnknownFields(document map[string]any, err error) map[string]any {
	var paths []string
	for _, match := range unknownField.FindAllStringSubmatch(err.Error(), -1) {
		paths = append(paths, match[1])
	}
	removed := map[string]any{}
	removePaths(document, "", paths, removed)
	return removed
}

// UnknownKey returns the last key in the path of the first unknown field that an error names, or "".
//
//wording:allow The decoder names the fields only in its text.
func UnknownKey(err error) string {
	match := unknownField.FindStringSubmatch(err.Error())
	if match == nil {
		return ""
	}
	return match[1][strings.LastIndex(match[1], ".")+1:]
}

func removePaths(value any, at string, paths []string, removed map[string]any) {
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			removePaths(item, fmt.Sprintf("%s[%d]", at, i), paths, removed)
		}
	case map[string]any:
		for _, key := range api.SortedKeys(v) {
			if path := strings.TrimPrefix(at+"."+key, "."); slices.Contains(paths, path) {
				removed[path] = v[key]
				delete(v, key)
			} else {
				removePaths(v[key], path, paths, removed)
			}
		}
	}
}
