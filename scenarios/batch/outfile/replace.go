package outfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ReplaceFile is Replace for a path, and for content that is in memory.
func ReplaceFile(path string, mode fs.FileMode, data []byte) error {
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // Nothing is written through it.
	return Replace(root, filepath.Base(path), mode, func(w io.Writer) error {
		_, err := bytes.NewReader(data).WriteTo(w)
		return err
	})
}

// Replace writes a file whole or not at all. The new file has the given mode, less the umask. A link in its place is not followed.
func Replace(root *os.Root, name string, mode fs.FileMode, render func(io.Writer) error) error {
	file, temporary, err := createBeside(root, name, mode)
	if err != nil {
		return err
	}
	if err = errors.Join(render(file), file.Close()); err == nil {
		err = root.Rename(temporary, name)
	}
	if err != nil {
		_ = root.Remove(temporary) // The first error is the one to report.
	}
	return err
}

// createBeside creates a file with a name of its own in the folder of another one. Several runs may write the same file.
func createBeside(root *os.Root, name string, mode fs.FileMode) (*os.File, string, error) {
	for i := 0; ; i++ {
		temporary := filepath.Join(filepath.Dir(name), fmt.Sprintf(".%s.%d", filepath.Base(name), i))
		file, err := root.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
		if !errors.Is(err, fs.ErrExist) {
			return file, temporary, err
		}
	}
}
