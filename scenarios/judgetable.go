package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// judgeRow is a row of the table of judges. Its judge sees each commit, can keep the run from ending, and reports at the end.
type judgeRow struct {
	judge judges.Judge
	// skipped reports whether the judge is left out of the run's report. A judge without it always reports.
	skipped func() bool
	// ownTimes is true if the judge's findings say when they happened. Other findings get the time at which the run ended.
	ownTimes bool
	// waitsLast is true if the judge must know what all others wait for.
	waitsLast bool
}

// judgeTable lists all judges of a run, in the order of their findings and notes. Everything that can fail a run is found by one of them,
// or is a step, an expectation or a measure.
//
// judges.Later creates a judge when the run has ended. judges.AtEnd makes a judge of a function.
func (r *run) judgeTable(p *panel) []judgeRow {
	return []judgeRow{
		{judge: judges.AtEnd(r.checkStore), skipped: r.hasKubernetes, ownTimes: true},
		{judge: judges.Later(r.newKarpenterJudge)},
		{judge: judges.AtEnd(r.noteJudgedShares)},
		{judge: judges.Later(r.work.SchedulesJudge)},
		{judge: judges.Later(r.work.DocumentsJudge)},
		{judge: judges.AtEnd(r.noteInput)},
		{judge: judges.AtEnd(r.findMissingCheck)},
		{judge: judges.AtEnd(r.findBreakdowns), ownTimes: true},
		{judge: judges.AtEnd(p.controllers.CheckActivity)},
		{judge: judges.AtEnd(p.controllers.CheckPrograms)},
		{judge: judges.AtEnd(p.controllers.CheckProcesses)},
		{judge: judges.AtEnd(p.permissions.NoteRefusals)},
		{judge: judges.AtEnd(r.findViolations), ownTimes: true},
		{judge: judges.AtEnd(r.findSurvivingTasks)},
		{judge: judges.AtEnd(r.findExceededLimit)},
		{judge: judges.AtEnd(p.admission.CheckWebhooks)},
		{judge: judges.AtEnd(p.controllers.NoteContainers)},
		{judge: judges.AtEnd(p.admission.NoteUnorderedMaps)},
		{judge: p.serving, ownTimes: true},

		{judge: p.writes, skipped: r.endedEarly, waitsLast: true},

		{judge: p.admission, skipped: r.neverSettled},
		{judge: p.controllers, skipped: r.neverSettled},
		{judge: r.newLastingJudge(), skipped: r.neverSettled},
		{judge: p.definitions, skipped: r.neverSettled},
		{judge: judges.Later(r.newLoadsJudge), skipped: r.neverSettled},
		{judge: judges.Later(r.newKEDAJudge), skipped: r.neverSettled},
		{judge: judges.AtEnd(r.findLostRequests), skipped: r.neverSettled},
		{judge: judges.Later(r.newFaultsJudge), skipped: r.neverSettled},
		{judge: judges.AtEnd(r.namedSecrets.Note), skipped: r.neverSettled},
		{judge: p.permissions, skipped: r.neverSettled},
		{judge: &judges.RejectionsJudge{}, skipped: r.neverSettled},
		{judge: r.newObjectsJudge(p.review), skipped: r.neverSettled},
		{judge: judges.AtEnd(r.findMistakes), skipped: r.neverSettled},
		{judge: judges.AtEnd(p.writes.CheckEndState), skipped: r.neverSettled},
		{judge: p.hooks, skipped: r.neverSettled},
		{judge: p.unknown, skipped: r.neverSettled},
		{judge: judges.AtEnd(r.noteRequests), skipped: r.neverSettled},
		{judge: judges.Later(r.newAssumptionsJudge), skipped: r.neverSettled},
		{judge: &judges.ScriptsJudge{Cluster: r.cluster}, skipped: r.neverSettled},
		{judge: judges.AtEnd(r.noteSteps), skipped: r.neverSettled},
	}
}

