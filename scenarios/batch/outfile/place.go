package outfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// place is where a path leads at one moment.
type place struct {
	// path is absolute and has no links.
	path string
	// info is nil if there is no file.
	info fs.FileInfo
}

func placeOf(path string) place {
	info, err := os.Stat(path)
	if err != nil {
		info = nil
	}
	return place{path: Resolved(path), info: info}
}

// is reports whether two places are one file or pipe, or would be. A device can be used any number of times.
func (p place) is(other place) bool {
	if p.info != nil && p.info.Mode()&fs.ModeDevice != 0 {
		return false
	}
	return p.path == other.path || sameFile(p.info, other.info)
}

// isPlain reports whether there is a plain file.
func (p place) isPlain() bool { return p.info != nil && p.info.Mode().IsRegular() }

// hasContent reports whether there is a plain file that is not empty.
func (p place) hasContent() bool { return p.isPlain() && p.info.Size() > 0 }

// isUnchanged reports whether the same plain file is still there.
func (p place) isUnchanged() bool {
	now, err := os.Stat(p.path)
	return err == nil && p.isPlain() && sameFile(p.info, now)
}

// contains reports whether a resolved path is below this place.
func (p place) contains(path string) bool {
	const separator = string(filepath.Separator)
	return strings.HasPrefix(path, strings.TrimSuffix(p.path, separator)+separator)
}

// sameFile compares the times of plain files too, because a new file can get the number of a removed one.
func sameFile(a, b fs.FileInfo) bool {
	if a == nil || b == nil || !os.SameFile(a, b) {
		return false
	}
	return !a.Mode().IsRegular() || a.ModTime().Equal(b.ModTime())
}

// Resolved returns the absolute path without links, as far as it exists.
func Resolved(path string) string {
	target, err := linked(path)
	if err == nil {
		path = target
	}
	if !filepath.IsAbs(path) {
		here, _ := os.Getwd()
		path = here + string(filepath.Separator) + path // Join would remove a link that .. follows.
	}
	return withoutLinks(path)
}

func withoutLinks(path string) string {
	plain, err := filepath.EvalSymlinks(path)
	if err == nil {
		return plain
	}
	folder, name := filepath.Split(strings.TrimRight(filepath.FromSlash(path), string(filepath.Separator)))
	if folder == "" || name == "" {
		return path
	}
	return filepath.Join(withoutLinks(folder), name)
}

// maxLinks is how many symbolic links may follow one another, as in Linux.
const maxLinks = 40

// linked follows symbolic links to the file, which need not exist.
func linked(path string) (string, error) {
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			return path, nil // It is no link.
		}
		if !filepath.IsAbs(target) {
			folder, _ := filepath.Split(path)
			target = folder + target
		}
		path = target
	}
	return "", errors.New("too many symbolic links")
}
