package kubectl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// dropUnknownFields removes the fields that an error of strict decoding names. It reports whether there were any.
func (f *Files) dropUnknownFields(e entry, err error) bool {
	if !f.Lenient || err == nil {
		return false
	}
	var paths []string
	for _, match := range fieldNames()[0].FindAllStringSubmatch(err.Error(), -1) {
		paths = append(paths, match[1])
	}
	if len(paths) == 0 {
		return false
	}
	removePaths(e.raw, "", paths)
	subject := e.origin.file() + ": " + strings.Join(paths, ", ")
	f.note([]reports.Note{{Kind: reports.Skipped, Code: codeFieldsIgnored, Subject: subject, Message: "Helm 3 ignores unknown fields, which Helm 4 refuses: " + subject}})
	return true
}

func removePaths(value any, at string, paths []string) {
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			removePaths(item, fmt.Sprintf("%s[%d]", at, i), paths)
		}
	case map[string]any:
		for _, key := range api.SortedKeys(v) {
			if path := strings.TrimPrefix(at+"."+key, "."); slices.Contains(paths, path) {
				delete(v, key)
			} else {
				removePaths(v[key], path, paths)
			}
		}
	}
}
