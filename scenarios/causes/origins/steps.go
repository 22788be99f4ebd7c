package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// StepFailure says why a step that began at a time has failed or not ended.
// It follows a refused write, the objects that the step has waited for, or an outage of the API.
func (t *Tracer) StepFailure(reason reports.Reason, objects []reports.Ref, began sim.Time) *Result {
	var names []decision.Object
	for _, ref := range objects {
		names = append(names, t.NameOf(ref))
	}
	return t.result(firstOf(
		func() *chain { return t.whyWriteRefused(names, began) },
		func() *chain {
			if !slices.Contains(waitReasons, reason) {
				return nil
			}
			return t.whyAwaitedUnready(names)
		},
		func() *chain {
			if reason != "NotFound" && reason != "Deleted" || len(names) == 0 || t.LastKnown(names[0], t.Now) == nil {
				return nil
			}
			return t.whyUnready(names[0], t.Now)
		},
		func() *chain {
			if !slices.Contains(waitReasons, reason) && !slices.Contains(outageReasons, reason) {
				return nil
			}
			return t.whyStalled(apiServer, min(began, t.Now.Add(-stallThreshold)), t.Now)
		},
	))
}

// waitReasons are those of steps that have waited for objects, and outageReasons those of steps that the API has failed.
var (
	waitReasons   = []reports.Reason{reports.ReasonTimedOut, "ProgressDeadlineExceeded", "Failed", "PodsRemain"}
	outageReasons = []reports.Reason{"NoAnswer", "Timeout", "ServerTimeout", "InternalError", "ServiceUnavailable", reports.ReasonUnknown}
)

// whyWriteRefused follows the last refusal of a write to one of the objects since a time. A budget stands for the pods that it protects.
func (t *Tracer) whyWriteRefused(names []decision.Object, since sim.Time) *chain {
	about := slices.Clone(names)
	if slices.ContainsFunc(names, func(o decision.Object) bool { return o.Resource == api.PodDisruptionBudgets }) {
		about = append(about, t.EverOf(api.Pods, "")...)
	}
	var last *decision.Recorded
	for _, name := range about {
		d := t.Decided(name, decision.Write, since, t.Now, func(d *decision.Recorded) bool { return d.Reason != "FailedCreate" })
		if d == nil || last != nil && d.At <= last.At {
			continue
		}
		if o := t.Get(name, t.Now); d.Class != decision.Budget || o != nil && o.GetDeletionTimestamp() == nil || len(about) > len(names) {
			last = d
		}
	}
	return t.explain(last, nil)
}

// whyAwaitedUnready says why the objects that a step waits for are not in their desired state.
func (t *Tracer) whyAwaitedUnready(names []decision.Object) *chain {
	var objects []api.Object
	for _, name := range names {
		if o := t.Get(name, t.Now); o != nil {
			objects = append(objects, o)
		}
	}
	return t.whyAnyUnready(objects, t.Now)
}
