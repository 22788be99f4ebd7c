package explain

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// Trace sets the causes of findings about the present state of objects.
func (e *Exhibits) Trace(findings []reports.Finding, redact func(string) string) {
	q := &inquiry{Exhibits: e, report: &reports.Report{}, findings: findings, Run: Run{Redact: redact}, atEnd: e.suspects(findings)}
	for i := range findings {
		findings[i].Cause = new(q.causeOf(&findings[i]))
	}
}

// causeOf returns the cause of a finding. All causes are made here.
func (q *inquiry) causeOf(f *reports.Finding) reports.RootCause {
	switch reading := q.report.ReadingOf(f); {
	case f.Code == reports.CodeNotReady:
		return q.commonCause(f, f.Objects, q.atEnd)
	case reading != nil && reading.Topic == reports.TopicUnready:
		return q.commonCause(f, fallingShort(f, reading), q.suspectsAt(f))
	case f.Reason == reports.ReasonDisruptionBudget:
		if b := q.refusingBudget(f); b != nil {
			return reports.RootCause{Kind: reports.CauseBudget, Reason: f.Reason, Object: refs.Of(b), Text: q.budget(f).Text}
		}
	case f.Undecided && (f.Code == reports.CodeStepNotStarted || f.Code == reports.CodeExpectationUndecided):
		// A step that fails ends the run.
		if i := slices.IndexFunc(q.findings, func(other reports.Finding) bool { return other.Code == reports.CodeStepFailed }); i >= 0 {
			return q.causeOf(&q.findings[i])
		}
	}
	return q.untraced(f)
}

// commonCause returns the cause for which objects are not ready, if they all have the same one.
func (q *inquiry) commonCause(f *reports.Finding, objects []reports.Ref, l lineup) (common reports.RootCause) {
	for _, o := range objects {
		if len(l.behind[o]) == 0 {
			continue
		}
		s := blame(l.behind[o])
		root := s.root
		if common.Kind == "" || root.Kind == reports.CauseNode { // Other keys don't depend on the step.
			root.Step, root.Fault = q.stepBehind(s, f)
		}
		if common.Kind == "" {
			common = root
			common.Witness, common.Text = s.owners[0], s.state(0, q.Redact)
		} else if root.Key() != common.Key() {
			several := q.untraced(f)
			several.Witness = common.Witness
			return several
		}
	}
	if common.Kind == "" {
		return q.untraced(f)
	}
	return common
}

// stepBehind returns the last step that acted on the root of a suspect, or "". A fault that still lasted comes before later steps, and
// one that had ended does not count.
func (q *inquiry) stepBehind(s *suspect, f *reports.Finding) (id string, fault bool) {
	for _, a := range slices.Backward(q.before(f)) {
		hitsPod := a.Step.Fault && s.root.Kind == reports.CauseState && s.belongsTo(a.Objects)
		switch {
		case !hitsPod && !slices.Contains(a.Objects, s.root.Object):
		case !a.Step.Fault:
			if id == "" && !q.keptSpec(a.Step.ID, s.root.Object) {
				id = a.Step.ID
			}
		case a.Step.FaultLasts || a.Step.FaultEnded == nil || f.At != nil && *f.At <= *a.Step.FaultEnded:
			return a.Step.ID, true
		}
	}
	return id, false
}

// keptSpec reports whether a step is known to have left the spec of an object as it was, as kubectl expose does.
func (e *Exhibits) keptSpec(step string, ref reports.Ref) bool {
	var before int64
	for _, o := range e.ofSteps {
		if o.object.GetName() != ref.Name || refs.Of(o.object) != ref {
			continue
		}
		if o.step == step {
			return before > 0 && before == o.object.GetGeneration()
		}
		before = o.object.GetGeneration()
	}
	return false
}

// untraced returns a cause that stands for the finding itself.
func (q *inquiry) untraced(f *reports.Finding) reports.RootCause {
	c := reports.RootCause{
		Kind: reports.CauseUntraced, Code: f.Code, Reason: f.Reason, Subject: cmp.Or(string(f.Guarantee), f.Subject), Text: firstSentence(q.Redact(f.String())),
	}
	switch {
	case c.Subject != "":
	case len(f.Objects) == 0:
		c.Subject = f.Object
	default:
		c.Object = f.Objects[0]
		if _, o, exists := refs.Get(q.Store, c.Object); exists {
			c.Object = stateOf(q.Store, o, f.Reason).Object
		}
	}
	return c
}

// suspectsAt returns the suspects at the time of a finding.
func (q *inquiry) suspectsAt(f *reports.Finding) lineup {
	if f.Source == reports.SourceExpectation {
		return q.atFailure[f.Subject]
	}
	return q.atEnd // A step that fails ends the run.
}

// fallingShort returns the objects of a finding. Of several that an expression reads, only the one in the reading is known to fall short.
func fallingShort(f *reports.Finding, reading *reports.Reading) []reports.Ref {
	if i := slices.IndexFunc(f.Objects, func(o reports.Ref) bool { return nameOf(o) == reading.Subject }); i >= 0 {
		return f.Objects[i : i+1]
	}
	return f.Objects
}
