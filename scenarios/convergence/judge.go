package convergence

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Judge finds what is wrong with the objects at the end of a run. It merges the diagnosis of a Tracker, which is about
// objects that are not ready, with the findings of judges.Inactive, which are about objects without an effect.
// The run itself feeds Tracker, and asks it what is pending.
type Judge struct {
	judges.Passive
	judges.Run
	Tracker  *Tracker
	Inactive *judges.Inactive
	// Tolerated are the objects that may be unready.
	Tolerated []judges.Pattern
	// HasLifetime reports whether the scenario deletes an object after some time.
	HasLifetime func(api.Object) bool
	// MayBeUnfinished is that of judges.Tolerated.
	MayBeUnfinished func(api.Object) bool
	// AwaitsAll reports whether the run was meant to last until all that is known to come has happened.
	AwaitsAll func() bool
	// Leaks returns the containers that requests go on filling.
	Leaks func() []requests.Leak
	// TriesCronJobs is true if the steps were made from manifests. These steps try each CronJob that is to be judged.
	TriesCronJobs bool
}

// Observe implements judges.Judge.
func (j *Judge) Observe(c *cluster.Commit) { j.Inactive.Commit(c) }

// Report implements judges.Judge.
func (j *Judge) Report() (findings []reports.Finding, notes []reports.Note) {
	t, tolerated := j.Tracker, judges.NewTolerated(j.Cluster.Store(), j.Tolerated)
	tolerated.MayBeUnfinished = j.MayBeUnfinished
	inactive, doubts := j.Inactive.Report(tolerated)
	// Charts can have dozens of objects on which nobody acts. They must not push a pod that fails off the screen.
	first := len(inactive)
	if i := slices.IndexFunc(inactive, judges.IsIdle); i >= 0 {
		first = i + 1
	}
	removed, lost := t.Vanished(tolerated, j.HasLifetime)
	early := j.Failed() || j.Broken()
	unready := t.Diagnose(tolerated, early)
	if early { // The run has a finding that says why it has stopped. It does not report what only lacked time.
		unready = slices.DeleteFunc(unready, func(f reports.Finding) bool { return f.Undecided })
	}
	if len(unready) > 0 && !early {
		leaveUndecided(unready, t.LateReaction())
	}
	unready = append(unready, removed...)
	findings = slices.Concat(t.Stopped(tolerated), t.Blind(tolerated), t.Unrouted(tolerated), inactive[:first], unready, inactive[first:])
	if t.FindsOrphans && j.Closing() && !j.Failed() {
		findings = append(findings, t.Orphans(tolerated)...)
	}
	if len(findings) == 0 && !early && j.AwaitsAll() {
		if findings = t.UnseenDeaths(tolerated, j.Leaks()); !j.TriesCronJobs {
			findings = append(findings, t.UntriedCronJobs(tolerated)...)
		}
		if len(findings) == 0 {
			findings = t.LateTimers(tolerated)
		}
	}
	return findings, slices.Concat(lost, t.Unreplaced(), t.InTurnover(), t.Notes(), tolerated.Report(), doubts)
}

// leaveUndecided changes the findings about objects that are not ready, if something that may make them so is still to come.
func leaveUndecided(findings []reports.Finding, toCome string) {
	for i := range findings {
		if f := &findings[i]; toCome != "" && f.Code == reports.CodeNotReady {
			f.Undecided, f.Message = true, f.Message+"; the run ended before "+toCome
		}
	}
}
