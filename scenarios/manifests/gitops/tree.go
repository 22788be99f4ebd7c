package gitops

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// tree is the files of a source. Its paths begin with root, so that errors name the user's files.
type tree struct {
	root string
	disk folders.Read
	// copies is nil, or has the file on disk for each path of a generated artifact.
	copies map[string]string
	// isPackage says that it is a downloaded chart, which has its dependencies.
	isPackage bool
}

func (t *tree) path(name string) string { return filepath.Join(t.root, name) }

// mostLinks is Linux's limit on the symbolic links in a path.
const mostLinks = 40

// locate resolves the symbolic links in a path, and refuses one that leaves the source.
func (t *tree) locate(given string) (string, error) {
	path := given
	for range mostLinks {
		relative, err := filepath.Rel(t.root, path)
		if err != nil || !filepath.IsLocal(relative) {
			return "", &format.Error{File: given, What: "this path leads out of its source " + t.root}
		}
		linked := false
		path = t.root
		for name := range strings.SplitSeq(relative, string(filepath.Separator)) {
			if path = filepath.Join(path, name); linked || name == "." {
				continue
			}
			if target, ok := folders.Target(t.disk, path); ok {
				if !filepath.IsAbs(target) {
					target = filepath.Join(filepath.Dir(path), target)
				}
				path, linked = target, true
			}
		}
		if !linked {
			return path, nil
		}
	}
	return "", &format.Error{File: given, What: "too many symbolic links"}
}

// above returns a folder and those above it, up to the root. It returns none for a folder outside of the tree.
func (t *tree) above(folder string) (all []string) {
	for {
		if relative, err := filepath.Rel(t.root, folder); err != nil || !filepath.IsLocal(relative) {
			return all
		}
		if slices.Contains(all, folder) { // It is the root of the file system.
			return all
		}
		all, folder = append(all, folder), filepath.Join(folder, "..")
	}
}

// confine is locate for a chart. It checks all files of a folder, because helm follows links.
func (t *tree) confine(given string) (string, error) {
	path, err := t.locate(given)
	if _, isFolder := folders.List(t.read, path); err != nil || !isFolder {
		return path, err
	}
	return path, t.walk(path, "", func(name string, _ bool) (bool, error) {
		if _, err := t.locate(filepath.Join(path, name)); err != nil {
			return false, fmt.Errorf("%w; for a chart with such links, give --source what helm package makes of it", err)
		}
		return true, nil
	})
}

// read is a folders.Read.
func (t *tree) read(question string) ([]byte, error) {
	path, isListing := folders.Listed(question)
	if t.copies != nil {
		return t.readCopy(path, isListing)
	}
	path, isLink := folders.Linked(path)
	if isLink && path == t.root {
		return nil, fs.ErrInvalid
	}
	if _, err := t.locate(path); err != nil {
		return nil, err
	}
	return t.disk(question)
}

func (t *tree) readCopy(path string, isListing bool) ([]byte, error) {
	if file, ok := t.copies[path]; ok && !isListing {
		return t.disk(file)
	}
	var names []string
	for file := range t.copies { //sim:unordered sorted below
		if rest, err := filepath.Rel(path, file); err == nil && rest != "." && filepath.IsLocal(rest) && isListing {
			names = append(names, strings.SplitAfter(filepath.ToSlash(rest), "/")[0])
		}
	}
	if len(names) == 0 {
		return nil, &format.Error{File: path, What: "the artifact has no such file", Cause: fs.ErrNotExist}
	}
	slices.Sort(names)
	return json.Marshal(slices.Compact(names))
}

// folder returns the path of the folder that a field of a unit names.
func (t *tree) folder(u *Unit, field, name string) (string, error) {
	folder, err := t.locate(t.path(name))
	if err != nil {
		return "", u.Problem(field, "%v", err)
	}
	if _, ok := folders.List(t.read, folder); !ok {
		return "", absentError{u.Problem(field, "there is no folder %s", folder)}
	}
	return folder, nil
}

// find returns the path of the first of these files that a folder has, or "".
func (t *tree) find(folder string, names ...string) string {
	entries, _ := folders.List(t.read, folder)
	for _, name := range names {
		if slices.Contains(entries, name) {
			return filepath.Join(folder, name)
		}
	}
	return ""
}

func (t *tree) kustomizationIn(folder string) string {
	return t.find(folder, konfig.RecognizedKustomizationFileNames()...)
}

// walk visits the entries of a subfolder of start, by their paths from start. visit says whether to enter a folder.
func (t *tree) walk(start, below string, visit func(name string, isFolder bool) (bool, error)) error {
	entries, ok := folders.List(t.read, filepath.Join(start, below))
	if !ok {
		return &format.Error{File: filepath.Join(start, below), What: "this folder cannot be read"}
	}
	for _, entry := range entries {
		if entry == ".git/" {
			continue
		}
		name, isFolder := path.Join(below, entry), strings.HasSuffix(entry, "/")
		enter, err := visit(name, isFolder)
		if err == nil && enter && isFolder {
			err = t.walk(start, name, visit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
