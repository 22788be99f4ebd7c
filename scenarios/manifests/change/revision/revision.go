// Package revision finds the old version of a user's files, as --from names it: in a git revision, or in a folder.
//
// A revision is written to a temporary folder with an index of its own, so that the user's work tree and index stay as they are.
package revision

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Version is an old version of a tree of files.
type Version struct {
	// Name is what the user has called it.
	Name string
	// Downloads says that remote dependencies are downloaded, so that an outdated copy of one is no gap.
	Downloads bool
	// IsShared, if not nil, names paths that belong to no version, such as downloads in a cache within the checkout.
	IsShared func(path string) bool
	// base is the present tree, and root the old one. Both are absolute.
	base, root string
	// isPart says that the tree is a folder of the user, which may refer to the files beside it.
	isPart bool
	// untracked are the files and folders of base that git ignores. Both versions use them.
	untracked []string
	// commits has the old commit of the checkout and of each submodule that was written, by their present folders.
	commits map[string]string
	// charts are the present paths of the old version's charts that may still lack their dependencies.
	charts []string
	// temporary is the folder that Close removes.
	temporary string
	gaps      []gap
	// unbuilt has a dependency that is not at hand for each such chart, by its old path.
	unbuilt  map[string]dependency
	pinned   pinned
	awaiting awaiting
}

const temporaryPrefix = "fauxkube-from-"

// Open returns the version that from names. origins are the files and folders of the present version. Without any, the current folder
// stands for them. The caller must call Close.
func Open(ctx context.Context, from string, origins []string) (*Version, error) {
	checkout := checkoutOf(ctx, append(slices.Clone(origins), ".")[0]).outermost(ctx)
	v, err := find(ctx, checkout, from, origins)
	if err != nil {
		return nil, err
	}
	v.pinned = pinned{checkout: checkout, folders: map[string]string{}}
	if v.temporary == "" {
		v.temporary, _ = os.MkdirTemp("", temporaryPrefix) // Without it, no other revision is at hand.
	}
	return v, nil
}

func find(ctx context.Context, checkout checkout, from string, origins []string) (*Version, error) {
	commit, notFound := checkout.resolve(ctx, from)
	_, notOnDisk := os.Stat(from)
	switch {
	case notFound == nil && notOnDisk == nil:
		return nil, fmt.Errorf("--from: %s is both a revision and a path: write ./%[1]s for the path, or %[1]s^0 for the revision", from)
	case notFound == nil:
		v, err := checkout.export(ctx, from, commit, "")
		if err == nil {
			v.treatAsNew(origins)
		}
		return v, err
	case notOnDisk == nil:
		v, err := inFolder(from, origins, checkout.root)
		if err == nil && withoutAnyLink(v.root) == withoutAnyLink(v.base) {
			return nil, fmt.Errorf("--from: %s is the present version: want a git revision, or a copy with the old one", from)
		}
		return v, err
	}
	return nil, notFound
}

// treatAsNew keeps the old version from using origins that git ignores, such as rendered manifests. They would always seem unchanged.
func (v *Version) treatAsNew(origins []string) {
	v.untracked = slices.DeleteFunc(v.untracked, func(ignored string) bool {
		return slices.ContainsFunc(origins, func(origin string) bool { return isBelow(absolute(origin), ignored) })
	})
}

// inFolder returns the version in a folder or file. That is a copy of the checkout, of the current folder, or of the only origin.
func inFolder(from string, origins []string, checkout string) (*Version, error) {
	root := absolute(from)
	for _, base := range []string{checkout, absolute(".")} {
		v := &Version{Name: from, base: base, root: root, isPart: true}
		hasOrigin := func(origin string) bool { return isBelow(absolute(origin), base) && exists(v.Path(origin)) }
		if base != "" && isFolder(root) && (len(origins) == 0 || slices.ContainsFunc(origins, hasOrigin)) {
			return v, nil
		}
	}
	if len(origins) > 0 {
		v := &Version{Name: from, base: absolute(origins[0]), root: root, isPart: true}
		if isFolder(root) && !isFolder(v.base) {
			v.base = filepath.Dir(v.base)
		}
		if exists(v.Path(origins[0])) && isFolder(root) == isFolder(v.base) {
			return v, nil
		}
	}
	return nil, fmt.Errorf("--from: %s has no old version of the manifests: want a copy of the repository, or of what is drilled", from)
}

// Path returns where the old version of a path is. That may not exist. A path that is no part of the tree is returned as it is.
func (v *Version) Path(path string) string {
	if v.IsShared != nil && v.IsShared(path) {
		return path
	}
	present := absolute(path)
	if !isBelow(present, v.base) {
		if linked, err := filepath.EvalSymlinks(present); err == nil && isBelow(linked, v.base) {
			present = linked // A link outside of the tree leads into it.
		}
	}
	relative, err := filepath.Rel(v.base, present)
	if err != nil || v.isTemporary(present) {
		return path
	}
	old := filepath.Join(v.root, relative)
	isUntracked := slices.ContainsFunc(v.untracked, func(ignored string) bool { return isBelow(present, ignored) })
	switch isInside := filepath.IsLocal(relative); {
	case isInside && !isUntracked, (isInside || v.isPart) && exists(old):
		return old
	}
	return path
}

// Folders returns those that have the old version and the results of Pinned.
func (v *Version) Folders() []string { return []string{v.root, cmp.Or(v.temporary, v.root)} }

// isTemporary matters if the system keeps temporary files inside of the present tree.
func (v *Version) isTemporary(path string) bool {
	return v.temporary != "" && isBelow(path, absolute(v.temporary))
}

// Close removes the temporary files.
func (v *Version) Close() {
	if v != nil && v.temporary != "" {
		_ = os.RemoveAll(v.temporary) // The system removes what remains.
	}
}

// absolute returns a path without the symbolic links of the current folder, as git prints its root.
func absolute(path string) string {
	if filepath.IsAbs(path) {
		return withoutLinks(filepath.Clean(path))
	}
	current, _ := os.Getwd() // Without one, no relative path can be read.
	return filepath.Join(withoutLinks(filepath.Join(current, "file")), "..", path)
}

// fromCurrent is the inverse of absolute.
func fromCurrent(path string) string {
	relative, _ := filepath.Rel(absolute("."), path) // There is none on another volume.
	return cmp.Or(relative, path)
}

// withoutLinks resolves the links in the folders of a path, as far as these exist.
func withoutLinks(path string) string {
	folder, name := filepath.Dir(path), filepath.Base(path)
	if folder == path {
		return path
	}
	if resolved, err := filepath.EvalSymlinks(folder); err == nil {
		return filepath.Join(resolved, name)
	}
	return filepath.Join(withoutLinks(folder), name)
}

func withoutAnyLink(path string) string {
	return filepath.Dir(withoutLinks(filepath.Join(path, "file")))
}

func isBelow(path, folder string) bool {
	relative, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(relative)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
