package main

import (
	"io/fs"
	"os"
	"regexp"
	"testing"
)

// The recipes in the files doc.go name the files to change. A path with a placeholder, such as NAME, has capital letters.
func TestRecipesNameFilesThatExist(t *testing.T) {
	repository := os.DirFS("../..")
	const folders = `cluster|cmd/faux\w+|cmd/internal|reports|scenarios|sim|workloads`
	named := regexp.MustCompile(`\s((?:` + folders + `)/[a-z0-9_/-]+\.(?:go|md|txt|yaml))\b`)
	count := 0
	err := fs.WalkDir(repository, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != "doc.go" {
			return err
		}
		text, err := fs.ReadFile(repository, path)
		for _, match := range named.FindAllSubmatch(text, -1) {
			count++
			if _, err := fs.Stat(repository, string(match[1])); err != nil {
				t.Errorf("%s names %s, which does not exist", path, match[1])
			}
		}
		return err
	})
	if err != nil || count == 0 {
		t.Errorf("found %d paths, and the error %v", count, err)
	}
}
