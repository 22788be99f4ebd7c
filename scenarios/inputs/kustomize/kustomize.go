// Package kustomize builds a kustomization with kustomize's own library, v5.8.1, and the options that kubectl v1.36 uses
// (KustomizeVisitor in k8s.io/cli-runtime).
//
// Nothing is downloaded and no program is run. The library has no option to turn its git and HTTP clients off, so Build first
// looks at every field from which the library would load something, and refuses what is not a local path. The library then sees
// only the files that the caller's function reads. For BuildRemote, the caller provides remote bases and charts.
package kustomize

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/provenance"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

var (
	// library guards kustomize, which keeps its OpenAPI schema in a global variable.
	library sync.Mutex
	builds  kept[build]
	// partialBuilds are the results of BuildAvailable.
	partialBuilds kept[partialBuild]
	origins       kept[*Origins]
)

type build struct {
	output   []byte
	warnings []warning
}

// Build returns the objects of the kustomization in a folder as YAML. Errors are *format.Error.
func Build(read folders.Read, folder string) ([]byte, error) {
	return new(Warnings).Build(read, folder)
}

// Build is the function Build, and keeps the warnings.
func (w *Warnings) Build(read folders.Read, folder string) ([]byte, error) {
	if isRemote(folder) {
		return nil, &format.Error{File: folder, What: notDownloaded}
	}
	var own Warnings
	output, err := own.BuildSource(read, folder, types.LoadRestrictionsRootOnly)
	if err == nil && len(bytes.TrimSpace(output)) == 0 {
		err = &format.Error{File: folder, What: "kustomize: the result has no objects"}
	}
	if err != nil {
		return nil, err
	}
	w.add(own.all...)
	return output, nil
}

// BuildSource is Build for Argo CD and Flux. The result may be empty, and without restrictions only read confines the files.
func (w *Warnings) BuildSource(read folders.Read, folder string, restrictions types.LoadRestrictions) ([]byte, error) {
	library.Lock()
	defer library.Unlock()
	files := newFileSystem(read)
	if b, found := builds.find(request{folder, restrictions}, files); found {
		w.add(b.warnings...)
		return b.output, nil
	}
	var own Warnings
	output, err := run(files, folder, restrictions, &own)
	output = slices.Clip(output)
	if err == nil {
		builds.add(request{folder, restrictions}, files, build{output, own.all}, len(output))
	}
	w.add(own.all...)
	return output, err
}

func run(files *fileSystem, folder string, restrictions types.LoadRestrictions, warnings *Warnings) (output []byte, err error) {
	defer func() {
		if r := recover(); r != nil { // The library panics on some malformed input.
			err = fmt.Errorf("%v", r)
		}
		if problem := new(format.Error); err != nil && !errors.As(err, &problem) {
			err = &format.Error{File: folder, What: "kustomize: " + err.Error(), Cause: errors.Join(err, files.syntaxError())}
		}
		if err != nil {
			err = files.redacted(err)
		}
	}()
	g := &guard{files: files, seen: map[visit]bool{}, warnings: warnings}
	if err := g.checkRoot(inside(folder)); err != nil {
		return nil, err
	}
	if g.hasSchema {
		openapi.ResetOpenAPI()
		defer openapi.ResetOpenAPI()
	}
	restore := warnings.capture(folder)
	defer restore()
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = restrictions
	options.Reorder = krusty.ReorderOptionUnspecified // The same order as kubectl's, without a warning if the kustomization sets one.
	objects, err := krusty.MakeKustomizer(options).Run(files, inside(folder))
	if err != nil {
		for _, f := range g.kustomizations {
			if problem := f.wrongEntry(files, err.Error()); problem != nil {
				return nil, problem
			}
		}
		return nil, withNamer(err, g.kustomizations)
	}
	output, err = objects.AsYaml()
	return withOwnVersion(output), err
}

// withOwnVersion corrects the label of the option managedByLabel. The library takes its version from that of the program.
func withOwnVersion(output []byte) []byte {
	const label = konfig.ManagedbyLabelKey + ": kustomize-"
	return bytes.ReplaceAll(output, []byte(label+provenance.GetProvenance().Semver()+"\n"), []byte(label+"v5.8.1\n"))
}
