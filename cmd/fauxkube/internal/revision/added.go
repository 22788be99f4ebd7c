package revision

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// Added returns the files below a folder that match and that the old version lacks. It skips hidden folders and those that git ignores.
func (v *Version) Added(folder string, matches func(path string) bool) (all []string) {
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error { // It passes over what cannot be read.
		switch {
		case err != nil, path == folder:
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || v.Path(path) == path || absolute(path) == v.root):
			return filepath.SkipDir
		case !entry.IsDir() && matches(path) && !exists(v.Path(path)):
			all = append(all, path)
		}
		return nil
	})
	return all
}
