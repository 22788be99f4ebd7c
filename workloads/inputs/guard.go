package inputs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Guard keeps the inputs of a process apart from its outputs. Several goroutines may call it at once.
type Guard interface {
	// Read is told of a file that is read, or of a folder in which every file counts. It refuses what an output would replace.
	Read(path string) error
	// IsOutput reports whether an entry of a folder is the process's own, and so is no input.
	IsOutput(path string) bool
	// ClaimSnapshot is told of a file to which a scenario will save a snapshot. It refuses what must not be replaced.
	ClaimSnapshot(path string) error
}

// SetGuard makes g the guard of the process. nil removes it.
func SetGuard(g Guard) {
	current.Lock()
	defer current.Unlock()
	current.guard = g
}

// CurrentGuard returns the guard of the process. Without SetGuard, that allows everything.
func CurrentGuard() Guard {
	current.Lock()
	defer current.Unlock()
	if current.guard == nil {
		return noGuard{}
	}
	return current.guard
}

type noGuard struct{}

func (noGuard) Read(string) error          { return nil }
func (noGuard) IsOutput(string) bool       { return false }
func (noGuard) ClaimSnapshot(string) error { return nil }

// Open is os.Open for a user's file. It tells the guard, unless the path is a folder.
func Open(path string) (*os.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err == nil && info.IsDir() {
		return file, nil
	}
	err = CurrentGuard().Read(path)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: path, Err: errors.Join(err, file.Close())}
	}
	return file, nil
}

// WithoutOutputs removes the process's own files from the entries of a folder.
func WithoutOutputs(folder string, entries []fs.DirEntry) []fs.DirEntry {
	guard := CurrentGuard()
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return guard.IsOutput(filepath.Join(folder, e.Name())) })
}
