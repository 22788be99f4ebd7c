package drill

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// setPlaces gives the drill's own findings and notes their places. Those that come from a run have them already.
func (r *Result) setPlaces() {
	l := &refs.Locator{Objects: r.places}
	if r.Change != nil {
		l.Changed = slices.Concat(r.Change.Changed, r.Change.Removed)
	}
	for _, f := range r.Findings {
		if f.Place.File == "" {
			l.Blame(&f.Finding, blamedFor(r.causeOf(f))...)
		}
	}
	for i := range r.Notes {
		if n := &r.Notes[i]; n.Place.File == "" {
			l.PlaceNote(n)
		}
	}
}

// blamedFor returns the object that holds the workloads of a cause back, if there is one. c may be nil.
func blamedFor(c *Cause) []reports.Ref {
	switch {
	case c == nil:
	case c.Kind == CauseBudget:
		return []reports.Ref{refs.To(api.PodDisruptionBudgets, c.subject)}
	case c.Kind == CauseQuota:
		return []reports.Ref{refs.To(api.ResourceQuotas, c.subject)}
	case c.Kind == CauseRollOutBlocked && len(c.weaknesses) > 0:
		w := &c.weaknesses[0]
		if quota := w.outcome.obstacle.Quota; quota != "" {
			return []reports.Ref{w.workload.ref, refs.To(api.ResourceQuotas, api.Key(w.workload.ref.Namespace, quota))}
		}
	}
	return nil
}
