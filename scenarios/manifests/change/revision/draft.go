package revision

import (
	"errors"
	"os"
	"path/filepath"
)

// Draft returns the old version in a folder that Write may change. A folder of the user is copied. The files of a revision are not, so
// the caller must have finished reading them. The draft is removed with v, and is not closed itself.
func (v *Version) Draft() (*Version, error) {
	draft := *v
	if !v.isPart {
		return &draft, nil
	}
	if v.temporary == "" {
		return nil, errors.New("there is no folder for temporary files")
	}
	draft.root = filepath.Join(v.temporary, "draft")
	if isFolder(v.root) {
		return &draft, os.CopyFS(draft.root, os.DirFS(v.root))
	}
	data, err := os.ReadFile(v.root)
	if err != nil {
		return nil, err
	}
	return &draft, os.WriteFile(draft.root, data, 0o600)
}

// Write replaces a file of a draft, given its present path. It removes the file if data is empty. No link leads it out of the draft.
func (v *Version) Write(path string, data []byte) error {
	name, err := filepath.Rel(v.temporary, v.inTree(absolute(path)))
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(v.temporary)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.RemoveAll(name); err != nil || len(data) == 0 {
		return err
	}
	if err := root.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	return root.WriteFile(name, data, 0o600)
}
