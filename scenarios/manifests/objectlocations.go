package manifests

import (
	"bytes"
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file fills Scenario.Places while the inputs are read. Of two objects with one name, the later one counts, because it is applied
// over the other.

// IsFile reports whether a name is that of a file which the user can open again, unlike standard input or a pipe.
func IsFile(name string) bool {
	return !slices.Contains([]string{"", "-", "standard input", standardInput, "recording"}, name) && !strings.HasPrefix(name, "/dev/fd/")
}

// BesideScenario converts a place that is relative to the scenario's file into one that is relative to the current folder.
func BesideScenario(s *format.Scenario, place reports.Place) reports.Place {
	if !filepath.IsAbs(place.File) {
		place.File = filepath.Join(filepath.Dir(s.File), place.File)
	}
	return place
}

// setPlace records where objects are written, if that is known.
func (r *reader) setPlace(place reports.Place, objects ...kubectl.Manifest) {
	if !IsFile(place.File) || place.Line == 0 {
		return
	}
	if r.scenario.Places == nil {
		r.scenario.Places = reports.Places{}
	}
	for _, m := range objects {
		r.scenario.Places[RefOf(m.Object())] = place
	}
}

// placeBuiltUnits gives the objects of a given kustomization their places, for the units among them.
func placeBuiltUnits(objects []gitops.Object, origins *kustomize.Origins) {
	for i, o := range objects {
		objects[i].Place = origins.Of(reports.Ref{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()})
	}
}

// placePlain records the places of the objects of a file, or of the kustomization in a folder.
func (r *reader) placePlain(path string, isBuilt bool, objects []kubectl.Manifest) {
	placeOf := kubectl.Manifest.Place
	if isBuilt {
		origins := kustomize.OriginsIn(r.scenario.Read, path)
		placeOf = func(m kubectl.Manifest) reports.Place { return origins.Of(RefOf(m.Object())) }
		if r.Edits == nil {
			r.Edits = map[reports.Ref][]reports.Place{}
			r.Given.builtFrom = map[reports.Ref]string{}
		}
		for _, m := range objects {
			r.Edits[RefOf(m.Object())] = origins.EditsOf(RefOf(m.Object()))
			r.Given.builtFrom[RefOf(m.Object())] = placeOf(m).File
		}
	}
	for _, m := range objects {
		r.setPlace(placeOf(m), m)
	}
}

// templateOf returns the path in the chart from the value of helm's comment on a document's source.
func templateOf(source []byte) string {
	_, template, _ := bytes.Cut(source, []byte("/"))
	return string(template)
}

// placeInChart records the place of an object of a chart's document.
func (r *reader) placeInChart(path string, d chartDocument, m kubectl.Manifest) {
	if d.template == "" {
		r.setPlace(d.place, m)
		return
	}
	if r.Chart.files == nil {
		r.Chart.files = chartfiles.Open(r.scenario.Read, path)
	}
	name := cmp.Or(m.Object().GetGenerateName(), m.Object().GetName())
	r.setPlace(r.Chart.files.Place(d.template, m.Resource().Kind, name), m)
}

// addPlaces gives the scenario the places of a helm step's objects.
func (c *Charts) addPlaces(ofStep reports.Places) {
	if !IsFile(c.Scenario.File) {
		return
	}
	earlier := c.Scenario.Places
	c.Scenario.Places = reports.Places{}
	for ref, place := range ofStep { //sim:unordered fills a map
		c.Scenario.Places[ref] = BesideScenario(c.Scenario, place)
	}
	c.Scenario.AddPlaces(earlier)
}