// hasKubernetes is false for a run on the store alone.
func (r *run) hasKubernetes() bool { return r.store == nil }

// endedEarly reports whether a run broke down or was stopped, so that its objects say nothing. A run on the store alone has no objects.
func (r *run) endedEarly() bool {
	return len(r.broken) > 0 || r.halted || r.partial != "" || r.store != nil
}

// neverSettled is endedEarly, and also true if a real controller keeps writing. The run has then ended before the cluster could settle.
func (r *run) neverSettled() bool { return r.endedEarly() || r.writes.Endless() }

// This file has the rows of the table of judges that only report what the run itself has recorded.

// noteInput adds the notes about the scenario, its cluster and its settings.
func (r *run) noteInput(found *judges.Found) {
	found.AddNotes(r.plan.VersionNotes())
	found.AddNotes(r.plan.Scenario.AllNotes())
	found.AddNotes(r.moved.Notes(r.started))
	found.AddNotes(r.plan.Builder.Notes())
	found.AddNotes(r.plan.Builder.ConnectionNotes(r.cluster, r.sent.TrackedConnections()))
	if changed := r.figures.Cluster.Settings; len(changed) > 0 {
		message := "settings that are not at their defaults: " + topology.SummarizeSettings(changed)
		found.AddNote(reports.Note{Kind: reports.Remark, Code: "settings", Message: message})
	}
}

func (r *run) findBreakdowns(found *judges.Found) { found.Findings = r.breakdowns() }

func (r *run) findViolations(found *judges.Found) {
	for _, v := range r.violations {
		found.Add(r.violated(v))
	}
}

// violated returns the finding for a violated guarantee.
func (r *run) violated(v *cluster.Violation) reports.Finding {
	f := reports.Finding{
		Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: reports.Guarantee(v.Guarantee),
		Revision: v.Revision, At: r.seconds(v.At), Object: "store and watches", Message: v.Error(),
	}
	if v.Resource != nil {
		f.Objects = []reports.Ref{refs.To(v.Resource, api.Key(v.Namespace, v.Name))}
		f.Object = f.Objects[0].String()
	}
	if invariant := new(invariants.Violation); errors.As(v, &invariant) {
		f.Object, f.Message = invariant.Object, invariant.Message()
	}
	return f
}

func (r *run) findSurvivingTasks(found *judges.Found) {
	for _, task := range r.simulation.Swallowed() {
		found.Add(reports.Finding{
			Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: "killed-tasks-end", Object: "task " + task,
			Message: "it continued after its process was killed, because it recovers from all panics; it was then stopped",
		})
	}
}

func (r *run) findExceededLimit(found *judges.Found) {
	if r.exceeded != nil {
		found.Add(*r.exceeded)
	}
}

func (r *run) findLostRequests(found *judges.Found) { found.Findings, found.Notes = r.sent.Report() }

func (r *run) noteRequests(found *judges.Found) { r.sent.NoteRequests(found) }

func (r *run) noteSteps(found *judges.Found) {
	for _, s := range r.steps {
		found.AddNotes(s.allNotes())
	}
}

// allNotes returns the notes about a step.
func (s *step) allNotes() []reports.Note {
	notes := slices.Clone(s.Notes)
	add := func(kind reports.NoteKind, code reports.Code, format, text string) {
		notes = append(notes, reports.Note{Kind: kind, Code: code, Subject: s.ID, Objects: refs.Distinct(s.Touched),
			Message: fmt.Sprintf(format, s.Title(), text)})
	}
	if s.allowed != "" {
		add(reports.Accepted, reports.CodeStepFailed, "step %s failed, as it may: %s", s.allowed)
	}
	if s.NeverFound != "" {
		add(reports.Remark, "never-found", "step %s: %s", s.NeverFound)
	}
	if s.ChangedNothing {
		add(reports.Remark, steps.CodeChangedNothing, "step %s: %s", s.output)
	}
	return notes
}
