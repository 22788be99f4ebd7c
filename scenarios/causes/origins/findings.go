package origins

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
)

// findingQuestions asks what the objects of a finding have in common.
type findingQuestions struct {
	*inquiry
	inputs  *inputQuestions
	objects *objectQuestions
	teller  *teller
}

// common returns the result that the workloads of some objects share.
func (q *findingQuestions) common(all []reports.Ref) (common *Result) {
	var workloads []decision.Object
	for _, ref := range all {
		workload := q.NameOf(ref)
		if o := q.LastKnown(workload, q.Now); o != nil {
			workload = decision.Of(q.Top(o, q.Now))
		}
		if slices.Contains(workloads, workload) || len(workloads) == mostObjects {
			continue
		}
		workloads = append(workloads, workload)
		found := q.objectResult(ref)
		if common = cmp.Or(common, found); found == nil || found.Cause.Key() == common.Cause.Key() {
			continue
		}
		common.Cause.Origin, found.Cause.Origin = nil, nil
		common.Leads = appendLeads(common.Leads, found.Leads...)
		if common.Cause.Step, common.Cause.Fault = "", false; found.Cause.Key() != common.Cause.Key() {
			return &Result{Cause: reports.RootCause{Kind: reports.CauseUntraced, Witness: common.Cause.Witness}}
		}
	}
	return common
}

// objectResult says why an object is not in its desired state now, or has not been at some time.
func (q *findingQuestions) objectResult(ref reports.Ref) *Result {
	name := q.NameOf(ref)
	found := q.objects.unready(name, q.Now)
	if o := q.LastKnown(name, q.Now); o != nil && (found == nil || !found.Lasts || q.Get(name, q.Now) == nil) {
		if death, deaths := q.lastDeath(o); found == nil || deaths > 1 || q.Get(name, q.Now) == nil {
			found = cmp.Or(death, found)
		}
	}
	if found != nil && found.Root.Kind == "" && q.findingOf[ref] != nil && (!found.Known() || found.Source.Creation) {
		found = found.Clone()
		found.Root = q.stateOf(name, reasonNotReady, q.Now)
	}
	return q.teller.result(found)
}

// lastDeath says why a container of a pod or of a workload has last ended, or the workload has failed. It also returns how often that has
// recently happened. For an object that is gone, all times count.
func (q *findingQuestions) lastDeath(o api.Object) (found *trails.Trail, deaths int) {
	const recent = 10 * time.Minute // Twice the longest back-off.
	from := q.Now.Add(-recent)
	if !q.Exists(o, q.Now) {
		from = 0
	}
	parts, pods := q.Family(o, q.Now)
	for _, pod := range pods {
		parts = append(parts, pod)
	}
	var last *decision.Recorded
	for _, part := range parts {
		for _, d := range q.Decisions.About(decision.Of(part)) {
			isFailure := d.Class == decision.State || d.About.Resource == api.Jobs && d.Reason != "Expired"
			if !acts(d) || !isFailure || d.At < from {
				continue
			}
			if deaths++; last == nil || d.At > last.At {
				last = d
			}
		}
	}
	return q.inputs.explain(last, nil), deaths
}
