package dump

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Read reads a file or a folder. read returns the content of a path, as Scenario.Read does; if it is nil, paths are those of the disk.
// The error is a *ScenarioError or a *format.Error.
func Read(read func(path string) ([]byte, error), path string) (*Dump, error) {
	if read == nil {
		read = folders.Disk
	}
	c := newCollection(path)
	var err error
	if names, isFolder := folders.List(read, path); isFolder {
		err = c.readFolder(read, path, names)
	} else {
		err = c.readFile(read, path)
	}
	if err != nil {
		return nil, err
	}
	if len(c.objects) == 0 {
		return nil, &format.Error{File: path, What: "there are no objects of a cluster in this" + c.unread() + ": " + wanted}
	}
	return c.finish(), nil
}

// unread names the files of a folder or an archive that were skipped.
func (c *collection) unread() string {
	names := slices.Concat(c.dump.Skipped, c.logs)
	if len(names) == 0 {
		return ""
	}
	const rule = "only visible files that end in .json, .yaml or .yml are read, unless you name the file itself"
	return " (skipped: " + some(names, 5) + "; " + rule + ")"
}

func (c *collection) readFile(read folders.Read, path string) error {
	data, err := folders.ReadLarge(read, path)
	if err != nil {
		return err
	}
	files, data, err := unpack(path, data)
	switch {
	case err != nil:
		return err
	case data == nil && len(files) > 0:
		return c.readBundle(path, files)
	case len(bytes.TrimSpace(data)) == 0:
		return &format.Error{File: path, What: "the file is empty: " + wanted}
	}
	err = (&fileReader{collection: c, file: path}).read(data)
	if errors.Is(err, errScenario) {
		return &ScenarioError{File: path, Data: data}
	}
	return err
}

// maxFiles limits the files of a folder or an archive. A dump of the largest supported cluster, with 150,000 pods, has a few for each.
const maxFiles = 1 << 20

func (c *collection) readFolder(read folders.Read, root string, names []string) error {
	var files []file
	var walk func(folder string, names []string) error
	walk = func(folder string, names []string) error {
		for _, name := range names {
			path := filepath.Join(root, folder, name)
			switch {
			case len(files) > maxFiles:
				return tooManyFiles(root)
			case isClutter(name):
			case isHidden(name):
				files = append(files, file{name: folder + name})
			case strings.HasSuffix(name, "/"):
				inner, ok := folders.List(read, path)
				if !ok {
					return &format.Error{File: path, What: "this folder cannot be read"}
				}
				if err := walk(folder+name, inner); err != nil {
					return err
				}
			default:
				files = append(files, file{folder + name, func() ([]byte, error) { return folders.ReadLarge(read, path) }})
			}
		}
		return nil
	}
	if err := walk("", names); err != nil {
		return err
	}
	return c.readBundle(root, files)
}

func tooManyFiles(path string) error {
	return &format.Error{File: path, What: fmt.Sprintf("more than %d files, which is the most that is read", maxFiles)}
}

// isHidden reports whether a path is or lies in something whose name begins with a dot. It is listed, but not read.
func isHidden(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool { return strings.HasPrefix(name, ".") && name != "." && name != ".." })
}

// isClutter reports whether a path belongs to git, or to what macOS adds to folders and archives. It is not even listed.
func isClutter(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool {
		return strings.HasPrefix(name, ".git") || strings.HasPrefix(name, "._") || name == ".DS_Store" || name == "__MACOSX"
	})
}
