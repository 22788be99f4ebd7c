package gitops

import (
	"cmp"
	"errors"
	"path/filepath"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// placeBuilt gives the objects of a kustomization their places.
func placeBuilt(objects []Object, t *tree, origins *kustomize.Origins) {
	for i, o := range objects {
		objects[i].Place = t.onDisk(origins.Of(reports.Ref{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()}))
	}
}

// placeRendered gives the results of parseChart their places.
func placeRendered(objects []Object, t *tree, path string) {
	chart := chartfiles.Open(t.read, path)
	for i, o := range objects {
		template, _ := filepath.Rel(path, o.File) // parseChart has joined the two.
		objects[i].Place = chart.Place(template, o.GetKind(), o.GetName())
	}
}

// keepPlaces gives patched objects the places that they had before.
func keepPlaces(patched, before []Object) {
	places := map[Reference]reports.Place{}
	for _, o := range before {
		places[o.Reference()] = o.Place
	}
	for i, o := range patched {
		patched[i].Place = places[o.Reference()]
	}
}

// onDisk returns a place in the user's own file. It returns the zero value for a kustomization that exists only in memory.
func (t *tree) onDisk(place reports.Place) reports.Place {
	if filepath.Base(place.File) == generatedKustomization && t.kustomizationIn(filepath.Dir(place.File)) == "" {
		return reports.Place{}
	}
	place.File = cmp.Or(t.copies[place.File], place.File)
	return place
}

// placedAt moves a result of Problem to the place of the object that the unit refuses, if that is known.
func placedAt(place reports.Place, err error) error {
	if problem, ok := errors.AsType[*format.Error](err); ok && place.Line > 0 {
		problem.File, problem.Line = place.File, place.Line
	}
	return err
}
