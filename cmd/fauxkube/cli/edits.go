package cli

import (
	"context"
	"io"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

// editsSince returns the files that differ from an old version. The result is not nil.
func editsSince(ctx context.Context, old *revision.Version) ([]diff.Edit, error) {
	paths, err := old.Changes(ctx)
	edits := []diff.Edit{}
	for _, path := range paths {
		edits = append(edits, diff.Edit{Path: path, Old: beginningOf(old.Path(path)), Present: beginningOf(path)})
	}
	return edits, err
}

// editBytes is how much of a file an edit has.
const editBytes = 1 << 20

// beginningOf returns nil for anything but a plain file. It does not make the file an input, since that may be an earlier output.
func beginningOf(path string) []byte {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	data, _ := io.ReadAll(io.LimitReader(file, editBytes)) // A target that needs the file reports the error.
	return data
}
