package main

import (
	"errors"
	"io"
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

// copyInto copies a program into a new folder, and returns the copy's path. It does not hold the program in memory, because the peak
// of this process would count for each process that it starts.
func copyInto(folder, program string) (string, error) {
	from, err := os.Open(program)
	if err != nil {
		return "", err
	}
	defer from.Close()
	if err := os.Mkdir(folder, 0o700); err != nil {
		return "", err
	}
	to, err := os.OpenFile(filepath.Join(folder, filepath.Base(program)), os.O_WRONLY|os.O_CREATE, 0o700)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(to, from)
	return to.Name(), errors.Join(err, to.Close())
}
