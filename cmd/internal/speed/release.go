package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const (
	releaseName   = "cc1bcd9c"
	releaseCommit = "cc1bcd9c9d410cd7ca7252413cad167d39518451"
	// releaseFile keeps the build for later calls.
	releaseFile = "bin/tools/fauxkube-" + releaseName
)

var errNoHistory = errors.New("this copy lacks commit " + releaseName + "; run git fetch --unshallow, or name a build of it with make bench RELEASE_PROGRAM=FILE")

func goCommand(args ...string) *exec.Cmd {
	c := exec.Command(cmp.Or(os.Getenv("GO"), "go"), args...)
	c.Stderr = os.Stderr
	return c
}

// buildRelease returns the path of the release's program.
func buildRelease() (path string, err error) {
	if _, err := os.Stat(releaseFile); err == nil {
		return releaseFile, nil
	}
	if exec.Command("git", "cat-file", "-e", releaseCommit+"^{commit}").Run() != nil {
		return "", errNoHistory
	}
	fmt.Fprintln(os.Stderr, "building", releaseName)
	folder, err := os.MkdirTemp("", "fauxkube-release-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	if err := extract(releaseCommit, folder); err != nil {
		return "", fmt.Errorf("extract %s: %w", releaseName, err)
	}
	if path, err = filepath.Abs(releaseFile); err != nil {
		return "", err
	}
	if err := goCommand("build", "-C", folder, "-buildvcs=false", "-o", path, "./cmd/fauxkube").Run(); err != nil {
		return "", fmt.Errorf("build %s: %w", releaseName, err)
	}
	return path, nil
}

func extract(commit, folder string) error {
	data, err := exec.Command("git", "archive", "--format=zip", "-0", commit).Output()
	if err != nil {
		return err
	}
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return err
	}
	return os.CopyFS(folder, files)
}
