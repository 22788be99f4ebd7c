package manifests

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
	references "github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// This file has the objects that a change deletes although the next version has them too.

const codeHandover reports.Code = "deleted-in-handover"

// handovers returns a defect for each unit whose deletion may delete pods or data that another unit is to take over.
func (in *inputs) handovers(next *inputs) (notes []reports.Note) {
	const text = "the change deletes %s, which may delete %s before its new owner has it; " +
		"first make it keep its objects when it is deleted"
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
