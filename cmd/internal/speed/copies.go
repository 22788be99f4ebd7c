package main

import (
	"errors"
	"os"
	"path/filepath"
)

// withCopies calls measure with new copies of two programs. The start of a program depends on how its file was written: with equal
// bytes, a file that the linker has just made can take 14 % longer than a copy of it.
func withCopies(program, release string, measure func(program, release string) error) (err error) {
	folder, err := os.MkdirTemp("", "fauxkube-speed-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	program, err = copyInto(filepath.Join(folder, "program"), program)
	if err != nil {
		return err
	}
	release, err = copyInto(filepath.Join(folder, "release"), release)
	if err != nil {
		return err
	}
	return measure(program, release)
}

// copyInto copies a program into a new folder, and returns the copy's path.
func copyInto(folder, program string) (string, error) {
	data, err := os.ReadFile(program)
	if err != nil {
		return "", err
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(folder, filepath.Base(program))
	return path, os.WriteFile(path, data, 0o700)
}
