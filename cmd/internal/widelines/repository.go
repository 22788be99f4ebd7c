package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// repository is the top folder of a git work tree.
type repository string

// goFiles is the pathspec of the files that are checked.
var goFiles = []string{"--", "*.go", ":!*/testdata/*"}

// wideLinesAt returns the lines that were too wide at a commit.
func (r repository) wideLinesAt(commit string) (map[words]bool, error) {
	out, err := r.git("grep", "-h", "--no-color", "--no-line-number", "--no-column", "-e", "", commit)
	if err != nil {
		return nil, err
	}
	wide := map[words]bool{}
	for text := range strings.Lines(out) {
		if columnsOf(text) > maxColumns {
			wide[wordsOf(text)] = true
		}
	}
	return wide, nil
}

// filesChangedSince includes the files that are not committed yet.
func (r repository) filesChangedSince(commit string) ([]string, error) {
	tracked, err := r.git("diff", "-z", "--name-only", "--no-renames", "--diff-filter=d", commit)
	if err != nil {
		return nil, err
	}
	untracked, err := r.git("ls-files", "-z", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), nil
}

func (r repository) read(file string) ([]byte, error) {
	return os.ReadFile(filepath.Join(string(r), file))
}

// git runs a command on the files that are checked.
func (r repository) git(args ...string) (string, error) {
	command := exec.Command("git", slices.Concat(args, goFiles)...)
	command.Dir = string(r)
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return string(out), nil
}
