package drill

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
)

// rootCause returns the cause as findings have it.
func (c *Cause) rootCause() *reports.RootCause {
	cause := &reports.RootCause{Kind: reports.CauseKind(c.Kind), Subject: c.ID, Text: c.Text, Basis: reports.OnlySeen}
	if len(c.Fixes) > 0 {
		first := &c.Fixes[0]
		effect := fmt.Sprintf("the result of the %s for %s is %s instead of %s", first.Trial, first.Workload, first.After, first.Before)
		cause.Evidence = &reports.Evidence{Fixes: []reports.TriedFix{{Text: first.Text, Effect: effect, Caveat: first.Caveat}}}
	}
	switch {
	case len(c.Fixes) > 0 && len(c.Fixes[0].Remains) == 0:
		cause.Basis = reports.ByExperiment
	case c.weaknesses[0].wasRefused():
		cause.Basis = reports.ByRefusal
	}
	return cause
}

// wasRefused reports whether a weakness goes back to what a component has recorded when it refused or ended a pod.
func (w *weakness) wasRefused() bool {
	if w.code != CodeNotRecovered {
		return w.blocker != nil || w.kind == CauseNoRoom
	}
	switch w.outcome.recorded {
	case reports.CauseScheduling, reports.CauseQuota, reports.CauseWebhook, reports.CauseMissing, reports.CauseImage:
		return true
	}
	return false
}
