package kubectl

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
)

// dropUnknownFields removes the fields that an error of strict decoding names. It reports whether there were any.
func (f *Files) dropUnknownFields(e entry, err error) bool {
	if !f.Lenient || err == nil {
		return false
	}
	paths := api.SortedKeys(flaws.RemoveUnknownFields(e.raw, err))
	if len(paths) == 0 {
		return false
	}
	subject := e.origin.file() + ": " + strings.Join(paths, ", ")
	f.note([]reports.Note{{Kind: reports.Skipped, Code: codeFieldsIgnored, Subject: subject, Message: "Helm 3 ignores unknown fields, which Helm 4 refuses: " + subject}})
	return true
}
