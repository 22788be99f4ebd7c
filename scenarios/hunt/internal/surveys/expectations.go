package surveys

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// IsMomentary reports whether a finding is about an expectation that fails at the first bad moment, even during a fault.
func (g *Facts) IsMomentary(f *findings.Finding) bool {
	return f.Class == findings.Expectation && slices.ContainsFunc(g.Scenario.Complete().Spec.Expect, func(e format.Expectation) bool {
		return f.Object == cmp.Or(e.Name, e.ID) && e.Always+e.Never != "" && e.OutsideFaults == nil
	})
}

// Rechecks returns the names of the steps that check expectations again, which is never nil.
func (g *Facts) Rechecks() []string {
	names := []string{}
	for _, step := range g.AtEnd {
		if timeline.IsRecheck(step) {
			names = append(names, step.Name)
		}
	}
	return names
}

// CountsRequests reports whether a finding is about an expectation that judges requests, also during faults.
func (g *Facts) CountsRequests(f *findings.Finding) bool {
	return f.Class == findings.Expectation && slices.ContainsFunc(g.Scenario.Complete().Spec.Expect, func(e format.Expectation) bool {
		return f.Object == timeline.NameOf(&e) && e.OutsideFaults == nil && syntax.Parse(e.Always+e.Never+e.Finally).ReadsRequests()
	})
}

// findImmediate finds the expectations that are met as soon as their step has ended.
func (g *Facts) findImmediate(report *reports.Report) {
	ended := map[string]float64{}
	for i := range report.Timeline {
		if row := &report.Timeline[i]; row.Ended != nil {
			ended[row.ID] = *row.Ended
		}
	}
	g.Immediate = map[string]bool{}
	for i := range report.Expectations {
		if e := &report.Expectations[i]; e.At != nil && i < len(g.Scenario.Spec.Expect) {
			after := &g.Scenario.Spec.Expect[i].After
			g.Immediate[e.ID] = *e.At <= ended[after.Step]+after.Pause.Duration().Seconds()+.001
		}
	}
}

// findPassing finds the expectations that are not met any more when the run has ended. The others must be met again after the last
// fault, which may have undone them.
func (g *Facts) findPassing(ctx context.Context, run *scenarios.Execution) {
	g.Passing = map[string]bool{}
	for i := range g.Scenario.Spec.Expect {
		e := &g.Scenario.Spec.Expect[i]
		if e.Eventually == "" || e.OutsideFaults != nil {
			continue
		}
		lasting := e.Eventually
		if !g.Immediate[e.ID] { // A drain removes a succeeded pod, but not its work.
			lasting = syntax.Parse(lasting).WithoutSucceededPods()
		}
		switch m, err := run.Moment(e.Eventually); {
		case err != nil:
		case run.RunUntil(ctx, m) != nil:
			g.Passing[e.Eventually] = true
		case lasting != "" && !g.Ignores(e.Name):
			name := g.UnusedName(timeline.NameOf(e) + findings.AfterFaults)
			g.AtEnd = append(g.AtEnd, format.Step{
				Name: name, Role: format.RoleRecheck, HasAt: true, Within: format.Duration(time.Second), Do: steps.Wait(lasting),
			})
		}
	}
}

// Ignores reports whether an expectation, a step or a kind of operation may fail in trials.
func (g *Facts) Ignores(name string) bool { return slices.Contains(g.Scenario.Spec.Hunt.Ignore, name) }

// findJudgedRequests notes the steps whose requests may all fail even in a trial that lacks the expectation about them.
func (g *Facts) findJudgedRequests(report *reports.Report) {
	isMentioned := g.Mentions()
	for i := range report.Traffic {
		if step := report.Traffic[i].Step; isMentioned(step) {
			g.JudgedRequests = append(g.JudgedRequests, step)
		}
	}
}

// Mentions returns a function that reports whether any expectation has a name.
func (g *Facts) Mentions() func(name string) bool {
	var expected []syntax.Expression
	for i := range g.Scenario.Spec.Expect {
		e := &g.Scenario.Spec.Expect[i]
		expected = append(expected, syntax.Parse(e.Always+e.Never+e.Finally+e.Eventually))
	}
	return syntax.Mentions(expected...)
}

// JudgesAvailability reports whether an expectation says something about the time of the faults.
func (g *Facts) JudgesAvailability(e format.Expectation) bool {
	return (e.Always+e.Never != "" || syntax.Parse(e.Finally).ReadsRequests()) && !g.Ignores(e.Name) && e.OutsideFaults == nil
}
