package drill

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/destruction"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
)

// judgeCuts reports the workloads that NetworkPolicies newly keep from a Service which they name.
func (d *drill) judgeCuts(between *destruction.Deletion) {
	c := d.options.change
	if !d.hasOldVersion() {
		return
	}
	for _, cut := range between.Cuts(c.Written()) {
		old := d.options.Baseline.inventory.find(cut.Client)
		if old == nil || hasPoliciesOfPlugins(c.remaining(cut.Service)) {
			continue
		}
		found := weakness{workload: old, outcome: &Outcome{}, harm: HarmDown}
		objects := slices.Concat(cut.Policies, []reports.Ref{cut.Client, cut.Service})
		d.excuse(&found, true)
		d.addWeakness(found, reports.Finding{
			Source: reports.SourceObject, Code: CodeServiceCutOff, Subject: old.Name, Object: nameOf(cut.Policies[0]), Objects: objects,
			Place: c.placeOf(objects...), Reason: "DeniedByPolicy", Message: "after the change it keeps " + cut.Text,
		})
		d.suggest(found)
	}
}

// judgeRoutes reports the routes of add-ons that the change has broken.
func (d *drill) judgeRoutes(between *destruction.Deletion) {
	for _, r := range between.BrokenRoutes() {
		place := d.scenario.Places[r.Route]
		if c := d.options.change; c != nil {
			place = c.placeOf(r.Route, r.Service)
		}
		d.addWeakness(d.excusedBy(nil), reports.Finding{
			Source: reports.SourceObject, Code: CodeHarmedByChange, Subject: nameOf(r.Route), Object: nameOf(r.Route),
			Objects: []reports.Ref{r.Route, r.Service}, Place: place, Message: "after the change it " + r.Text,
		})
	}
}

// judgeIngresses reports those that have lost all their backends.
func (d *drill) judgeIngresses(between *destruction.Deletion, store *cluster.Store) {
	for _, e := range between.EmptiedIngresses() {
		old := d.options.Baseline.inventory.find(health.OwnerOf(store, e.Pod).Ref)
		if old == nil {
			continue
		}
		found := weakness{workload: old, outcome: &Outcome{}, harm: HarmDown}
		d.excuse(&found, true)
		d.addWeakness(found, reports.Finding{
			Source: reports.SourceObject, Code: CodeServiceCutOff, Subject: nameOf(e.Ingress), Object: nameOf(e.Ingress),
			Objects: []reports.Ref{e.Ingress, e.Service, old.ref}, Place: d.options.change.placeOf(e.Ingress),
			Message: "the change removes all its backends, so it no longer leads to " + nameOf(e.Service),
		})
		d.suggest(found)
	}
}
