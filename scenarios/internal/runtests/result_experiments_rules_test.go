package runtests_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/experiments"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/sim"
)

// model stands for a scenario with the faults s0, s1, ... and the expectations e and other.
type model struct {
	faults, pods int
	blamed       []string
	settings     variation.Tree
	// outcome returns the code of the finding about e, or "" if that holds.
	outcome func(variation.Variation) reports.Code
	// harms, if not nil, says whether the expectation other fails.
	harms func(variation.Variation) bool
	runs  atomic.Int64
}

const eventsOfRun = 100_000

func (m *model) report(v variation.Variation) *reports.Report {
	row := func(id string, code reports.Code) reports.Expectation {
		if code == "" {
			return reports.Expectation{ID: id, Verdict: reports.Held}
		}
		cause := &reports.RootCause{Kind: reports.CauseUntraced, Subject: id}
		return reports.Expectation{ID: id, Verdict: reports.Failed, Problem: &reports.Problem{Code: code, Cause: cause}}
	}
	rows := []reports.Expectation{row("e", m.outcome(v)), row("other", failsUnless(m.harms == nil || !m.harms(v)))}
	return &reports.Report{Steps: eventsOfRun, Cluster: reports.Cluster{PodsAtEnd: m.pods}, Expectations: rows}
}

func (m *model) run(_ context.Context, v variation.Variation, _ uint64) (*reports.Report, error) {
	m.runs.Add(1)
	return m.report(v), nil
}

func (m *model) investigate(ctx context.Context, t *testing.T, known *experiments.Known) *reports.RootCause {
	t.Helper()
	c := &experiments.Case{Run: m.run, Known: known}
	c.Report, c.Settings, c.Redact = m.report(variation.Variation{}), m.settings, strings.NewReplacer("swordfish", "(redacted)").Replace
	for i := range m.faults {
		id := fmt.Sprint("s", i)
		c.Steps = append(c.Steps, &suspects.Step{ID: id, Title: "step " + id, Kind: suspects.Disturbs, Began: float64(i)})
	}
	c.Describe = func(f *reports.Finding) (failure suspects.Failure) {
		failure.Finding, failure.Chain.Steps = *f, m.blamed
		return failure
	}
	if err := experiments.Investigate(ctx, c); err != nil {
		t.Fatal(err)
	}
	return c.Report.Lead().Cause
}

func skips(v variation.Variation, step string) bool {
	return slices.Contains(v.Skips, variation.Skip{Step: step})
}

func failsUnless(holds bool) reports.Code {
	if holds {
		return ""
	}
	return reports.CodeExpectationViolated
}

func needingText(step string) func(variation.Variation) reports.Code {
	return func(v variation.Variation) reports.Code { return failsUnless(skips(v, step)) }
}

func confirmedSteps(c *reports.RootCause) string {
	var all [][]string
	for _, confirmed := range api.Deref(c.Evidence, reports.Evidence{}).Confirmed {
		all = append(all, confirmed.Steps)
	}
	return fmt.Sprint(all)
}

func TestOnlyNeededStepsAreConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		*model
		want string
	}{
		"one of many":   {&model{faults: 30, outcome: needingText("s17")}, "[[s17]]"},
		"a wrong trail": {&model{faults: 4, blamed: []string{"s3"}, outcome: needingText("s1")}, "[[s1]]"},
		"both": {&model{faults: 4, blamed: []string{"s0"}, outcome: func(v variation.Variation) reports.Code {
			return failsUnless(skips(v, "s0") || skips(v, "s2"))
		}}, "[[s0] [s2]]"},
		"either": {&model{faults: 4, outcome: func(v variation.Variation) reports.Code {
			return failsUnless(skips(v, "s0") && skips(v, "s2"))
		}}, "[[s0 s2]]"},
		"beside a step that the run needs": {&model{faults: 8, outcome: func(v variation.Variation) reports.Code {
			return failsUnless(skips(v, "s7") && !skips(v, "s6"))
		}}, "[[s7]]"},
		"nothing left to judge": {&model{faults: 2, outcome: func(v variation.Variation) reports.Code {
			if skips(v, "s0") {
				return reports.CodeExpectationVacuous
			}
			return reports.CodeExpectationViolated
		}}, "[]"},
	} {
		if got := confirmedSteps(c.investigate(t.Context(), t, nil)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAFailureThatAnyChangeRemovesIsARace(t *testing.T) {
	for _, pods := range []int{10, 3000} {
		m := &model{faults: 3, pods: pods, blamed: []string{"s0", "s1", "s2"}, outcome: func(v variation.Variation) reports.Code {
			return failsUnless(len(v.Skips) > 0 || v.Nudge > 0 || v.SeedOffset > 0)
		}}
		c := m.investigate(t.Context(), t, nil)
		if confirmedSteps(c) != "[]" || pods == 10 && (c.Basis != reports.ByRace || *c.Evidence.Race != reports.Race{Failed: 1, Seeds: 8}) {
			t.Errorf("%d pods: got %+v", pods, c.Evidence)
		}
	}
}

func TestChanceRarelyConfirmsAHarmlessStep(t *testing.T) {
	const scenarios = 500
	wrong := 0
	for n := range scenarios {
		m := &model{faults: 2, outcome: func(v variation.Variation) reports.Code {
			isFirst := len(v.Skips) == 0 && v.Nudge == 0 && v.SeedOffset == 0
			return failsUnless(!isFirst && sim.HashString(fmt.Sprint(v.Skips, v.Nudge, v.SeedOffset, n, " draws"))%1001 < 500)
		}}
		if m.investigate(t.Context(), t, nil).Basis == reports.ByExperiment {
			wrong++
		}
	}
	if t.Log(wrong); wrong > scenarios/20 {
		t.Errorf("a step is confirmed for %d of %d failures that a coin decides; want at most 5 %%", wrong, scenarios)
	}
}

func TestExperimentsStayWithinTheirBudget(t *testing.T) {
	for _, c := range []struct{ pods, most int }{{10, 21}, {3000, 3}} {
		m := &model{faults: 100, pods: c.pods, outcome: needingText("none")}
		if e := m.investigate(t.Context(), t, nil).Evidence; !e.OutOfBudget || int(m.runs.Load()) != e.Experiments ||
			e.Experiments > c.most {
			t.Errorf("%d pods: %d runs gave %+v", c.pods, m.runs.Load(), e)
		}
	}
}

func TestStoppedExperimentsChangeNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	m := &model{faults: 1, outcome: func(v variation.Variation) reports.Code {
		if v.Nudge > 0 {
			cancel()
		}
		return failsUnless(skips(v, "s0"))
	}}
	if c := m.investigate(ctx, t, nil); c.Evidence != nil {
		t.Errorf("got %+v", c.Evidence)
	}
}

func TestAFixMustNotFailAnotherCheck(t *testing.T) {
	for _, harms := range []bool{false, true} {
		m := &model{
			settings: variation.Tree{"cluster": variation.Tree{"scheduler": variation.Tree{"policy": "swordfish"}}},
			outcome:  func(v variation.Variation) reports.Code { return failsUnless(len(v.Settings) > 0) },
			harms:    func(v variation.Variation) bool { return harms && len(v.Settings) > 0 },
		}
		e := m.investigate(t.Context(), t, nil).Evidence
		if e.Summary != "the scenario has scheduler.policy: (redacted)" || (len(e.Fixes) == 0) != harms {
			t.Errorf("harms is %v: got %+v", harms, e)
		}
	}
}

func TestAnotherSeedOnlySharesACauseThatHoldsForIt(t *testing.T) {
	var known experiments.Known
	(&model{faults: 2, outcome: needingText("s0")}).investigate(t.Context(), t, &known)
	for _, step := range []string{"s0", "s1"} {
		m, investigated := &model{outcome: needingText(step)}, false
		report := m.report(variation.Variation{})
		known.Decide(t.Context(), report, m.run, func() { investigated = true })
		if shared := report.Lead().Cause.Step == "s0"; shared != (step == "s0") || shared == investigated || m.runs.Load() != 1 {
			t.Errorf("needing %s: shared is %v, investigated is %v, after %d runs", step, shared, investigated, m.runs.Load())
		}
	}
}
