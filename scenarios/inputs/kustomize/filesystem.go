package kustomize

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// The library works with absolute paths, and the caller with paths that are relative to a folder that only it knows. A made-up
// folder stands for that one. It is deep enough for any number of ".." in a real project.
const (
	level = "/\u2026"
	depth = 64
)

func base() string { return filepath.FromSlash(strings.Repeat(level, depth)) }

// inside returns the library's path for one of the caller.
func inside(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(base(), path)
}

// outside is the inverse of inside.
func outside(path string) string {
	if relative, err := filepath.Rel(base(), path); err == nil && strings.HasPrefix(path, filepath.FromSlash(level)) {
		return relative
	}
	return path
}

// shorten puts the caller's paths into a message of the library.
//
//wording:allow This only shortens a message for display.
func shorten(message string) string {
	for up := range depth {
		folder := filepath.FromSlash(strings.Repeat(level, depth-up))
		message = strings.ReplaceAll(message, folder, filepath.Clean(strings.Repeat("../", up)))
	}
	return message
}

// input is the answer that the caller's function gave for a path.
type input struct {
	path string
	data []byte
	err  error
}

// fileSystem lets the library read through the caller's function. It asks once for each path, so that the library gets what the guard
// has seen. The methods that a build does not need work on an empty file system in memory.
type fileSystem struct {
	filesys.FileSystem
	source folders.Read
	inputs []input
	byPath map[string]input
}

func newFileSystem(read folders.Read) *fileSystem {
	return &fileSystem{FileSystem: filesys.MakeFsInMemory(), source: read, byPath: map[string]input{}}
}

func (f *fileSystem) read(path string) ([]byte, error) {
	in, known := f.byPath[path]
	if !known {
		in.path = path
		in.data, in.err = f.source(path)
		f.byPath[path], f.inputs = in, append(f.inputs, in)
	}
	return in.data, in.err
}

// size returns how many bytes have been read.
func (f *fileSystem) size() (total int) {
	for _, in := range f.inputs {
		total += len(in.data)
	}
	return total
}

// mostLinks is Linux's limit on the symbolic links in a path.
const mostLinks = 40

// resolve replaces the symbolic links in a path by their targets. The library needs that to refuse a file that is outside of its
// kustomization's folder. In a cycle it returns a path that cannot be read.
func (f *fileSystem) resolve(path string) string {
	links := 0
	var walk func(path string) string
	walk = func(path string) string {
		if filepath.Dir(path) == path || strings.HasSuffix(path, filepath.FromSlash(level)) {
			return path
		}
		folder := walk(filepath.Dir(path))
		path = filepath.Join(folder, filepath.Base(path))
		target, isLink := folders.Target(f.read, outside(path))
		if !isLink || links == mostLinks {
			return path
		}
		if links++; !filepath.IsAbs(target) {
			target = filepath.Join(folder, target)
		}
		return walk(filepath.Clean(target))
	}
	return walk(filepath.Clean(path))
}

// ReadFile returns the bytes as they are, because generators copy them. Only YAML and JSON in UTF-16 is decoded.
func (f *fileSystem) ReadFile(path string) ([]byte, error) {
	path = f.resolve(path)
	data, err := f.read(outside(path))
	if isManifest(path) && !format.IsText(data) {
		data = format.Text(data)
	}
	return slices.Clone(data), err
}

func isManifest(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path)) || filepath.Base(path) == "Kustomization"
}

func (f *fileSystem) IsDir(path string) bool {
	path = outside(f.resolve(path))
	if _, err := f.read(path); err == nil {
		return false
	}
	_, isFolder := folders.List(f.read, path)
	return isFolder
}

func (f *fileSystem) Exists(path string) bool {
	_, _, err := f.CleanedAbs(path)
	return err == nil
}

// CleanedAbs returns a folder, or the folder and the name of a file, without symbolic links.
func (f *fileSystem) CleanedAbs(path string) (filesys.ConfirmedDir, string, error) {
	if path = f.resolve(path); f.IsDir(path) {
		return filesys.ConfirmedDir(path), "", nil
	}
	if _, err := f.read(outside(path)); err != nil {
		return "", "", err
	}
	return filesys.ConfirmedDir(filepath.Dir(path)), filepath.Base(path), nil
}

// syntaxError returns the first mistake in the YAML files that have been read, or nil. The library's errors have no paths.
func (f *fileSystem) syntaxError() error {
	for _, in := range f.inputs {
		if !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(in.path)) {
			continue
		}
		decoder, err := yaml.NewDecoder(bytes.NewReader(in.data)), error(nil)
		for err == nil {
			err = decoder.Decode(new(yaml.Node))
		}
		if !errors.Is(err, io.EOF) {
			return format.SyntaxError(outside(in.path), 0, err)
		}
	}
	return nil
}
