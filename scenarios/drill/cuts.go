package drill

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/destruction"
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
