package cli

import (
	"context"
	"io"
	"os"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/revision"
	"github.com/fauxkube/fauxkube/scenarios"
)

// editsSince returns the files that differ from an old version. The result is not nil.
func editsSince(ctx context.Context, old *revision.Version) ([]scenarios.FileEdit, error) {
	paths, err := old.Changes(ctx)
	edits := []scenarios.FileEdit{}
	for _, path := range paths {
		edits = append(edits, scenarios.FileEdit{Path: path, Old: beginningOf(old.Path(path)), Present: beginningOf(path)})
	}
	return edits, err
}

// beginningOf returns nil for anything but a plain file. It does not make the file an input, since that may be an earlier output.
func beginningOf(path string) []byte {
	const mostBytes = 1 << 20
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	data, _ := io.ReadAll(io.LimitReader(file, mostBytes)) // A target that needs the file reports the error.
	return data
}
