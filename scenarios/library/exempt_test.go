package library_test

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// Hunts judge nearly all of the library. Before you exempt an expectation or a step, give it outsideFaults, or make it more exact.
func TestFewExpectationsAreExemptFromHunts(t *testing.T) {
	const mostExpectations, mostSteps = 12, 2
	var expectations, steps []string
	for _, name := range library.Names() {
		s, err := library.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, ignored := range s.Spec.Hunt.Ignore {
			switch {
			case slices.ContainsFunc(s.Spec.Expect, func(e format.Expectation) bool { return e.Name == ignored }):
				expectations = append(expectations, name+": "+ignored)
			case slices.ContainsFunc(s.Spec.Steps, func(s format.Step) bool { return s.Name == ignored }):
				steps = append(steps, name+": "+ignored)
			}
		}
	}
	if len(expectations) > mostExpectations {
		t.Errorf("%d expectations are exempt, want at most %d: %q", len(expectations), mostExpectations, expectations)
	}
	if len(steps) > mostSteps {
		t.Errorf("%d steps are exempt, want at most %d: %q", len(steps), mostSteps, steps)
	}
}
