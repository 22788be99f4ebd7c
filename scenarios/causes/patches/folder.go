package patches

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// CheckFolder returns the error with which Write would refuse a folder. It creates nothing.
func CheckFolder(folder string) error {
	_, err := ownFiles(folder)
	return err
}

// Write adds patches to the component in a folder, which may be in use. It changes no file that it has not written, or that was edited since.
func Write(folder string, all []Patch) error {
	earlier, err := ownFiles(folder)
	if err != nil {
		return err
	}
	files := maps.Clone(earlier)
	if err := extend(files, all); err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for _, name := range api.SortedKeys(files) { // The kustomization is last, so it never names a missing file.
		if bytes.Equal(files[name], earlier[name]) {
			continue
		}
		if err := outfile.ReplaceFile(filepath.Join(folder, name), 0o644, files[name]); err != nil {
			return err
		}
	}
	return nil
}

// ownFiles reads what Write has left in a folder. Any other file with a name that a component may need is an error.
func ownFiles(folder string) (files map[string][]byte, err error) {
	if folder == "" {
		return nil, errors.New("the name of the folder for patches is empty")
	}
	files = map[string][]byte{}
	if _, err := os.Lstat(folder); errors.Is(err, fs.ErrNotExist) {
		return files, nil
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		lower, path := strings.ToLower(entry.Name()), filepath.Join(folder, entry.Name())
		isPatch := strings.HasPrefix(lower, filePrefix) && strings.HasSuffix(lower, fileSuffix)
		if !isPatch && !slices.Contains([]string{kustomization, "kustomization.yml", "kustomization"}, lower) {
			continue
		}
		if entry.Type().IsRegular() {
			files[entry.Name()] = readSigned(path)
		}
		if files[entry.Name()] == nil {
			return nil, &format.Error{File: path, What: "a drill has not written this file, or it was edited since: move it, or choose another folder for the patches"}
		}
	}
	return files, nil
}

// readSigned returns nil unless a file has the right checksum.
func readSigned(path string) []byte {
	data, err := os.ReadFile(path)
	whole := strings.ReplaceAll(string(data), "\r\n", "\n") // git may have converted it.
	_, text, _ := strings.Cut(whole, "\n")
	if err != nil || whole != string(signed(filepath.Base(path), text)) {
		return nil
	}
	return []byte(whole)
}
