package kustomize

import (
	"bytes"
	"regexp"
	"slices"
)

// LineOfEntry returns the first line of a kustomization that has a whole path outside of a comment, or 0.
func LineOfEntry(text []byte, path string) int {
	hasEntry := regexp.MustCompile(`^[^#]*[\s"'=,\[](\./)?` + regexp.QuoteMeta(path) + `/?($|[\s"',\]}])`)
	return 1 + slices.IndexFunc(bytes.Split(text, []byte("\n")), hasEntry.Match)
}

// HasPathTo reports whether a kustomization has a path that ends with a name. A longer word with that name in it does not count.
func HasPathTo(text []byte, name string) bool {
	return regexp.MustCompile(`(?m)^[^#\n]*(/|^\s*- ["']?|[\[,] *["']?)` + regexp.QuoteMeta(name) + `/?["']?\s*($|[,\]#])`).Match(text)
}

var renamingField = regexp.MustCompile(`(?m)^(namespace|namePrefix|nameSuffix):.*`)

// KeepsNames reports whether two texts of a kustomization give their objects the same namespace, prefix and suffix.
func KeepsNames(old, present []byte) bool {
	return slices.EqualFunc(renamingField.FindAll(old, -1), renamingField.FindAll(present, -1), bytes.Equal)
}
