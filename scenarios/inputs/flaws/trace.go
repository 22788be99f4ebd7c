package flaws

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Trace records the paths that are read. What cannot be built is compared by these files instead of its objects.
type Trace struct {
	Source folders.Read
	Paths  []string
}

// Read is a folders.Read.
func (t *Trace) Read(path string) ([]byte, error) {
	t.Paths = append(t.Paths, path)
	return t.Source(path)
}

// AddTree adds a file, or a folder with all that is below it.
func (t *Trace) AddTree(path string) {
	t.Paths = append(t.Paths, path)
	names, _ := folders.List(t.Read, path)
	for _, name := range names {
		if strings.HasSuffix(name, "/") && name != ".git/" {
			t.AddTree(filepath.Join(path, name))
		}
	}
}

// Text returns the names and contents of the files. Those of the listed folders count too, because a build ends at its first error.
// The result is not nil.
func (t *Trace) Text() []byte {
	var files []string
	for _, path := range t.Paths {
		files = append(files, t.filesAt(path)...)
	}
	slices.Sort(files)
	text := []byte{}
	for _, file := range slices.Compact(files) {
		if data, err := t.Source(file); err == nil {
			text = fmt.Appendf(text, "%s\x00%s\x00", file, format.Text(data))
		}
	}
	return text
}

func (t *Trace) filesAt(path string) (files []string) {
	if _, isLink := folders.Linked(path); isLink {
		return nil
	}
	folder, isListing := folders.Listed(path)
	if !isListing {
		return []string{path}
	}
	names, _ := folders.List(t.Source, folder)
	for _, name := range names {
		if !strings.HasSuffix(name, "/") && !strings.HasPrefix(name, ".") && filepath.Ext(name) != ".md" {
			files = append(files, filepath.Join(folder, name))
		}
	}
	return files
}
