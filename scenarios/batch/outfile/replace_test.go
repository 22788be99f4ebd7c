package outfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestAFileIsReplacedWholeOrNotAtAll(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "page")
	root, err := os.OpenRoot(folder)
	if err = errors.Join(err, os.WriteFile(path, []byte("old"), 0o644), ReplaceFile(path, 0o600, []byte("whole"))); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	err = Replace(root, "page", 0o600, func(w io.Writer) error {
		_, _ = io.WriteString(w, "half")
		return io.ErrShortWrite
	})
	data, _ := os.ReadFile(path)
	entries, _ := os.ReadDir(folder)
	if !errors.Is(err, io.ErrShortWrite) || string(data) != "whole" || len(entries) != 1 {
		t.Errorf("got %v, and %q in a folder with %v", err, data, entries)
	}
}
