package kustomize

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/provider"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// The library names a wrong entry of a kustomization by quoting it. Quotations are hidden, so these functions find its place instead.

// item is an entry of a list in a kustomization.
type item struct {
	*yaml.Node
	file, field string
}

func (f file) items(lists ...string) (all []item) {
	documents := f.documents()
	if len(documents) == 0 {
		return nil
	}
	for _, list := range lists {
		all = append(all, item{Node: documents[0], file: f.path}.items(list)...)
	}
	return all
}

func (it item) items(list string) (all []item) {
	_, entries := stream.Child(it.Node, list)
	if entries == nil {
		return nil
	}
	for i, n := range cmp.Or(entries.Alias, entries).Content {
		field := strings.TrimPrefix(fmt.Sprintf("%s.%s[%d]", it.field, list, i), ".")
		all = append(all, item{Node: cmp.Or(n.Alias, n), file: it.file, field: field})
	}
	return all
}

func (it item) problem(what string) *format.Error {
	return &format.Error{File: it.file, Line: it.Line, Field: it.field, What: what}
}

// withNamer adds to the error about a missing file the kustomization that names it.
func withNamer(err error, kustomizations []file) error {
	missing, ok := errors.AsType[*format.Error](err)
	if !ok || !errors.Is(missing, fs.ErrNotExist) {
		return err
	}
	for _, f := range kustomizations {
		way, _ := filepath.Rel(filepath.Dir(f.path), missing.File) // It is empty if there is none.
		if slices.ContainsFunc(f.documents(), func(n *yaml.Node) bool { return namesPath(n, way) }) {
			return fmt.Errorf("%s: %w", f.path, err)
		}
	}
	return err
}

func namesPath(n *yaml.Node, path string) bool {
	withoutKey := n.Value[strings.Index(n.Value, "=")+1:]
	if filepath.Clean(withoutKey) == path {
		return true
	}
	return slices.ContainsFunc(n.Content, func(inner *yaml.Node) bool { return namesPath(inner, path) })
}

// wrongEntry returns an error about the entry that has made a build fail with a message, or nil.
//
//wording:allow The library names a patch only by its text.
func (f file) wrongEntry(files *fileSystem, message string) *format.Error {
	for _, generator := range f.items(generators...) {
		for _, literal := range generator.items("literals") {
			if strings.Index(literal.Value, "=") < 1 {
				return literal.problem("invalid literal: want key=value")
			}
		}
	}
	for _, generator := range f.items("secretGenerator") {
		for _, source := range append(generator.items("files"), generator.items("envs")...) {
			_, path, hasKey := strings.Cut(source.Value, "=")
			if hasKey && strings.Contains(message, source.Value) && !files.Exists(inside(filepath.Join(filepath.Dir(f.path), path))) {
				return source.problem("this names no file that can be read: a key with its value goes into literals")
			}
		}
	}
	objects := provider.NewDefaultDepProvider().GetResourceFactory()
	for _, inline := range append(f.items(pluginLists...), f.items("patchesStrategicMerge")...) {
		if !strings.ContainsAny(inline.Value, ":\n") {
			continue
		}
		if _, err := objects.SliceFromBytes([]byte(inline.Value)); err != nil { // The library then takes the text for a path.
			return inline.problem("kustomize: " + err.Error())
		}
	}
	for _, patch := range f.items("patches") {
		if strings.Contains(textOf(patch.Node, "path"), "\n") {
			return patch.problem("path takes the name of a file: the text goes into patch")
		}
		text := strings.TrimSpace(textOf(patch.Node, "patch"))
		if strings.Contains(message, "[patch: "+strconv.Quote(text)) {
			return patch.problem("kustomize: " + message)
		}
	}
	return nil
}
