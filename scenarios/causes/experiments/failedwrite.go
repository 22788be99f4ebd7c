package experiments

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// explainByFailedWrite looks for a step with mayFail that has not written the object of the failure, and that succeeds with a cure.
// It returns a sentence about that step, or "". Earlier changes, which the step was meant to replace, are then no cures.
func (s *search) explainByFailedWrite() string {
	isReplaced := func(g group) bool { return g[0].Role == suspects.Change && s.inquiry.IsAbout(g[0].Object) }
	for _, step := range s.inquiry.WritersOfSubjects() {
		why := toleratedIn(s.failed, step.ID)
		repairs := func(g group) bool {
			r := s.resultOf(g)
			return r != nil && g[0].Step != step && !isReplaced(g) && toleratedIn(r, step.ID) == ""
		}
		if why == "" {
			continue
		}
		if !slices.ContainsFunc(s.cures, repairs) { // The search may have stopped at the earlier change.
			s.tryEach(slices.DeleteFunc(s.with(unjudged, s.steps), func(x *suspects.Suspect) bool { return x.Role != suspects.Fault }))
		}
		if slices.ContainsFunc(s.cures, repairs) {
			s.cures = slices.DeleteFunc(s.cures, isReplaced)
			return step.Title + " failed, and was not repeated: " + layout.OneLine(s.inquiry.Redact(why))
		}
	}
	return ""
}

// toleratedIn returns the error of a step that may fail, or "".
func toleratedIn(r *reports.Report, id string) string {
	if i := slices.IndexFunc(r.Timeline, func(s reports.Step) bool { return s.ID == id }); i >= 0 {
		return r.Timeline[i].Tolerated
	}
	return ""
}
