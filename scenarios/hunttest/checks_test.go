package hunttest_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunttest"
)

const webIsAvailable = "get('Deployment', 'default/web').status.availableReplicas == 1"

// expectAndKill states an expectation about a pod that runs, and kills that pod.
func expectAndKill(e format.Expectation) func(*rapid.T, *hunttest.Cluster) {
	return func(_ *rapid.T, c *hunttest.Cluster) {
		c.Kubectl(createWeb)
		c.Settle()
		c.Expect(e)
		c.Advance(time.Second)
		c.Inject(kill("web"))
	}
}

func loadSaved(t *testing.T) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Load(savedFile)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// requireVerdict runs a saved scenario, and returns its findings.
func requireVerdict(t *testing.T, s *scenarios.Scenario, want reports.Verdict) []reports.Finding {
	t.Helper()
	report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: s.Spec.Seeds[0]})
	if err != nil {
		t.Fatal(err)
	}
	if report.Verdict() != want {
		t.Fatalf("the verdict is %v, want %v: %v", report.Verdict(), want, report.Findings())
	}
	return report.Findings()
}

func TestSavedExpectationFailsAgain(t *testing.T) {
	for name, e := range map[string]format.Expectation{
		"always":     {Always: webIsAvailable},
		"never":      {Never: "!(" + webIsAvailable + ")"},
		"eventually": {Eventually: "exists('ConfigMap', 'default/late')", Within: format.Duration(time.Minute)},
		"finally":    {Finally: "get('Deployment', 'default/web').status.replicas == 2"},
	} {
		t.Run(name, func(t *testing.T) {
			e.Name = "the invariant"
			got := oneCase(t, nil, expectAndKill(e))
			got.RequireFailure("the invariant: ", inexact)
			s := loadSaved(t)
			found := requireVerdict(t, s, reports.Failed)
			if len(found) != 1 {
				t.Fatalf("the findings are %v", found)
			}
			got.RequireFailure(found[0].String())
			s.Spec.Expect = nil
			requireVerdict(t, s, reports.Held)
		})
	}
}

func TestExpectationsBeginWhenTheyAreStated(t *testing.T) {
	got := oneCase(t, nil, expectAndKill(format.Expectation{Always: webIsAvailable, OutsideFaults: &format.OutsideFaults{}}))
	if got.Failed() {
		t.Error(got)
	}
}

func TestExpectRefuses(t *testing.T) {
	for want, e := range map[string]format.Expectation{
		"want exactly one":        {},
		"spec.expect[0].always":   {Always: "get("},
		`no step is called "typo`: {Always: webIsAvailable, From: format.After{Step: "typo"}},
	} {
		t.Run(want, func(t *testing.T) { oneCase(t, nil, expectAndKill(e)).RequireFailure(want, inexact) })
	}
}

func TestExpectDoesNotChangeWhatTheTestHasSeen(t *testing.T) {
	oneCase(t, nil, func(_ *rapid.T, c *hunttest.Cluster) {
		c.Advance(10 * time.Minute)
		c.Expect(format.Expectation{Always: "size(list('Lease')) > 0"}) // It needs the heartbeats that were left out.
	}).RequireFailure("put them into the scenario of Start", inexact)
}

func TestFailureInGoLeavesTheSavedScenarioUndecided(t *testing.T) {
	for name, test := range map[string]func(*rapid.T, *hunttest.Cluster){
		"own check": func(_ *rapid.T, c *hunttest.Cluster) { c.Always("own check", func() error { return errors.New("no") }) },
		"TestFake":  func(t *rapid.T, _ *hunttest.Cluster) { t.Errorf("no") },
	} {
		t.Run(name, func(t *testing.T) {
			oneCase(t, nil, test).RequireFailure("written in Go, so it is not decided", inexact)
			found := requireVerdict(t, loadSaved(t), reports.NotSeen)
			if len(found) != 1 || found[0].Code != "go-checks-missing" || !strings.Contains(found[0].Message, name) {
				t.Errorf("the findings are %v", found)
			}
		})
	}
}

func TestSavedScenarioHoldsOnlyIfItSaysThatItHasTheCheck(t *testing.T) {
	oneCase(t, nil, func(_ *rapid.T, c *hunttest.Cluster) {
		c.Always("holds", func() error { return nil })
		c.Kubectl("delete pod typo")
	}).RequireFailure("It has the check that failed", inexact)
	s := loadSaved(t)
	requireVerdict(t, s, reports.Failed)
	s.Spec.Steps[1].MayFail = true
	requireVerdict(t, s, reports.Held)
	s.Spec.FailedCheck = format.FailedCheck{} // Earlier releases saved this.
	requireVerdict(t, s, reports.NotSeen)
	s.Spec.Steps[1].MayFail = false
	requireVerdict(t, s, reports.Failed)
}
