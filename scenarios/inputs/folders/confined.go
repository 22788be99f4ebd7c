package folders

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// The files that a scenario names.
//
// Scenarios come with pull requests, so a scenario is no more trusted than its author. It reads files below its own folder and
// below the folder in which the program runs, and writes them below the latter. Scenario.Folders opens further folders for both.
// os.Root holds symbolic links to the same rule.

// ReadFor reads a file that a scenario names, or the entries of a folder: see package folders. Scenarios of the library and from
// standard input have no folder of their own; theirs is the one in which the program runs.
func ReadFor(s *format.Scenario, path string) ([]byte, error) {
	if s.Read != nil {
		return s.Read(path)
	}
	own := filepath.Dir(s.File)
	return inputs.Read(inputs.Key{Kind: inputs.Named, From: own, Name: path}, func() ([]byte, error) { return readConfined(s, own, path) })
}

func readConfined(s *format.Scenario, own, path string) ([]byte, error) {
	var first error
	for _, folder := range append([]string{own, "."}, s.Folders...) { // A link may lead out of one folder and stay in another.
		data, err := readBelow(folder, own, path)
		if err == nil {
			return data, nil
		}
		if first == nil && !errors.Is(err, errOutside) {
			first = err
		}
	}
	return nil, cmp.Or[error](first, &format.Error{
		File: path, What: "a scenario reads files below its own folder and the current one only; --allow-files FOLDER opens another one",
	})
}

// readBelow reads a path that is relative to the scenario's own folder, if it is below an open folder.
func readBelow(open, own, path string) ([]byte, error) {
	path, wantsEntries := Listed(path)
	path, wantsTarget := Linked(path)
	path, isLarge := Large(path)
	root, name, err := openFolder([]string{open}, From(own, path))
	if err != nil {
		return nil, &format.Error{File: path, What: err.Error(), Cause: err}
	}
	defer root.Close()
	if wantsTarget {
		return LinkAnswer(root.Readlink(name))
	}
	info, err := root.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, &format.Error{File: path, What: "no such file"}
	case err != nil:
		return nil, &format.Error{File: path, What: reason(err)}
	case wantsEntries && info.IsDir():
		entries, err := fs.ReadDir(root.FS(), filepath.ToSlash(name))
		if err != nil {
			return nil, &format.Error{File: path, What: reason(err)}
		}
		return Listing(inputs.WithoutOutputs(From(own, path), entries))
	case wantsEntries:
		return nil, &format.Error{File: path, What: "this is not a folder"}
	case !info.Mode().IsRegular():
		return nil, &format.Error{File: path, What: "this is not a plain file"} // A pipe would block.
	}
	err = inputs.CurrentGuard().Read(From(own, path))
	if err != nil {
		return nil, &format.Error{File: path, What: err.Error(), Cause: err}
	}
	file, err := root.Open(name)
	if err != nil {
		return nil, &format.Error{File: path, What: reason(err)}
	}
	defer file.Close()
	if isLarge {
		return LargeAnswer(path, file)
	}
	return format.ReadAll(path, file)
}

// CheckWriteFor refuses a file that a scenario must not write. What only shows when the file is written, such as a symbolic
// link that leads away, is refused then.
func CheckWriteFor(s *format.Scenario, path string) error {
	if inputs.Recording() {
		return fmt.Errorf("%s would be written in a pod and lost with it: run this scenario without --on", path)
	}
	root, name, err := openTarget(s, path)
	if err != nil {
		return err
	}
	err = inputs.CurrentGuard().ClaimSnapshot(filepath.Join(root.Name(), name))
	return errors.Join(err, root.Close())
}

// WriteFor writes a file that a scenario names, whole or not at all. It replaces plain files only.
func WriteFor(s *format.Scenario, path string, data []byte) error {
	root, name, err := openTarget(s, path)
	if err != nil {
		return err
	}
	defer root.Close()
	if info, err := root.Lstat(name); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s exists and is not a plain file", path)
	}
	err = outfile.Replace(root, name, 0o600, func(w io.Writer) error { // A backup contains Secrets.
		_, err := w.Write(data)
		return err
	})
	if err != nil {
		return errors.New(reason(err))
	}
	return nil
}

func openTarget(s *format.Scenario, path string) (*os.Root, string, error) {
	own := "."
	if s.Read == nil {
		own = filepath.Dir(s.File)
	}
	root, name, err := openFolder(append([]string{"."}, s.Folders...), From(own, path))
	if errors.Is(err, errOutside) {
		return nil, "", fmt.Errorf("%s: a scenario writes files below the current folder only; --allow-files FOLDER opens another one", path)
	}
	return root, name, err
}

// From makes a path relative to a folder one that can be opened.
func From(folder, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}

var errOutside = errors.New("outside of the folders that are open")

// openFolder opens the first of the folders that a path lies below, and says what the path is called in it.
func openFolder(open []string, path string) (*os.Root, string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, "", err
	}
	for _, folder := range open {
		whole, err := filepath.Abs(folder)
		if err != nil {
			return nil, "", err
		}
		if name, err := filepath.Rel(whole, path); err == nil && filepath.IsLocal(name) {
			root, err := os.OpenRoot(folder)
			return root, name, err
		}
	}
	return nil, "", errOutside
}

// reason is what the system said, without the operation and the name of a temporary file.
func reason(err error) string {
	var pathError *fs.PathError
	if errors.As(err, &pathError) {
		return pathError.Err.Error()
	}
	return err.Error()
}
