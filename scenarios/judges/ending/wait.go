package ending

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/sim"
)

// Wait asks Pending for a caller that advances the clock itself until a condition is true. It remembers the answer, so it is cheap to poll.
type Wait struct {
	rule *Rule
	goal Goal
	// The wait goes on at least up to until. It was found to be over at the store's revision overAt, unless that is 0.
	until  sim.Time
	overAt int64
}

// Wait begins a wait. A reach other than 0 is for callers that want the near future only: it is how long the cluster may go without
// progress, and how soon something has to be due.
func (r *Rule) Wait(reach time.Duration) *Wait {
	return &Wait{rule: r, goal: Goal{Unmet: true, Since: r.simulation.Now(), Patience: reach}}
}

// GoesOn reports whether something still makes progress or is due.
func (w *Wait) GoesOn() bool {
	now, revision := w.rule.simulation.Now(), w.rule.cluster.Store().Revision()
	if now < max(w.until, w.goal.Since.Add(cmp.Or(w.goal.Patience, w.rule.state.Patience()))) {
		return true
	}
	if revision == w.overAt {
		return false
	}
	a := &judges.Agenda{Now: now, Limit: w.goal.Since.Add(OverallLimit)}
	if reach := w.goal.Patience; reach > 0 {
		a.Limit = now.Add(reach)
	}
	if w.rule.Pending(a, w.goal); a.Until == 0 {
		w.overAt = revision
	}
	w.until = min(a.Until, now.Add(desired.Patience)) // What is due can be cancelled.
	return now < w.until
}

// Expired reports whether the wait has lasted for OverallLimit.
func (w *Wait) Expired() bool { return w.rule.simulation.Now() >= w.goal.Since.Add(OverallLimit) }

// HasDeadline reports whether a pod is due to be evicted or to end, however late.
func (w *Wait) HasDeadline(pod *corev1.Pod) bool {
	a := &judges.Agenda{Now: w.rule.simulation.Now(), Limit: Forever}
	if pod.Status.StartTime != nil {
		w.rule.podAhead(pod, a)
	}
	return a.Until > 0
}
