package docs

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	repository = "../../.."
	module     = "github.com/fauxkube/fauxkube/"
	// nestedModule requires controller-runtime, which takes minutes to compile. So its packages are read from their sources.
	nestedModule = module + "scenarios/operatortest/"
	// tutorialModule is the reader's copy of the package wiki of the nested module.
	tutorialModule = "example.com/wiki"
)

// packages imports types from Go's build cache, so nothing is linked.
type packages struct {
	files    *token.FileSet
	compiled types.Importer
	nested   map[string]*types.Package
}

func isNested(path string) bool {
	return strings.HasPrefix(path, nestedModule) || path == tutorialModule
}

// compilePackages makes some packages available. One that does not exist is an error only when it is imported.
func compilePackages(t *testing.T, files *token.FileSet, paths []string) *packages {
	t.Helper()
	args := []string{"list", "-e", "-deps", "-export", "-json=ImportPath,Dir,Export"}
	list := exec.CommandContext(t.Context(), "go", append(args, slices.DeleteFunc(slices.Clone(paths), isNested)...)...)
	list.Stderr = os.Stderr
	output, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	exports := map[string]string{}
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var p struct{ ImportPath, Dir, Export string }
		if err := decoder.Decode(&p); err != nil {
			t.Fatal(err)
		}
		exports[p.ImportPath] = p.Export
		if strings.HasPrefix(p.ImportPath, module) {
			_, _ = os.ReadDir(p.Dir) // go test reuses a result unless something has changed that the test itself has read.
		}
	}
	open := func(path string) (io.ReadCloser, error) {
		if exports[path] == "" {
			return nil, os.ErrNotExist
		}
		return os.Open(exports[path])
	}
	return &packages{files: files, compiled: importer.ForCompiler(files, "gc", open), nested: map[string]*types.Package{}}
}

// Import implements types.Importer.
func (p *packages) Import(path string) (*types.Package, error) {
	if !isNested(path) {
		return p.compiled.Import(path)
	}
	if path == tutorialModule {
		path = nestedModule + "wiki"
	}
	if known := p.nested[path]; known != nil {
		return known, nil
	}
	folder, err := build.ImportDir(filepath.Join(repository, strings.TrimPrefix(path, module)), 0)
	if err != nil {
		return nil, err
	}
	var sources []*ast.File
	for _, name := range folder.GoFiles {
		source, err := parser.ParseFile(p.files, filepath.Join(folder.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		sources = append(sources, source)
	}
	// The types of controller-runtime stay unknown. `make test-modules` reports the errors of the package itself.
	config := types.Config{Importer: p.compiled, IgnoreFuncBodies: true, Error: func(error) {}}
	p.nested[path], _ = config.Check(path, p.files, sources, nil)
	return p.nested[path], nil
}
