package change

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file recognizes failures that are older than the change, although no run of the old version has shown them.
//
// If a change repairs a unit, all objects of that unit count as new. The change is not to blame for those whose files it leaves alone.

const reasonInherited = "its file is unchanged, and the old version cannot be built; it does not become ready here"

// addInherited records the objects that only the present version can build, from files that the change does not edit.
func (a *assumptions) addInherited(old *manifests.Version, present deployment, files EditedFiles) {
	had := manifests.RefSet(old.All())
	edits := editedAmong(files, filesOfUnits(present.in.Units()))
	for _, o := range manifests.ObjectsIn(present.in.All()) {
		file := present.scenario.Places[manifests.RefOf(o)].File
		if file == "" || had[manifests.RefOf(o)] {
			continue
		}
		if edit, differs := editAt(files, file); !differs && edit.Old != nil && !mayChooseNamespace(edits, o.GetNamespace()) {
			a.inherited = append(a.inherited, manifests.RefOf(o))
		}
	}
}

func filesOfUnits(units []*gitops.Unit) (all folders.Record) {
	for _, u := range units {
		all = append(all, u.File, u.Place.File)
		all = append(all, u.Files...)
	}
	return all
}

// mayChooseNamespace reports whether an edited file names a namespace for the first time.
func mayChooseNamespace(edits []diff.Edit, namespace string) bool {
	namesIt := func(text []byte) bool {
		return flaws.HasField(text, "namespace", namespace) || flaws.HasField(text, "targetNamespace", namespace)
	}
	isNew := func(e diff.Edit) bool { return e.Old != nil && namesIt(e.Present) && !namesIt(e.Old) }
	return namespace != "" && slices.ContainsFunc(edits, isNew)
}

// Inherits reports whether an object's file is unchanged, and the object counts as new only because the old version cannot be built. v
// may be nil.
func (v *Versions) Inherits(ref reports.Ref) bool {
	return v != nil && slices.Contains(v.assumed.inherited, ref)
}

// isInheritedNeed reports whether only inherited objects need a missing one, and the old version does not provide it.
func (v *Versions) isInheritedNeed(m reports.Missing, old *manifests.Version) bool {
	isOther := func(user reports.Ref) bool { return !v.Inherits(user) }
	return len(m.NeededBy) > 0 && !slices.ContainsFunc(m.NeededBy, isOther) && !old.Provided()[m.Object]
}

// ToleratingInherited calls Tolerating for the inherited objects that do not become ready. It ignores a finding that is also about
// another object of the manifests. See Inherits.
func (v *Versions) ToleratingInherited(findings []reports.Finding) *Versions {
	var unready []reports.Ref
	given := manifests.RefSet(v.present.in.All())
	for _, f := range findings {
		objects := slices.DeleteFunc(slices.Clone(f.Objects), func(ref reports.Ref) bool { return !given[ref] })
		isOfState := f.Source != reports.SourceStep || f.Reason == reports.ReasonTimedOut
		if isOfState && !f.Undecided && !slices.ContainsFunc(objects, func(ref reports.Ref) bool { return !v.Inherits(ref) }) {
			unready = append(unready, objects...)
		}
	}
	return v.Tolerating(slices.Compact(unready), reasonInherited)
}

const reasonRenamed = "it is only renamed, and the old one does not work here either"

// ToleratingRenamed calls Tolerating for the objects in findings that the change only renames, if they did not work under their old
// names either.
func (v *Versions) ToleratingRenamed(findings []reports.Finding) *Versions {
	old, present := v.earlier.documents(), v.present.documents()
	var renamed []reports.Ref
	for _, f := range findings {
		for _, ref := range f.Objects {
			wasIt := func(gone reports.Ref) bool { return isRenamed(old, present, gone, ref) }
			if !f.Undecided && slices.ContainsFunc(v.assumed.unready, wasIt) {
				renamed = manifests.AppendNew(renamed, ref)
			}
		}
	}
	return v.Tolerating(renamed, reasonRenamed)
}

// IsRenamed reports whether the change only gives an object another name.
func (c *Change) IsRenamed(gone, added reports.Ref) bool {
	return c.versions != nil && isRenamed(c.versions.earlier.documents(), c.versions.present.documents(), gone, added)
}

// isRenamed reports whether an object that is gone and a new one differ only in metadata, and in the names of other such objects.
func isRenamed(old, present *documents, gone, added reports.Ref) bool {
	if gone.Kind != added.Kind || !old.has(gone) || present.has(gone) || !present.has(added) || old.has(added) {
		return false
	}
	isOther := func(f diff.Field) bool {
		return !strings.HasPrefix(f.Path, "metadata.") && (!old.isOnlyOneWith(f.Old, present) || !present.isOnlyOneWith(f.New, old))
	}
	return !slices.ContainsFunc(diff.Fields(old.all[old.index[gone]], present.all[present.index[added]]), isOther)
}

// isOnlyOneWith reports whether a version has an object with a name, which the other version lacks.
func (d *documents) isOnlyOneWith(name string, other *documents) bool {
	return slices.ContainsFunc(d.all, func(one diff.Document) bool { return one.Ref.Name == name && !other.has(one.Ref) })
}

// excuseImages tolerates a workload that cannot pull an image which its old version names too. It applies only if the old workload is
// set aside, so that no run could show the problem to be old.
func (a *assumptions) excuseImages(old *manifests.Version, findings []reports.Finding) (added bool) {
	for _, f := range findings {
		if f.Cause == nil || f.Cause.Kind != reports.CauseImage {
			continue
		}
		for _, ref := range setAsideWith(old, f.Cause.Subject) {
			if slices.Contains(f.Objects, ref) && !slices.Contains(a.unready, ref) {
				a.unready = append(a.unready, ref)
				reason := "it cannot get the image " + f.Cause.Subject + ", which the old version names too"
				a.doubts = append(a.doubts, manifests.Doubt{Ref: ref, Reason: reason})
				added = true
			}
		}
	}
	return added
}

// setAsideWith returns the objects that are set aside and name an image. Their text is YAML or JSON, and may not be decodable.
func setAsideWith(in *manifests.Version, image string) (all []reports.Ref) {
	for _, f := range slices.Concat(in.Flaws.Found(), in.Refused) {
		if slices.Contains(in.AsideObjects, f.Ref) && flaws.HasField(f.LeftOut, "image", image) {
			all = append(all, f.Ref)
		}
	}
	return all
}
