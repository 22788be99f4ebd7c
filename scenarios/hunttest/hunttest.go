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
// A failure prints the smallest scenario that shows it, which `fauxkube run` repeats. For checks that are written in Go, [FaultPlans]
// draws scenarios to run with package scenarios.
package hunttest

import (
	"context"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// T is a *testing.T, a *testing.B or a *rapid.T.
type T interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Check runs a scenario with the faults and operations of the first seeds, within hunt.DefaultBudget. It fails the test with the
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
	ctx := context.Background()
	ground := survey(t, s)
	if err := ground.Fits(o.Budget); err != nil {
		t.Fatalf("hunttest: the budget: %v", err)
	}
	h := hunt.New(ground, o)
	next := func() *hunt.Trial {
		if h.Failed() {
			return nil
		}
		return h.Next()
	}
	if err := (hunt.Here{}).Run(ctx, next, h.Done); err != nil {
		t.Fatalf("%v", err)
	}
	for _, note := range h.Omissions() {
		t.Logf("note: %s", note)
	}
	if !h.Failed() {
		for _, g := range h.Groups() {
			t.Logf("beyond the budget (%s): %v", g.Beyond, g)
		}
		if err := h.Idle(); err != nil {
			t.Fatalf("%v", err)
		}
		return
	}
	found := h.Groups()[0]
	small, err := hunt.Shrink(ctx, hunt.Here{}, found.Best, &found.Finding)
	if err != nil {
		t.Fatalf("%v: %v", found, err)
	}
	t.Fatalf("%v\n%s: %s\n\nThe smallest scenario that shows it, for fauxkube run:\n\n%s", found, found.Object, found.Message, small.File())
}

func survey(t T, s *scenarios.Scenario) *hunt.Ground {
	t.Helper()
	ground, report, err := hunt.Survey(context.Background(), s, 1)
	switch {
	case err != nil:
		t.Fatalf("%v", err)
	case !report.Held():
		t.Fatalf("%s fails without any fault: %v\n%s", s.Metadata.Name, report.Findings()[0], format.Encode(s))
	}
	return ground
}
