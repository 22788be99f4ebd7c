package change

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Displaced is a workload that is deleted because a change adds a second unit with the same name as the workload's unit.
type Displaced struct {
	Workload, Unit reports.Ref
	// Why names the files of both units.
	Why string
}

// Displaced returns the workloads that the change deletes by giving two units the same name.
func (c *Change) Displaced() (all []Displaced) {
	if c.versions == nil {
		return nil
	}
	old := c.versions.earlier
	for _, n := range newNotes(old.scenario, c.versions.present.scenario) {
		if n.Code != gitops.CodeGivenTwice {
			continue
		}
		for _, m := range old.in.Applied() {
			isOfUnit := m.Unit != nil && m.Unit.Reference().String() == n.Subject
			if ref := manifests.RefOf(m.Object()); isOfUnit && api.PodSpecOf(m.Object()) != nil && slices.Contains(c.Removed, ref) {
				all = append(all, Displaced{Workload: ref, Unit: manifests.UnitRef(m.Unit), Why: n.Message})
			}
		}
	}
	return all
}
