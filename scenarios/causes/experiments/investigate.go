package experiments

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// Case is a failed run, with the means to repeat it.
type Case struct {
	suspects.Scene
	// Describe returns what the run has recorded about a finding.
	Describe func(*reports.Finding) suspects.Failure
	Run      Runner
	// Known, if not nil, gets the conclusions for other seeds.
	Known *Known
}

// Investigate makes the experiments, and puts their results into the causes of the report. It changes nothing if the context ends.
// The error has the bugs of Fauxkube that experiments have met. Such experiments count as not made.
func Investigate(ctx context.Context, c *Case) error {
	lab, decided := newLab(ctx, c), explain.Decided{}
	all := c.Report.Findings()
	for _, f := range Open(c.Report) {
		if decided.Has(&f) || lab.exhausted && lab.affordable() == 0 || ctx.Err() != nil {
			continue
		}
		t := &trial{check: check{&f, c.Report, c.Inquire(c.Describe(&f))}, lab: lab, seen: map[experimentKey]bool{}}
		told := telling{(&search{trial: t}).conclude(), t}
		cause := told.cause()
		for i := range all {
			if !decided.Has(&all[i]) && sharesCause(told, &all[i]) {
				decided.Set(&all[i], cause)
				c.Known.add(&all[i], told)
			}
		}
	}
	if ctx.Err() == nil {
		decided.Apply(c.Report)
	}
	return lab.bugs
}

// Open returns the findings that experiments can look into, the most important first.
func Open(r *reports.Report) []reports.Finding {
	all := slices.DeleteFunc(r.Findings(), func(f reports.Finding) bool { return !isOpen(&f) })
	order := []reports.Source{reports.SourceStep, reports.SourceExpectation, reports.SourceMeasure, reports.SourceObject}
	slices.SortStableFunc(all, func(a, b reports.Finding) int { return slices.Index(order, a.Source) - slices.Index(order, b.Source) })
	return all
}

// isOpen is false for a finding that is about the scenario itself, such as a check that judges nothing, and for a violated guarantee.
func isOpen(f *reports.Finding) bool {
	switch {
	case f.Undecided, f.Cause == nil, len(f.Missing) > 0:
		return false
	case f.Source == reports.SourceObject && f.Cause.Kind != reports.CauseUntraced:
		return true
	}
	return slices.Contains([]reports.Code{
		reports.CodeStepFailed, reports.CodeStepUnfinished, reports.CodeExpectationViolated, reports.CodeExpectationOverdue,
		reports.CodeMeasureOutOfBounds, reports.CodeNotReady, reports.CodeFailedAndRemoved, reports.CodePodLost, reports.CodeRequestsFailed,
		reports.CodeVolumeFull,
	}, f.Code)
}

// sharesCause reports whether a conclusion also holds for another finding. It does if that has gone away in the same experiments.
func sharesCause(t telling, other *reports.Finding) bool {
	hasSameChain := other.Cause != nil && other.Cause.Key() == t.trial.finding.Cause.Key()
	if len(t.causes) == 0 || other.Undecided {
		return hasSameChain
	}
	c := t.trial.check
	c.finding = other
	stays := func(g group) bool { return c.effectIn(t.trial.resultOf(g)) != gone }
	if hasSameChain {
		return !stays(t.causes[0])
	}
	// One step can do two things. A finding that has a recorded refusal of its own keeps it.
	hasOwnCause := other.Cause.IsEstablished() && t.trial.finding.Cause.IsEstablished()
	isAboutSkippedStep := !isOpen(other) && !t.causes[0][0].IsStanding()
	return !hasOwnCause && !isAboutSkippedStep && !slices.ContainsFunc(t.causes, stays)
}
