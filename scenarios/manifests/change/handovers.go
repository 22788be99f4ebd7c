package change

import (
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file finds objects that are deleted although both versions have them: they move to another unit, or are installed again.

// CodeHandover is the code of the note that an object may be deleted while it moves to another unit.
const CodeHandover reports.Code = "deleted-in-handover"

// handover is an object that a unit may delete before another one has taken it over.
type handover struct {
	object reports.Ref
	from   *gitops.Unit
}

// handoversOf returns a defect for each unit that may delete pods or data which another unit is to take over.
func handoversOf(in *manifests.Version, next *manifests.Version) (notes []reports.Note) {
	for _, h := range handoversTo(in, next) {
		if !slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Subject == manifests.UnitRef(h.from).String() }) {
			notes = append(notes, handoverNote(h.from, h.object, next))
		}
	}
	return notes
}

// endangeredBy returns the deleted unit for each object that may go with it, although the next version has that object.
func endangeredBy(in *manifests.Version, next *manifests.Version) map[reports.Ref]reports.Ref {
	units := map[reports.Ref]reports.Ref{}
	for _, h := range handoversTo(in, next) {
		if h.from.IsGone(next.Units()) {
			units[h.object] = manifests.UnitRef(h.from)
		}
	}
	return units
}

func handoversTo(in *manifests.Version, next *manifests.Version) (all []handover) {
	remaining, owners := manifests.RefSet(next.All()), map[reports.Ref][]*gitops.Unit{}
	for _, m := range next.Applied() {
		owners[manifests.RefOf(m.Object())] = append(owners[manifests.RefOf(m.Object())], m.Unit)
	}
	for _, m := range in.Applied() {
		o, r := m.Object(), m.Resource()
		isValuable := manifests.HasReplicas(o) || r == api.PersistentVolumeClaims || r == api.Namespaces
		if !isValuable || !remaining[manifests.RefOf(o)] {
			continue
		}
		u := m.Unit.EarlyDeleter(o, owners[manifests.RefOf(o)], next.Units())
		if u != nil {
			all = append(all, handover{manifests.RefOf(o), u})
		}
	}
	return all
}

func handoverNote(from *gitops.Unit, ref reports.Ref, next *manifests.Version) reports.Note {
	text := "%s may delete %s before its new owner has it; first turn off pruning for what moves"
	if from.IsGone(next.Units()) {
		text = "the change deletes %s, which may delete %s before its new owner has it; first make it keep its objects when it is deleted"
	}
	return reports.Note{
		Kind: reports.Remark, Code: CodeHandover, Subject: manifests.UnitRef(from).String(), Objects: []reports.Ref{ref},
		Message: fmt.Sprintf(text, from, references.Title(ref)),
	}
}

// ofReinstalledReleases returns the objects of the releases that Flux uninstalls before it deploys their next version.
func ofReinstalledReleases(in *manifests.Version, next *manifests.Version) (all []api.Object) {
	for _, m := range slices.Backward(in.Applied()) {
		if u := m.Unit; u != nil && u.IsReinstalledAs(u.Among(next.Units())) && u.Deletes(m.Object(), next.Units()) {
			all = append(all, m.Object())
		}
	}
	return all
}

// addChartName makes a HelmRelease differ when its chart is renamed, even if all its objects stay the same.
func (d *documents) addChartName(u *gitops.Unit) {
	if i, known := d.index[manifests.UnitRef(u)]; known && u.ChartName() != "" {
		d.all[i].Content = maps.Clone(d.all[i].Content)
		d.all[i].Content["chartName"] = u.ChartName()
	}
}

// uninstalledBy returns the objects that are deleted and created again: with their release, or by force.
func uninstalledBy(in *manifests.Version, next *manifests.Version) []api.Object {
	remaining, wanted := manifests.RefSet(next.All()), next.AppliedByRef()
	all := slices.DeleteFunc(ofReinstalledReleases(in, next), func(o api.Object) bool { return !remaining[manifests.RefOf(o)] })
	for _, live := range in.Applied() {
		o := live.Object()
		m := wanted[manifests.RefOf(o)]
		if m.Unit == nil {
			continue
		}
		isForced := m.Unit.UpdateOf(o, m.Object()) == gitops.RecreateIfRefused && changesFixedStorage(o, m.Object())
		if isForced || next.Sync.Replacements[manifests.RefOf(o)] == gitops.Recreate {
			all = append(all, o)
		}
	}
	return all
}

// changesFixedStorage reports whether an update changes an immutable field of a claim or a StatefulSet. For kinds without data, only the
// run shows whether an update is refused.
func changesFixedStorage(live, wanted api.Object) bool {
	same := equality.Semantic.DeepEqual
	switch live := live.(type) {
	case *corev1.PersistentVolumeClaim:
		a, b := live.Spec, wanted.(*corev1.PersistentVolumeClaim).Spec
		shrinks := b.Resources.Requests.Storage().Cmp(*a.Resources.Requests.Storage()) < 0
		hasOtherClass := a.StorageClassName != nil && !same(a.StorageClassName, b.StorageClassName)
		hasOtherVolume := a.VolumeName != "" && a.VolumeName != b.VolumeName
		hasOtherSource := !same(a.Selector, b.Selector) || !same(a.DataSource, b.DataSource) || !same(a.DataSourceRef, b.DataSourceRef)
		return shrinks || hasOtherClass || hasOtherVolume || hasOtherSource || !same(a.AccessModes, b.AccessModes)
	case *appsv1.StatefulSet:
		a, b := live.Spec, wanted.(*appsv1.StatefulSet).Spec
		return a.ServiceName != b.ServiceName || !same(a.Selector, b.Selector) || !same(a.VolumeClaimTemplates, b.VolumeClaimTemplates)
	}
	return false
}

// addHandedOver adds rows for the objects that go to another unit without a change.
func (r *comparer) addHandedOver() {
	before, after := r.old.owners(), r.present.owners()
	for _, d := range r.present.all[:r.present.installed] {
		stays := slices.ContainsFunc(before[d.Ref], func(unit reports.Ref) bool { return slices.Contains(after[d.Ref], unit) })
		if len(before[d.Ref]) > 0 && len(after[d.Ref]) > 0 && !stays && len(diff.Rows(r.Diff, d.Ref)) == 0 {
			r.Objects = append(r.Objects, &diff.Object{Ref: d.Ref, Action: diff.Moved, Place: d.Place})
		}
	}
}

// owners returns the units that apply each object.
func (d *documents) owners() map[reports.Ref][]reports.Ref {
	units := map[reports.Ref][]reports.Ref{}
	for _, g := range d.groups {
		if g.Unit == nil {
			continue
		}
		for _, ref := range g.Objects {
			units[ref] = append(units[ref], manifests.UnitRef(g.Unit))
		}
	}
	return units
}
