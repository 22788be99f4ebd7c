package origins

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
)

// Objects says why the objects of one finding are not in their desired state. If they have different causes, the kind is untraced.
func (t *Tracer) Objects(all []reports.Ref) (common *Result) {
	var workloads []decision.Object
	for _, ref := range all {
		workload := t.NameOf(ref)
		if o := t.LastKnown(workload, t.Now); o != nil {
			workload = decision.Of(t.Top(o, t.Now))
		}
		if slices.Contains(workloads, workload) || len(workloads) == maxObjects {
			continue
		}
		workloads = append(workloads, workload)
		found := t.objectResult(ref)
		if common = cmp.Or(common, found); found == nil || found.Cause.Key() == common.Cause.Key() {
			continue
		}
		common.Cause.Origin, found.Cause.Origin = nil, nil
		common.Candidates = appendCandidates(common.Candidates, found.Candidates...)
		if common.Cause.Step, common.Cause.Fault = "", false; found.Cause.Key() != common.Cause.Key() {
			return &Result{Cause: reports.RootCause{Kind: reports.CauseUntraced, Witness: common.Cause.Witness}}
		}
	}
	return common
}

// objectResult says why an object is not in its desired state now, or has not been at some time.
func (t *Tracer) objectResult(ref reports.Ref) *Result {
	name := t.NameOf(ref)
	found := t.whyUnready(name, t.Now)
	if o := t.LastKnown(name, t.Now); o != nil && (found == nil || !found.Lasts || t.Get(name, t.Now) == nil) {
		if death, deaths := t.whyLastFailed(o); found == nil || deaths > 1 || t.Get(name, t.Now) == nil {
			found = cmp.Or(death, found)
		}
	}
	if found != nil && found.Root.Kind == "" && t.findingOf[ref] != nil && (!found.hasSource() || found.Source.Creation) {
		found = found.clone()
		found.Root = t.stateOf(name, reasonNotReady, t.Now)
	}
	return t.result(found)
}

// whyLastFailed says why a container of a pod or of a workload has last ended, or the workload has failed. It also returns how often
// that has recently happened. For an object that is gone, all times count.
func (t *Tracer) whyLastFailed(o api.Object) (found *chain, deaths int) {
	const recent = 10 * time.Minute // Twice the longest back-off.
	from := t.Now.Add(-recent)
	if !t.Exists(o, t.Now) {
		from = 0
	}
	var last *decision.Recorded
	for _, part := range t.Members(o, t.Now) {
		for _, d := range t.Decisions.About(decision.Of(part)) {
			isFailure := d.Class == decision.State || d.About.Resource == api.Jobs && d.Reason != "Expired"
			if !acts(d) || !isFailure || d.At < from {
				continue
			}
			if deaths++; last == nil || d.At > last.At {
				last = d
			}
		}
	}
	return t.explain(last, nil), deaths
}
