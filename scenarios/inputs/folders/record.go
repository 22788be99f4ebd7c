package folders

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// Record has the files that have been read, and the folders whose files count as read.
type Record []string

// Add adds the path that a Read was asked for, unless that only lists a folder or looks for a link.
func (r *Record) Add(question string) {
	_, isListing := Listed(question)
	_, isLink := Linked(question)
	if path, _ := Large(question); path != "" && !isListing && !isLink {
		*r = append(*r, path)
	}
}

// Resolved returns the record with the results of outfile.Resolved.
func (r Record) Resolved() (all Record) {
	for _, path := range slices.Compact(slices.Sorted(slices.Values(r))) {
		all = append(all, outfile.Resolved(path))
	}
	return all
}

// Has reports whether the record has a file, or a folder above it.
func (r Record) Has(file string) bool {
	return slices.ContainsFunc(r, func(path string) bool {
		rest, ok := strings.CutPrefix(file, path)
		return ok && (rest == "" || rest[0] == filepath.Separator)
	})
}
