package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/syntax"
)

// This file is about expectations with outsideFaults. Most faults are drawn close to the scenario's steps, and with their recovery time they
// cover all of a short scenario, so that such expectations would hardly ever be judged. Some trials therefore pause the scenario after its
// first step, and have their faults in the pause. They ask whether a cluster that has recovered behaves like a new one.

const (
	// pausedPercent is the share of seeds whose trials have the pause.
	pausedPercent = 40
	// pauseStep is the name of the step that ends the pause.
	pauseStep = "pause-for-faults"
	// overhang is the time in the pause for faults that end after their window.
	overhang = minute
)

// Codes of the notes about expectations with outsideFaults.
const (
	codeJudgedInPart reports.Code = "hunt-judged-in-part"
	codeNeverJudged  reports.Code = "hunt-never-judged"
)

// markDisturbances returns the steps of a plan as disturbances.
func markDisturbances(added []format.Step) []format.Step {
	added = slices.Clone(added)
	for i := range added {
		added[i].Disturbance = true
	}
	return added
}

// longestRecovery returns the longest recovery time in a scenario, or false if nothing has outsideFaults.
func longestRecovery(spec *format.Spec) (longest time.Duration, found bool) {
	add := func(o *format.OutsideFaults) {
		if o != nil {
			longest, found = max(longest, o.RecoveryTime()), true
		}
	}
	for i := range spec.Expect {
		add(spec.Expect[i].OutsideFaults)
	}
	for i := range spec.Steps {
		add(spec.Steps[i].OutsideFaults)
		for j := range spec.Steps[i].Steps {
			add(spec.Steps[i].Steps[j].OutsideFaults)
		}
	}
	return longest, found
}

// surveyPaused returns the ground of a scenario with a pause after its first step, or else before it. It returns nil if nothing has
// outsideFaults, or if the pause alone makes the scenario fail.
func surveyPaused(ctx context.Context, s *scenarios.Scenario, seed uint64) *Ground {
	longest, found := longestRecovery(&s.Spec)
	//wording:allow A scenario that has this name already cannot get another step with it.
	if !found || len(s.Spec.Steps) == 0 || slices.ContainsFunc(s.Spec.Steps, func(s format.Step) bool { return s.Name == pauseStep }) {
		return nil
	}
	for _, before := range []int{1, 0} {
		g, report, err := Survey(ctx, withPause(s, before, shortestWindow+overhang+longest), seed)
		if err == nil && report.Held() {
			g.faultsInPause = true
			return g
		}
	}
	return nil
}

// withPause returns a scenario in which all steps from an index on, which is 0 or 1, begin later.
func withPause(original *scenarios.Scenario, index int, length time.Duration) *scenarios.Scenario {
	s, by := *original, format.Duration(length)
	steps := slices.Clone(s.Spec.Steps)
	pause := format.Step{Name: pauseStep, At: by, HasAt: true, Do: scenarios.Wait("true")}
	if index > 0 {
		steps[0].Name = cmp.Or(steps[0].Name, "before-"+pauseStep)
		pause.At, pause.HasAt, pause.After = 0, false, format.After{Step: steps[0].Name, Pause: by}
	}
	for i := index; i < len(steps); i++ {
		switch step := &steps[i]; {
		case step.HasAt:
			step.At += by
		case index > 0 && step.After.Step == steps[0].Name:
			step.After.Step = pauseStep
		}
	}
	s.Source, s.Spec.Steps = nil, slices.Insert(steps, index, pause)
	s.Spec.Timeout = cmp.Or(s.Spec.Timeout, format.Duration(scenarios.DefaultTimeout)) + by
	return &s
}

// forSeed returns the ground on which the trials of a seed take place.
func (g *Ground) forSeed(seed uint64) *Ground {
	if g.paused == nil || g.isAimedAt(seed) || !newDraws(seed, "pause").chance("paused", pausedPercent) {
		return g
	}
	paused, s := *g.paused, *g.paused.scenario
	s.Spec.Bugs = g.scenario.Spec.Bugs
	paused.scenario, paused.application = &s, g.application
	return &paused
}

// limitToPause moves the window of a new plan into the pause.
func (p *plan) limitToPause() {
	p.ends, p.window = p.window, shortestWindow // What is checked after the last fault must still come after the scenario's steps.
	p.busy = slices.DeleteFunc(p.busy, func(at time.Duration) bool { return at > p.window })
}

// judgedShares returns the share of each expectation with outsideFaults that a run has judged, by ID. Those that it has not are left out.
func judgedShares(s *scenarios.Scenario, report *reports.Report) (shares map[string]float64) {
	for i := range report.Expectations {
		e := &report.Expectations[i]
		if s.Spec.Expect[i].OutsideFaults == nil || e.Verdict == reports.NotSeen {
			continue
		}
		if shares == nil {
			shares = map[string]float64{}
		}
		if shares[e.ID] = 1; e.JudgedShare != nil {
			shares[e.ID] = *e.JudgedShare
		}
	}
	return shares
}

// judgement sums up the trials that have judged an expectation. Shares are in millionths, so that the sum does not depend on their order.
type judgement struct{ trials, millionths int }

func (h *Hunt) countJudged(t *Trial, r *Result) {
	if t.id.Alone == 0 && r.Invalid == "" {
		h.withExpectations++
	}
	for id, share := range r.Judged { //sim:unordered sums of integers
		j := h.judged[id]
		h.judged[id] = judgement{j.trials + 1, j.millionths + int(share*1e6)}
	}
}

// judgedNotes says how much of each expectation with outsideFaults the hunt has judged.
func (h *Hunt) judgedNotes() (notes []reports.Note) {
	expect := h.ground.scenario.Complete().Spec.Expect
	for i := range expect {
		e := &expect[i]
		if e.OutsideFaults == nil || h.ground.ignores(e.Name) || h.Tried == 0 {
			continue
		}
		n := reports.Note{Kind: reports.Skipped, Code: codeNeverJudged, Subject: e.ID}
		n.Message = fmt.Sprintf("not checked in any run, because faults and their recovery left too little: %q", e.ID)
		if j := h.judged[e.ID]; j.trials > 0 {
			of := "time"
			if syntax.Parse(e.Always + e.Never + e.Finally).ReadsRequests() {
				of = "requests"
			}
			n.Code = codeJudgedInPart
			n.Message = fmt.Sprintf("judged in %d of %d runs, for %d %% of its %s: %q", j.trials, h.withExpectations, j.millionths/j.trials/1e4, of, e.ID)
		}
		notes = append(notes, n)
	}
	return notes
}
