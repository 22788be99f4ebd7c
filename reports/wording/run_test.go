package wording

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestStoppedSuiteHasOneFinding(t *testing.T) {
	stopped := sample(1, reports.Held)
	stopped.Partial, stopped.PartialProblem = "stopped", &reports.Problem{Code: reports.CodeStopped}
	stopped.Measures = []reports.Measure{
		{ID: "m", Verdict: reports.NotSeen, Message: "did not converge", Problem: &reports.Problem{Code: reports.CodeMeasureMissing}},
	}
	runs := []*reports.Report{
		stopped,
		{Scenario: stopped.Scenario, Seed: 2, Partial: "did not run", PartialProblem: &reports.Problem{Code: reports.CodeNotRun}},
	}
	runs = append(runs, new(*runs[1])) // Most seeds did not run.
	runs[2].Seed = 3
	all := SuiteSheet(runs).Findings
	if len(all) != 1 || all[0].Text != "shop, seed 1: stopped" || all[0].Facts[0].Text != "2 seeds of shop" {
		t.Errorf("the findings are %+v", all)
	}
	cases := groups(runs)[0].cases()
	if got := cases[len(cases)-1].summary(); !strings.HasPrefix(got, "seeds without a verdict: 1 2 3;") {
		t.Errorf("JUnit says %q", got)
	}
}

func TestAdviceStaysWithItsScenario(t *testing.T) {
	a, b := sample(1, reports.Failed), sample(3, reports.Failed)
	b.Scenario.Name = "other"
	b.AddNote(reports.Note{Kind: reports.Remark, Code: "missing-namespace", Message: "create it"})
	s := SuiteSheet([]*reports.Report{a, b})
	if strings.Contains(fmt.Sprint(s.Findings[0]), "create it") || s.Findings[1].Facts[0].Text != "other: create it" {
		t.Errorf("the findings are %+v", s.Findings)
	}
	if got := s.Sections[0].Table[2][2].Text; got != "1 failed (only seed 3)" {
		t.Errorf("the seeds are %q", got)
	}
}

func TestOnlyChecksAreSaidToHold(t *testing.T) {
	r := sample(1, reports.Held)
	r.Host, r.Expectations[0].Kind = reports.Host{}, "never"
	r.Measures = []reports.Measure{{Metric: "pods", Value: new(3.0), Bound: reports.HigherIsBetter, Verdict: reports.Held}}
	s := RunSheet(r)
	held := s.Sections[0].Table
	if len(held) != 2 || held[1][1].Text != "throughout" || s.Sections[1].Table[1][0].Text != "number of pods at the end" {
		t.Errorf("the tables are %+v", s.Sections[:2])
	}
	if strings.Contains(s.Extent, " in ") {
		t.Errorf("%q has a host time", s.Extent)
	}
	r.Expectations, r.Measures, r.Timeline = nil, nil, []reports.Step{{ID: "boot", Verdict: reports.Held}, r.Timeline[0]}
	if steps := RunSheet(r).Sections[0].Table; len(steps) != 2 {
		t.Errorf("the steps are %+v", steps)
	}
}

func TestTheErrorsOfAStepAreSeparatedAndShownOnce(t *testing.T) {
	r := sample(1, reports.Held)
	r.Timeline[0].Verdict = reports.Failed
	r.Timeline[0].Error = "kubectl apply: no namespace\nno namespace\ninvalid:\n  port 80\n  port 8\n"
	if got, want := RunSheet(r).Findings[0].Text, "kubectl apply: no namespace; invalid: port 80; port 8"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
