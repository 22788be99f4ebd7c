package folders

import (
	"errors"
	"io/fs"
	"path/filepath"
)

// IsAbsent reports whether nothing has a path. It is false for what exists and cannot be read.
func IsAbsent(read Read, path string) bool {
	if _, err := read(filepath.Clean(path) + listingSuffix); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	_, err := read(path)
	return err != nil
}
