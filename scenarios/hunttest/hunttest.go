// Package hunttest hunts in Go tests: for faults that break a scenario, on clusters and with workloads that are drawn.
//
//	func TestShopSurvives(t *testing.T) {
//		all, err := scenarios.Load("shop.yaml")
//		...
//		hunttest.Check(t, all[0], 50)
//	}
//
// With rapid, the cluster and what runs on it can be drawn as well:
//
//	rapid.Check(t, func(t *rapid.T) {
//		hunttest.Check(t, hunttest.Scenarios().Draw(t, "scenario"), 3)
//	})
//
// A failure prints the smallest scenario that shows it, which `fauxkube run` repeats.
//
// To write the actions and the checks in Go, use [Property]. `fauxkube help properties` is its guide.
package hunttest

import (
	"context"
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
)

// T is a *testing.T, a *testing.B or a *rapid.T.
type T interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Check runs a scenario with the faults and operations of the first seeds, within plans.DefaultBudget. It fails the test with the
// first thing that breaks.
func Check(t T, s *scenarios.Scenario, seeds int) {
	t.Helper()
	var o hunt.Options
	for seed := range uint64(seeds) {
		o.Seeds = append(o.Seeds, seed+1)
	}
	CheckWith(t, s, o)
}

// CheckWith is Check with options. They must name seeds: a hunt without them does not end.
func CheckWith(t T, s *scenarios.Scenario, o hunt.Options) {
	t.Helper()
	if len(o.Seeds) == 0 {
		t.Fatalf("hunttest: the options name no seeds")
	}
	o.FailFast, o.Stories = true, max(o.Stories, 1)
	outcome, err := hunt.Run(context.Background(), s, o)
	if bug := new(batch.Bug); errors.As(err, &bug) {
		t.Fatalf("%v\n%s", err, bug.Stack)
	} else if err != nil {
		t.Fatalf("%v", err)
	}
	for _, note := range outcome.Tally().Notes {
		t.Logf("note: %s", note.Message)
	}
	for _, f := range outcome.Findings {
		if f.Excuse != "" {
			t.Logf("%s: %s", f.Excuse, f.Title)
		}
	}
	if outcome.Failed() {
		t.Fatalf("%s", failure(s, outcome))
	}
}

// failure describes the first finding of a hunt that failed.
func failure(s *scenarios.Scenario, o *hunt.Outcome) string {
	switch {
	case len(o.Findings) == 0 || o.Findings[0].Excuse != "":
		return o.Idle.Error()
	case o.Hunt == nil:
		return failsAnyway(s, o.Survey)
	case o.Findings[0].Shrunk == nil:
		return o.Findings[0].Title
	}
	f := o.Findings[0]
	return fmt.Sprintf("%s\n%s: %s\n\nThe smallest scenario that shows it, for fauxkube run:\n\n%s", f.Title, f.Object, f.Shrunk.Finding.Message, redacted(f.Shrunk.File()))
}

func failsAnyway(s *scenarios.Scenario, report *reports.Report) string {
	return fmt.Sprintf("%s fails without any fault: %v\n%s", s.Metadata.Name, report.Findings()[0], redacted(string(format.Encode(s))))
}

// redacted returns a scenario without the values of its Secrets and the free text of its objects, which don't belong in the log of a test.
func redacted(scenario string) string {
	var set secrets.Set
	set.Scan(scenario)
	return set.Redact(freetext.MaskScenario(scenario))
}

func survey(t T, s *scenarios.Scenario) *plans.Ground {
	t.Helper()
	ground, report, err := plans.Survey(context.Background(), s, 1)
	switch {
	case err != nil:
		t.Fatalf("%v", err)
	case !report.Held():
		t.Fatalf("%s", failsAnyway(s, report))
	}
	return ground
}
