package diagnosis

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

// Judge finds what is wrong with the objects at the end of a run. It merges the result of Diagnose, which is about
// objects that are not ready, with the findings of judges.Inactive, which are about objects without an effect. The run feeds Tracker.
type Judge struct {
	judges.Passive
	judges.Run
	Tracker  *desired.Tracker
	Inactive *judges.Inactive
	// Tolerated are the objects that may be unready.
	Tolerated []judges.Pattern
	// HasLifetime reports whether the scenario deletes an object after some time.
	HasLifetime func(api.Object) bool
	// MayBeUnfinished is that of judges.Tolerated.
	MayBeUnfinished func(api.Object) bool
	// FindsOrphans says that objects without an owner are findings.
	FindsOrphans bool
	// StillToCome returns the undecided findings for what would come after the run. It is only called if there are no other findings.
	StillToCome func(*judges.Tolerated) []reports.Finding
	// LateReaction is that of ending.Rule.
	LateReaction func() string

	removals Removals
}

// Observe implements judges.Judge.
func (j *Judge) Observe(c *cluster.Commit) {
	j.Inactive.Commit(c)
	j.removals.Commit(c)
}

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
	removed, lost := j.removals.Report(t, tolerated, j.HasLifetime)
	early := j.Failed() || j.Broken()
	unready := Diagnose(t, tolerated, early)
	if early { // The run has a finding that says why it has stopped. It does not report what only lacked time.
		unready = slices.DeleteFunc(unready, func(f reports.Finding) bool { return f.Undecided })
	}
	if len(unready) > 0 && !early {
		leaveUndecided(unready, j.LateReaction())
	}
	unready = append(unready, removed...)
	findings = slices.Concat(Stopped(t, tolerated), staleComponents(t, tolerated), unroutedNodes(t, tolerated),
		inactive[:first], unready, inactive[first:])
	if j.FindsOrphans && j.Closing() && !j.Failed() {
		findings = append(findings, orphans(t, tolerated)...)
	}
	if len(findings) == 0 && !early {
		findings = j.StillToCome(tolerated)
	}
	return findings, slices.Concat(lost, j.removals.unreplaced(t), transientNote(t), historyNotes(t), tolerated.Report(), doubts)
}

// leaveUndecided changes the findings about objects that are not ready, if something that may make them so is still to come.
func leaveUndecided(findings []reports.Finding, toCome string) {
	for i := range findings {
		if f := &findings[i]; toCome != "" && f.Code == reports.CodeNotReady {
			f.Undecided, f.Message = true, f.Message+"; the run ended before "+toCome
		}
	}
}
