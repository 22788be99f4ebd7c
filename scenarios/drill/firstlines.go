package drill

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// summarize sets the first lines of the sheet, apart from its harms and defects.
func (v *overview) summarize(s *sheet.Sheet) {
	s.Reason = v.reason()
	s.HarmFirst = !slices.ContainsFunc(v.result.Findings, func(f *reports.Tallied) bool { return f.Excuse != "" })
	if n := len(v.result.failing()); n > 1 {
		s.Also = []string{fmt.Sprintf("the drill has found %d causes of failure", n)}
	}
}

// reason is the reason for the verdict.
func (v *overview) reason() string {
	r := v.result
	isOnlyInstalled := r.Trials == 0 && r.Change == nil && len(r.Findings) == 0 && !r.partial
	switch {
	case isOnlyInstalled && r.Diff != nil && r.Diff.JudgesNothing():
		return whyNothingIsJudged(r)
	case isOnlyInstalled:
		return "the installation succeeds, and no trial applies"
	case r.Trials == 0 && !r.Change.hasOldVersion() && r.Change.unaffected() == 0:
		return "nothing was tried"
	case r.Failed():
		return r.whyFailed()
	case r.partial || r.Cluster != nil && r.Cluster.LeftOut > 0:
		return "not all trials were run, and none of those that were has failed"
	case r.Diff != nil && r.Diff.JudgesNothing():
		return whyNothingIsJudged(r)
	case r.hasNote(func(n reports.Note) bool { return n.IsDefect() && !r.repeatsACause(n) }):
		return "the drill passes, but would fail with --strict"
	case v.Compared && slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse != "" }):
		return "all that the change makes worse is accepted"
	case r.Diff != nil && r.Diff.Reservation() != "":
		return r.Diff.Reservation()
	case r.hasNote(func(n reports.Note) bool { return n.Code == diff.CodeNotJudged }):
		return "a part of the change cannot be judged"
	case v.Compared && len(r.worstOutcomes()) > 0:
		return "nothing fails the drill"
	case r.Change != nil && slices.ContainsFunc(r.Change.Removed, isNamespace):
		return "the change deletes a namespace, with all that is in it"
	case r.hasNote(func(n reports.Note) bool { return n.Code == codeUnaffected && n.Subject == onlyAnnotations }):
		return "the change is deployed, and needs no faults: " + onlyAnnotations
	case v.Compared && len(v.Workloads) == 0:
		return "the change is deployed without harm"
	case v.Compared && len(v.Workloads) == 1:
		return "the change does not make the workload worse"
	case v.Compared:
		return "the change makes none of " + units.Count(len(v.Workloads), "workload") + " worse"
	}
	has := func(is func(Harm) bool) bool {
		return slices.ContainsFunc(v.Workloads, func(w *workloadRow) bool { return is(w.gravest) })
	}
	switch {
	case r.hasNote(func(n reports.Note) bool { return n.Known && hasDefectClass(n) }):
		return "no defect is new"
	case len(r.Causes) > 0 && !r.Causes[0].Accepted:
		return r.Causes[0].Effect
	case len(r.Findings)+len(r.Causes) > 0 || r.hasNote(hasDefectClass):
		return "all weaknesses are accepted"
	case r.hasNote(func(n reports.Note) bool { return n.Code == CodeMajorityLost }):
		return "a workload loses its majority, which no placement on these nodes prevents"
	case has(Harm.isSerious):
		return "every workload survives the trials that count"
	case has(func(h Harm) bool { return h == HarmUnknown }):
		return "the recovery of operators' pods is not simulated"
	}
	return "every workload that was tried survives"
}

func (r *Result) whyFailed() string {
	failing := r.failing()
	if len(failing) == 0 {
		return "not every workload survives"
	}
	switch c := r.causeOf(failing[0]); {
	case c == nil:
		return sentenceOf(failing[0])
	case r.isCompared():
		return "with the change, " + c.Effect
	default:
		return c.Effect
	}
}

// sentenceOf returns a finding as one sentence. The message of a harm of a change calls its object "it".
func sentenceOf(f *reports.Tallied) string {
	if f.Source == reports.SourcePromise {
		return wording.Violation(&f.Finding)
	}
	for _, start := range []string{"the change leaves ", "the change keeps "} {
		if rest, found := strings.CutPrefix(f.Message, start+"it "); found { //wording:allow It only puts the name into the sentence.
			return start + f.Object + " " + rest
		}
	}
	text := f.String()
	if f.Code == codeNextFails { // The message names the object.
		text = f.Message
	}
	for _, separator := range []string{"; ", ", since "} { // The finding has the reason and the advice.
		start, _, _ := strings.Cut(text, separator)                 //wording:allow It only shortens the message.
		if strings.Count(start, "(") == strings.Count(start, ")") { //wording:allow It only shortens the message.
			text = start
		}
	}
	return text
}
