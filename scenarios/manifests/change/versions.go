package change

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// CodeOldVersionUnused is the code of the note that the old version, or a part of it, is not installed first, so that the present
// objects are tested as new ones.
const CodeOldVersionUnused reports.Code = "old-version-unused"

// Versions holds the present version of some manifests, the old one if there is one, and the assumptions made so far. Its methods
// build the scenarios of a drill. Those that take a scenario expect the one that VersionsOf was called with, and copy its cluster and
// settings. A Versions is immutable: methods that add assumptions return a copy.
type Versions struct {
	source
	present deployment
	// notes is the number of notes that the scenario had when it was built. Later ones are the caller's.
	notes int
	// old is nil unless there is an old version to install.
	old *source
	// From is the name of the old version, or empty.
	From    string
	assumed assumptions
	// earlier is nil unless the manifests are compared with an old version.
	earlier *earlier
	// isRecreated may be nil. See Recreating.
	isRecreated func(reports.Ref) bool
}

// source is what a version is read from.
type source struct {
	files   []string
	options manifests.Options
	run     manifests.Runner
	// target is nil outside of a project.
	target *Target
}

// deployment is a version with the scenario that deploys it.
type deployment struct {
	scenario *format.Scenario
	in       *manifests.Version
}

// VersionsOf returns the versions that a scenario was built from, or nil if it was not built from manifests.
func VersionsOf(s *format.Scenario) *Versions {
	v, _ := s.Versions.(*Versions)
	return v
}

// HasOld reports whether the manifests are a change of an old version that is to be installed first. v may be nil.
func (v *Versions) HasOld() bool { return v != nil && v.old != nil }

// IsChange reports whether the manifests are compared with an old version, even if that has none of them. v may be nil.
func (v *Versions) IsChange() bool { return v != nil && v.earlier != nil }

// Written returns the objects of the present version.
func (v *Versions) Written() []api.Object { return manifests.ObjectsIn(v.present.in.All()) }

// build reads a version and builds the scenario that deploys it, with notes about what is set aside.
func (from source) build() (deployment, error) {
	s, in, err := manifests.Build(from.files, from.options, from.run)
	if err != nil {
		return deployment{}, err
	}
	for _, name := range from.options.Variant.Drivers {
		s.Spec.Cluster.CSIDrivers = manifests.AppendNew(slices.Clip(s.Spec.Cluster.CSIDrivers), name)
	}
	s.Spec.Cluster.AllowedSysctls = from.options.Variant.Sysctls
	doubtLeftOut(in)
	s.AddNote(in.Holds.Notes...)
	s.AddNote(setAsideNotes(slices.Concat(in.Flaws.Found(), in.Refused))...)
	return deployment{s, in}, nil
}

// buildAccepting is like build, but drops the accepted kinds that this version does not have. The options may list kinds that only the
// other version uses.
func (from source) buildAccepting() (deployment, error) {
	d, err := from.build()
	if err == nil {
		d.keepAccepted(0)
	}
	return d, err
}

func (from source) versions() (*Versions, error) {
	d, err := from.build()
	if err != nil {
		return nil, err
	}
	v := &Versions{source: from, present: d, notes: len(d.scenario.Notes)}
	d.scenario.Versions = v
	return v, nil
}

// Old returns the scenario that installs only the old version.
func (v *Versions) Old(s *format.Scenario) (*format.Scenario, error) {
	old, err := v.assumed.addTo(*v.old).versions()
	if err != nil {
		return nil, err
	}
	old.present.keepAccepted(0)
	old.assumed = v.assumed
	result := v.withSettings(s, old.present.scenario)
	result.AddNote(v.assumed.note(v.From)...)
	result.Versions, old.notes = old, len(result.Notes)
	return result, nil
}

// keepAccepted removes from AcceptInactive the kinds that the version does not have. It keeps the given number of leading entries: the
// user wrote those, and a mistake in them must be reported.
func (d deployment) keepAccepted(first int) {
	all := d.scenario.Spec.AcceptInactive
	lacks := func(name string) bool {
		only := &format.Scenario{Spec: format.Spec{AcceptInactive: []string{name}}}
		isServed := func(o api.Object) bool { return manifests.AcceptsInactive(only, api.ResourceOf(o)) }
		if api.ForName(strings.ToLower(name)) != nil { // Controllers create objects of built-in kinds, such as pods.
			return false
		}
		isSkipped := func(s manifests.SkippedObject) bool {
			return manifests.AcceptsInactive(only, &api.Resource{Kind: s.Kind.Kind})
		}
		return !slices.ContainsFunc(manifests.ObjectsIn(d.in.All()), isServed) && !slices.ContainsFunc(d.in.Skipped, isSkipped)
	}
	d.scenario.Spec.AcceptInactive = append(all[:first:first], slices.DeleteFunc(slices.Clone(all[first:]), lacks)...)
}

// MayBeEmpty reports whether it is acceptable for the manifests to have no workload. v may be nil.
func (v *Versions) MayBeEmpty() bool { return v != nil && v.options.MayBeEmpty() }
