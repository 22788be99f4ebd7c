package origins

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Objects says why the objects of one finding are not in their desired state. If they have different causes, the kind is untraced.
func (t *Tracer) Objects(all []reports.Ref) (common *Result) {
	var workloads []decision.Object
	for _, ref := range all {
		workload := t.object(ref)
		if o := t.lastKnown(workload, t.Now); o != nil {
			workload = decision.Of(t.top(o, t.Now))
		}
		if slices.Contains(workloads, workload) || len(workloads) == mostObjects {
			continue
		}
		workloads = append(workloads, workload)
		found := t.objectResult(ref)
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
func (t *Tracer) objectResult(ref reports.Ref) *Result {
	name := t.object(ref)
	found := t.unready(name, t.Now)
	if o := t.lastKnown(name, t.Now); o != nil && (found == nil || !found.lasts || t.get(name, t.Now) == nil) {
		if death, deaths := t.lastDeath(o); found == nil || deaths > 1 || t.get(name, t.Now) == nil {
			found = cmp.Or(death, found)
		}
	}
	if found != nil && found.root.Kind == "" && t.findings[ref] != nil && (!found.known() || found.source.creation) {
		found = found.clone()
		found.root = t.stateOf(name, reasonNotReady, t.Now)
	}
	return t.result(found)
}

// lastDeath says why a container of a pod or of a workload has last ended, or the workload has failed. It also returns how often that has
// recently happened. For an object that is gone, all times count.
func (t *Tracer) lastDeath(o api.Object) (found *trail, deaths int) {
	const recent = 10 * time.Minute // Twice the longest back-off.
	from := t.Now.Add(-recent)
	if !t.exists(o, t.Now) {
		from = 0
	}
	parts, pods := t.family(o, t.Now)
	for _, pod := range pods {
		parts = append(parts, pod)
	}
	var last *decision.Recorded
	for _, part := range parts {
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

// Outage says why a workload has lost replicas at a time.
func (t *Tracer) Outage(ref reports.Ref, at sim.Time) *Result {
	o := t.lastKnown(t.object(ref), at)
	if o == nil || !t.HasLog() {
		return nil
	}
	return t.result(cmp.Or(t.dropped(o, at), t.unready(decision.Of(o), at)))
}

// Revision says why a revision was written.
func (t *Tracer) Revision(revision int64) *Result {
	v := t.byRevision[revision]
	if v == nil || v.author == nil || v.author.Cause == 0 {
		return nil
	}
	e := t.log.Entry(v.author.Cause)
	return t.result(t.change(v).continued(link{at: v.at, text: e.Component + " wrote " + v.of.String()}))
}

// Ineffective says why an object does not do what it is there for: what it has held back, or why a Service has no endpoints.
func (t *Tracer) Ineffective(ref reports.Ref) *Result {
	name := t.object(ref)
	if name.Resource == nil || !t.HasLog() {
		return nil
	}
	if name.Resource == api.Services {
		return t.result(t.unready(name, t.Now))
	}
	d := t.Decisions.LatestBy(name)
	if d == nil {
		return nil
	}
	return t.result(t.unready(d.About, t.Now))
}
