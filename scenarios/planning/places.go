package planning

import (
	"maps"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// LocatorOf returns the places of a scenario. Of several manifests for one object, the last counts whose step has begun.
func LocatorOf(p *Plan, hasBegun func(id string) bool) *refs.Locator {
	s := p.Scenario
	if !manifests.IsFile(s.File) {
		return &refs.Locator{Objects: s.Places, Changed: s.Changed, Fields: s.ChangedFields}
	}
	l := &refs.Locator{Objects: reports.Places{}, Parts: placesOfParts(p), Changed: s.Changed, Fields: s.ChangedFields}
	l.Setting = func(field string) reports.Place { return variation.PlaceOfSetting(s, field) }
	maps.Copy(l.Objects, s.Places)
	files := manifestFiles{scenario: s, origins: map[string]*kustomize.Origins{}}
	for _, m := range p.AddOns.Manifests {
		step, ref := p.AddOns.Steps[m.Object()], refs.Of(m.Object())
		_, has := l.Objects[ref]
		if place := files.placeOf(m, step); place.Line > 0 && (!has || hasBegun(step.ID)) {
			l.Objects[ref] = place
		}
	}
	return l
}

func placesOfParts(p *Plan) map[refs.Part]reports.Place {
	s, places := p.Scenario, map[refs.Part]reports.Place{}
	add := func(source reports.Source, id, file string, line int) {
		if line > 0 {
			places[refs.Part{Source: source, ID: id}] = reports.Place{File: file, Line: line}
		}
	}
	for _, step := range p.Steps {
		add(reports.SourceStep, step.ID, s.FileOf(step.Step), step.Line)
	}
	for _, e := range s.Spec.Expect {
		add(reports.SourceExpectation, e.ID, s.File, e.Line)
	}
	for _, m := range s.Spec.Measure {
		add(reports.SourceMeasure, m.ID, s.File, m.Line)
	}
	return places
}

// manifestFiles finds the objects of a scenario's steps in its files.
type manifestFiles struct {
	scenario *format.Scenario
	// origins has the kustomizations that have been read, by folder.
	origins map[string]*kustomize.Origins
}

// placeOf returns a place without a line if a program has written the step.
func (f manifestFiles) placeOf(m kubectl.Manifest, step *steps.Planned) reports.Place {
	place := m.Place()
	switch {
	case place.File == "-" && step.ManifestLine == 0:
		return reports.Place{}
	case place.File == "-":
		return reports.Place{File: f.scenario.FileOf(step.Step), Line: step.ManifestLine + place.Line}
	case place.Line == 0:
		place = f.originsIn(place.File).Of(refs.Of(m.Object()))
	}
	return manifests.BesideScenario(f.scenario, place)
}

func (f manifestFiles) originsIn(folder string) *kustomize.Origins {
	if f.origins[folder] == nil {
		f.origins[folder] = kustomize.OriginsIn(func(path string) ([]byte, error) { return folders.ReadFor(f.scenario, path) }, folder)
	}
	return f.origins[folder]
}
