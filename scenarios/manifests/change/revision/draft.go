package revision

import (
	"errors"
	"os"
	"path/filepath"
)

// MakeDraft lets Write change the old version. A folder of the user is copied, and the paths of v then lead to the copy. The files of a
// revision are not copied, so the caller must have finished reading them.
func (v *Version) MakeDraft() error {
	if !v.isPart {
		return nil
	}
	if v.temporary == "" {
		return errors.New("there is no folder for temporary files")
	}
	original := v.root
	v.root = filepath.Join(v.temporary, "draft")
	if isFolder(original) {
		return os.CopyFS(v.root, os.DirFS(original))
	}
	data, err := os.ReadFile(original)
	if err != nil {
		return err
	}
	return os.WriteFile(v.root, data, 0o600)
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
