package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// stepQuestions asks why a step has failed.
type stepQuestions struct {
	*inquiry
	inputs  *inputQuestions
	objects *objectQuestions
	stalls  *stallQuestions
}

// failure follows a refused write of a step, the objects that it has waited for, or an outage of the API.
func (q *stepQuestions) failure(reason reports.Reason, objects []reports.Ref, began sim.Time) *trails.Trail {
	var names []decision.Object
	for _, ref := range objects {
		names = append(names, q.NameOf(ref))
	}
	return trails.First(
		func() *trails.Trail { return q.refusedWrite(names, began) },
		func() *trails.Trail {
			if !slices.Contains(waitReasons, reason) {
				return nil
			}
			return q.awaited(names)
		},
		func() *trails.Trail {
			if reason != "NotFound" && reason != "Deleted" || len(names) == 0 || q.LastKnown(names[0], q.Now) == nil {
				return nil
			}
			return q.objects.unready(names[0], q.Now)
		},
		func() *trails.Trail {
			if !slices.Contains(waitReasons, reason) && !slices.Contains(outageReasons, reason) {
				return nil
			}
			return q.stalls.stalled(apiServer, min(began, q.Now.Add(-patience)), q.Now)
		},
	)
}

// waitReasons are those of steps that have waited for objects, and outageReasons those of steps that the API has failed.
var (
	waitReasons   = []reports.Reason{reports.ReasonTimedOut, "ProgressDeadlineExceeded", "Failed", "PodsRemain"}
	outageReasons = []reports.Reason{"NoAnswer", "Timeout", "ServerTimeout", "InternalError", "ServiceUnavailable", reports.ReasonUnknown}
)

// refusedWrite follows the last refusal of a write to one of the objects since a time. A budget stands for the pods that it protects.
func (q *stepQuestions) refusedWrite(names []decision.Object, since sim.Time) *trails.Trail {
	about := slices.Clone(names)
	if slices.ContainsFunc(names, func(o decision.Object) bool { return o.Resource == api.PodDisruptionBudgets }) {
		about = append(about, q.EverOf(api.Pods, "")...)
	}
	var last *decision.Recorded
	for _, name := range about {
		d := q.Decided(name, decision.Write, since, q.Now, func(d *decision.Recorded) bool { return d.Reason != "FailedCreate" })
		if d == nil || last != nil && d.At <= last.At {
			continue
		}
		if o := q.Get(name, q.Now); d.Class != decision.Budget || o != nil && o.GetDeletionTimestamp() == nil || len(about) > len(names) {
			last = d
		}
	}
	return q.inputs.explain(last, nil)
}

// awaited says why the objects that a step waits for are not in their desired state.
func (q *stepQuestions) awaited(names []decision.Object) *trails.Trail {
	var objects []api.Object
	for _, name := range names {
		if o := q.Get(name, q.Now); o != nil {
			objects = append(objects, o)
		}
	}
	return q.objects.worstOf(objects, q.Now)
}
