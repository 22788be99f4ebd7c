package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// This file has the rows of the table of judges that only report what the run itself has recorded.

// noteInput adds the notes about the scenario, its cluster and its settings.
func noteInput(r *run, found *judges.Found) {
	found.AddNotes(r.plan.versionNotes())
	found.AddNotes(r.plan.scenario.AllNotes())
	found.AddNotes(r.script.notes())
	found.AddNotes(r.moved.notes(r.started))
	found.AddNotes(r.plan.builder.Notes())
	found.AddNotes(r.plan.builder.ConnectionNotes(r.cluster, r.sent.TrackedConnections()))
	if changed := r.figures.Cluster.Settings; len(changed) > 0 {
		message := "settings that are not at their defaults: " + summarize(changed)
		found.AddNote(reports.Note{Kind: reports.Remark, Code: "settings", Message: message})
	}
}

func findBreakdowns(r *run, found *judges.Found) { found.Findings = r.breakdowns() }

func findViolations(r *run, found *judges.Found) {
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

func findSurvivingTasks(r *run, found *judges.Found) {
	for _, task := range r.simulation.Swallowed() {
		found.Add(reports.Finding{
			Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: "killed-tasks-end", Object: "task " + task,
			Message: "it continued after its process was killed, because it recovers from all panics; it was then stopped",
		})
	}
}

func findExceededLimit(r *run, found *judges.Found) {
	if r.exceeded != nil {
		found.Add(*r.exceeded)
	}
}

func findLostRequests(r *run, found *judges.Found) { found.Findings, found.Notes = r.sent.Report() }

func noteRequests(r *run, found *judges.Found) { r.sent.NoteRequests(found) }

func noteSteps(r *run, found *judges.Found) {
	for _, s := range r.steps {
		found.AddNotes(s.allNotes())
	}
}

// codeChangedNothing is the code of a note about a step that found everything as it wanted it.
const codeChangedNothing reports.Code = "changed-nothing"

// allNotes returns the notes about a step.
func (s *step) allNotes() []reports.Note {
	notes := slices.Clone(s.notes)
	add := func(kind reports.NoteKind, code reports.Code, format, text string) {
		notes = append(notes, reports.Note{Kind: kind, Code: code, Subject: s.ID, Objects: refs.Distinct(s.touched), Message: fmt.Sprintf(format, s.title(), text)})
	}
	if s.allowed != "" {
		add(reports.Accepted, reports.CodeStepFailed, "step %s failed, as it may: %s", s.allowed)
	}
	if s.neverFound != "" {
		add(reports.Remark, "never-found", "step %s: %s", s.neverFound)
	}
	if s.changedNothing {
		add(reports.Remark, codeChangedNothing, "step %s: %s", s.output)
	}
	return notes
}
