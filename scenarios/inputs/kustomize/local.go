package kustomize

import (
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// EditsOnlyLocalObjects reports whether the edit of a kustomization file cannot reach a remote base or a chart. old is its earlier text.
func EditsOnlyLocalObjects(read folders.Read, path string, old []byte) bool {
	w := &walker{files: newFileSystem(read)}
	folder := w.files.resolve(inside(filepath.Dir(path)))
	var before, present types.Kustomization
	f, found := w.kustomizationIn(folder)
	if !found || before.Unmarshal(old) != nil || present.Unmarshal(f.data) != nil {
		return false
	}
	before.FixKustomization()
	present.FixKustomization()
	editsParent := before.Kind == types.ComponentKind || present.Kind == types.ComponentKind
	return !editsParent && w.hasLocalParts(&before, folder) && w.hasLocalParts(&present, folder)
}

// hasLocalParts reports whether all objects of a kustomization come from files that can be read.
func (w *walker) hasLocalParts(k *types.Kustomization, folder string) bool {
	if len(k.HelmCharts)+len(k.HelmChartInflationGenerator)+len(k.Generators) > 0 || slices.Contains(w.open, folder) {
		return false
	}
	w.open = append(w.open, folder)
	defer func() { w.open = w.open[:len(w.open)-1] }()
	isOutside := func(entry string) bool { return !w.isLocal(w.pathOf(folder, entry)) }
	return !slices.ContainsFunc(slices.Concat(k.Resources, k.Components), isOutside)
}

func (w *walker) isLocal(path string) bool {
	f, found := w.kustomizationIn(path)
	if !found {
		_, err := w.files.ReadFile(path)
		return err == nil
	}
	var k types.Kustomization
	if k.Unmarshal(f.data) != nil {
		return false
	}
	k.FixKustomization()
	return w.hasLocalParts(&k, path)
}
