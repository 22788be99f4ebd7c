package experiments

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// effect says what an experiment has done to a finding.
type effect int

// Values of effect.
const (
	unjudged effect = iota // the experiment was not made, or the check had nothing to judge in it
	remains
	better // the value is at most half as far from its bound
	gone
)

// check compares experiments with the failed run, for one finding.
type check struct {
	finding *reports.Finding
	failed  *reports.Report
	inquiry *suspects.Inquiry
}

// effectIn judges the result of an experiment, which may be nil.
func (c check) effectIn(r *reports.Report) effect {
	if r == nil || r.Partial != "" || !c.hasItsTraffic(r) {
		return unjudged
	}
	switch again := c.findIn(r); {
	case again == nil && c.wasJudged(r):
		return gone
	case again == nil, again.Undecided, again.Code != c.finding.Code && again.Source != reports.SourceObject:
		return unjudged
	case c.isBetter(r.ReadingOf(again)):
		return better
	}
	return remains
}

// findIn returns the finding of another run that is about the same check or the same workload, or nil.
func (c check) findIn(r *reports.Report) *reports.Finding {
	all := r.Findings()
	if i := slices.IndexFunc(all, func(f reports.Finding) bool { return c.areAlike(c.finding, &f) }); i >= 0 {
		return &all[i]
	}
	return nil
}

func (c check) areAlike(a, b *reports.Finding) bool {
	switch {
	case a.Source != b.Source:
		return false
	case a.Source != reports.SourceObject:
		return a.Subject == b.Subject
	case len(a.Objects) == 0 || len(b.Objects) == 0:
		return a.Code == b.Code && a.Subject == b.Subject
	}
	owners := map[reports.Ref]bool{}
	for _, ref := range a.Objects {
		owners[c.inquiry.Owner(ref)] = true
	}
	return slices.ContainsFunc(b.Objects, func(ref reports.Ref) bool { return owners[c.inquiry.Owner(ref)] })
}

// wasJudged reports whether a run without the finding has come as far as the failed one. Other checks report that themselves.
func (c check) wasJudged(r *reports.Report) bool {
	if c.finding.Source == reports.SourceStep {
		return true
	}
	endsEarly := func(f reports.Finding) bool { return f.Source == reports.SourceExpectation && !f.Undecided }
	if c.finding.Source == reports.SourceObject && slices.ContainsFunc(c.newFindings(r), endsEarly) {
		return false
	}
	for i, step := range c.failed.Timeline {
		if step.Verdict == reports.Held && (i >= len(r.Timeline) || r.Timeline[i].Verdict != reports.Held) {
			return false
		}
	}
	return true
}

// hasItsTraffic reports whether nine tenths of the requests were sent that the finding is about.
func (c check) hasItsTraffic(r *reports.Report) bool {
	return !slices.ContainsFunc(r.Traffic, func(t reports.Traffic) bool {
		i := slices.IndexFunc(c.failed.Traffic, func(before reports.Traffic) bool { return before.Step == t.Step })
		return i >= 0 && slices.Contains(c.inquiry.Traffic, t.Step) && 10*(t.Unsent-c.failed.Traffic[i].Unsent) > t.Sent
	})
}

// isBetter only compares requests and measures. Other expressions are read when they first fail, which says little about the harm.
func (c check) isBetter(now *reports.Reading) bool {
	before := c.failed.ReadingOf(c.finding)
	if !hasNumbers(before) || !hasNumbers(now) || before.Operand != now.Operand || !c.isReadAtTheEnd() {
		return false
	}
	return 2*math.Abs(*now.Number-*now.Limit) < math.Abs(*before.Number-*before.Limit)
}

func (c check) isReadAtTheEnd() bool {
	isFinal := func(e reports.Expectation) bool { return e.ID == c.finding.Subject && e.Kind == "finally" }
	return c.finding.Source == reports.SourceMeasure || len(c.inquiry.Traffic) > 0 && slices.ContainsFunc(c.failed.Expectations, isFinal)
}

func hasNumbers(r *reports.Reading) bool { return r != nil && r.Number != nil && r.Limit != nil }

// newFindings returns the failures of an experiment that the failed run does not have in any form.
func (c check) newFindings(r *reports.Report) []reports.Finding {
	before := c.failed.Findings()
	return slices.DeleteFunc(r.Findings(), func(f reports.Finding) bool {
		return slices.ContainsFunc(before, func(old reports.Finding) bool { return c.areAlike(&old, &f) })
	})
}

// breaksWorkload reports whether a workload does not run in an experiment that ran in the failed run.
func (c check) breaksWorkload(r *reports.Report) bool {
	return slices.ContainsFunc(c.newFindings(r), func(f reports.Finding) bool { return f.Code == reports.CodeNotReady })
}

// breaksStep reports whether a step has failed only in an experiment.
func (c check) breaksStep(r *reports.Report, id string) bool {
	hasFailed := func(s reports.Step) bool { return s.ID == id && s.Tolerated != "" }
	return slices.ContainsFunc(r.Timeline, hasFailed) && !slices.ContainsFunc(c.failed.Timeline, hasFailed)
}

// improvement says how much better an experiment was.
func (c check) improvement(r *reports.Report) string {
	verdict := "this check held, but others still failed"
	switch {
	case r.Held():
		verdict = "the run held"
	case c.effectIn(r) == better:
		verdict = "the run still failed"
	}
	if took, ok := r.TimeTakenBy(c.finding); ok && c.finding.Cause.Kind == reports.CauseWait {
		return fmt.Sprintf("it took %v, and %s", took, verdict)
	}
	before, now := c.failed.ReadingOf(c.finding), r.ReadingOf(c.finding)
	if !hasNumbers(before) || !hasNumbers(now) || before.Operand != now.Operand || now.Seen == "" {
		return verdict
	}
	return fmt.Sprintf("%s instead of %s, and %s", now.Seen, before.Value, verdict)
}
