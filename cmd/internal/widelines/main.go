// Command widelines fails if a line of Go that is new or changed since a commit has more than 140 columns. `make lint` runs it.
//
//	widelines COMMIT
//
// It checks the repository in the current folder, with its nested modules. A line that was already too wide at the commit may stay,
// and may move to another file. Struct tags do not count, because they cannot be wrapped. Generated files and testdata are not checked.
package main

import (
	"fmt"
	"os"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: widelines COMMIT")
		os.Exit(2)
	}
	found, err := check(repository("."), os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "widelines:", err)
		os.Exit(2)
	}
	for _, l := range found {
		fmt.Printf("%s:%d: %d columns: a new or changed line may have %d\n", l.file, l.number, l.columns, maxColumns)
	}
	if len(found) > 0 {
		os.Exit(1)
	}
}

// check returns the lines that are too wide, and were not at a commit.
func check(r repository, commit string) ([]line, error) {
	old, err := r.wideLinesAt(commit)
	if err != nil {
		return nil, err
	}
	files, err := r.filesChangedSince(commit)
	if err != nil {
		return nil, err
	}
	var found []line
	for _, file := range files {
		source, err := r.read(file)
		if err != nil {
			return nil, err
		}
		wide, err := wideLines(file, source)
		if err != nil {
			return nil, err
		}
		for _, l := range wide {
			if !old[l.words] {
				found = append(found, l)
			}
		}
	}
	return found, nil
}
