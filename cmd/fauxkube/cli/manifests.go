package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// defaultNodes is how many nodes manifests are run on.
const defaultNodes = 3

// manifestSource makes a scenario of what -f names.
func (a *app) manifestSource(f *runFlags) ([]source, error) {
	return a.loaded(func() ([]source, error) { return a.loadManifests(f) })
}

func (a *app) loadManifests(f *runFlags) ([]source, error) {
	nodes := f.nodes
	if nodes == 0 {
		nodes = defaultNodes
	}
	files, err := manifestFiles(f.manifests)
	if err != nil {
		return nil, err
	}
	options := scenarios.ManifestOptions{
		Nodes: int(nodes), SkipUnknownKinds: f.skipUnknownKinds, AcceptInactive: f.acceptInactive, AcceptUnready: f.acceptUnready,
		Namespace: f.namespace, CreateNamespaces: f.createNamespaces, ExternalControlPlane: f.externalControlPlane, Inline: f.inline,
	}
	if slices.Contains(files, standardInput) {
		if options.Read, err = a.readOnce(); err != nil {
			return nil, err
		}
	}
	s, err := scenarios.FromManifests(files, options)
	if err != nil {
		return nil, err
	}
	if err := f.changes.apply(s); err != nil {
		return nil, err
	}
	var words []string
	for _, manifest := range f.manifests {
		words = append(words, "-f", manifest)
	}
	if f.namespace != "" {
		words = append(words, "--namespace", f.namespace)
	}
	if f.createNamespaces {
		words = append(words, "--create-namespaces")
	}
	return []source{{s, append(append(words, "--nodes", fmt.Sprint(nodes)), f.changes.words()...)}}, scenarios.Check(s)
}

// standardInput is what -f - is called from then on: kubectl's own - has another meaning in a step.
const standardInput = "/dev/stdin"

// readOnce returns a reader of files that keeps what came from standard input.
func (a *app) readOnce() (func(string) ([]byte, error), error) {
	typed, err := format.ReadAll("standard input", a.in)
	if err != nil {
		return nil, err
	}
	return func(path string) ([]byte, error) {
		if path == standardInput {
			return typed, nil
		}
		return format.ReadFile(path)
	}, nil
}

// manifestFiles puts the files of a folder in its place, as kubectl does: not those of folders within it.
func manifestFiles(paths []string) ([]string, error) {
	var files []string
	for _, path := range paths {
		if path == "-" {
			path = standardInput
		}
		if strings.Contains(path, "://") {
			return nil, fmt.Errorf("%s: a run reads files only, so that it can be repeated: download it first", path)
		}
		entries, err := os.ReadDir(path)
		if err != nil {
			files = append(files, path) // Not a folder: whoever reads it will say what is wrong.
			continue
		}
		before := len(files)
		for _, entry := range entries {
			if isYAML(entry.Name()) || filepath.Ext(entry.Name()) == ".json" {
				files = append(files, filepath.Join(path, entry.Name()))
			}
		}
		if len(files) == before {
			return nil, fmt.Errorf("%s: no manifest in this folder: a manifest is a .yaml, .yml or .json file", path)
		}
	}
	return files, nil
}
