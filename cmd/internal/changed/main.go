// Command changed prints the packages of the main module that differ from a branch, for `make test-changed`. Run it in the root of the
// repository. Files that are not committed count too. It names the changed files that belong to no such package on standard error.
//
//	changed BRANCH
package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: changed BRANCH")
		os.Exit(2)
	}
	files, err := changedFiles(os.Args[1])
	if err != nil {
		fmt.Fprintf(os.Stderr, "changed: cannot compare with %s: %v\n", os.Args[1], err)
		os.Exit(2)
	}
	packages, others := module{os.DirFS(".")}.packagesOf(files)
	for _, file := range others {
		fmt.Fprintf(os.Stderr, "not tested, because it is in no package of the main module: %s\n", file)
	}
	fmt.Println(strings.Join(packages, " "))
}

// changedFiles returns the files that were added, changed or deleted since the work tree left a branch.
func changedFiles(branch string) ([]string, error) {
	tracked, err := git("diff", "-z", "--name-only", "--no-renames", "--merge-base", branch, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := git("ls-files", "-z", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), nil
}

func git(args ...string) (string, error) {
	command := exec.Command("git", args...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	return string(out), err
}
