package manifests

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/needs"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
	references "github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// This file has the deletions of a change that no run shows as harm, because volumes have no data and the tools take no turns here.

const (
	codeClaimDeleted reports.Code = "claim-deleted"
	codeClaimsLeft   reports.Code = "claims-left-behind"
	codeHandover     reports.Code = "deleted-in-handover"
)

// lossesBy returns the defects of a change to the next version.
func (in *inputs) lossesBy(next *inputs) []reports.Note {
	return slices.Concat(in.deletedClaims(next), in.leftClaims(next), in.handovers(next))
}

// leftClaims returns a defect for each StatefulSet with claims that is removed while a new one with such claims appears beside it.
func (in *inputs) leftClaims(next *inputs) (notes []reports.Note) {
	const text = "the change replaces %s with %s; that starts on new, empty volumes, because its claims are other ones"
	before, successors := refSet(in.all()), objectsIn(next.lasting())
	for _, o := range next.allRemoved() {
		old, _ := o.(*appsv1.StatefulSet)
		i := slices.IndexFunc(successors, func(other api.Object) bool {
			set, _ := other.(*appsv1.StatefulSet)
			return old != nil && set != nil && !before[refOf(set)] && sharesClaimTemplate(old, set)
		})
		if i >= 0 {
			successor := refOf(successors[i])
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: codeClaimsLeft, Subject: refOf(o).String(), Objects: []reports.Ref{successor},
				Message: fmt.Sprintf(text, references.Title(refOf(o)), references.Title(successor)),
			})
		}
	}
	return notes
}

func sharesClaimTemplate(a, b *appsv1.StatefulSet) bool {
	return slices.ContainsFunc(a.Spec.VolumeClaimTemplates, func(c corev1.PersistentVolumeClaim) bool {
		return slices.ContainsFunc(b.Spec.VolumeClaimTemplates, func(other corev1.PersistentVolumeClaim) bool { return other.Name == c.Name })
	})
}

// needsOf returns the objects that an object names.
func needsOf(o api.Object) (all []reports.Ref) {
	list := needs.Of([]api.Object{o}, func(api.Object) bool { return false }).Needs(func(reports.Ref) bool { return false })
	for _, n := range list.All {
		all = append(all, refOf(n.Object))
	}
	return all
}

// deletedClaims returns a defect for each claim that is deleted although a workload that has mounted it remains.
func (in *inputs) deletedClaims(next *inputs) (notes []reports.Note) {
	const text = "the change deletes %s; %s remains, and loses the data that it had there"
	remaining := refSet(next.all())
	for _, o := range slices.Concat(in.uninstalledBy(next), next.allRemoved()) {
		if _, isClaim := o.(*corev1.PersistentVolumeClaim); !isClaim {
			continue
		}
		claim, users := refOf(o), objectsIn(in.lasting())
		if i := slices.IndexFunc(users, func(u api.Object) bool { return remaining[refOf(u)] && slices.Contains(needsOf(u), claim) }); i >= 0 {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: codeClaimDeleted, Subject: claim.String(), Objects: []reports.Ref{claim, refOf(users[i])},
				Message: fmt.Sprintf(text, references.Title(claim), references.Title(refOf(users[i]))),
			})
		}
	}
	return notes
}

// handovers returns a defect for each unit whose deletion may delete pods or data that another unit is to take over.
func (in *inputs) handovers(next *inputs) (notes []reports.Note) {
	const text = "the change deletes %s, which may delete %s before its new owner has it; first turn its pruning off, or remove its finalizer"
	remaining := refSet(next.all())
	for _, m := range in.applied() {
		o, r := m.Object(), m.Resource()
		_, keepsPods := api.ReplicasOf(o)
		isValuable := keepsPods || r == api.PersistentVolumeClaims || r == api.Namespaces
		if m.unit == nil || !isValuable || !remaining[refOf(o)] || !m.unit.IsGone(next.units()) || !m.unit.Deletes(o, next.units()) {
			continue
		}
		unit := unitRef(m.unit)
		if !slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Subject == unit.String() }) {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: codeHandover, Subject: unit.String(), Objects: []reports.Ref{refOf(o)},
				Message: fmt.Sprintf(text, m.unit, references.Title(refOf(o))),
			})
		}
	}
	return notes
}

// uninstalledBy returns the objects that the next version has too, but that Flux first deletes with a release that is renamed.
func (in *inputs) uninstalledBy(next *inputs) (all []api.Object) {
	remaining := refSet(next.all())
	for _, m := range slices.Backward(in.applied()) {
		isRenamed := m.unit != nil && m.unit.GetKind() == gitops.HelmRelease && !m.unit.IsGone(next.units())
		if isRenamed && remaining[refOf(m.Object())] && m.unit.Deletes(m.Object(), next.units()) {
			all = append(all, m.Object())
		}
	}
	return all
}
