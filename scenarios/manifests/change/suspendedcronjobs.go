package change

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// addSuspended adds the suspended CronJobs that a change adds or edits. People start them by hand, so they are tried too.
func (a *assumptions) addSuspended(old, present *manifests.Version) {
	suspended := slices.DeleteFunc(manifests.ObjectsIn(present.All()), func(o api.Object) bool { return !manifests.IsSuspended(o) })
	if len(suspended) == 0 {
		return
	}
	changed := changedObjects(old, present)
	for _, o := range suspended {
		if slices.Contains(changed, manifests.RefOf(o)) {
			a.Suspended = append(a.Suspended, manifests.RefOf(o))
		}
	}
}

// ToleratingSuspended calls Tolerating for the first suspended CronJob that a finding names and that is not tolerated yet. Its users
// may prepare something before they start it by hand. The result is nil if there is no such CronJob.
func (v *Versions) ToleratingSuspended(findings []reports.Finding) *Versions {
	for _, cronJob := range v.assumed.Suspended {
		names := func(f reports.Finding) bool {
			isNeeded := slices.ContainsFunc(f.Missing, func(m reports.Missing) bool { return slices.Contains(m.NeededBy, cronJob) })
			return isNeeded || slices.Contains(f.Objects, manifests.TrialOf(cronJob))
		}
		i := slices.IndexFunc(findings, names)
		if i < 0 {
			continue
		}
		reason := withCause("it is suspended, and does not complete if it is started by hand", findings[i])
		if next := v.Tolerating([]reports.Ref{cronJob}, reason); next != nil {
			return next
		}
	}
	return nil
}
