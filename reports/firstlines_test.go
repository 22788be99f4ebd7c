package reports

import (
	"testing"

	"github.com/fauxkube/fauxkube/cluster/invariants"
)

func TestEachInvariantHasASentenceForItsViolation(t *testing.T) {
	for _, c := range invariants.Checks() {
		if violations[Guarantee(c.ID)] == "" {
			t.Errorf("add %s to violations", c.ID)
		}
	}
}

func TestNamesOfStepsAreQuoted(t *testing.T) {
	r := &Report{Timeline: []Step{{ID: "up"}, {ID: "up again"}, {ID: "step-1a2b", Unnamed: true, What: "kubectl drain a"}}}
	for text, want := range map[string]string{
		"step up, and step up again":           "step “up”, and step “up again”",
		"step upgrade set up a node":           "step upgrade set up a node",
		"step “up” failed":                     "step “up” failed",
		"step step-1a2b ran “kubectl drain a”": "a step ran “kubectl drain a”",
	} {
		if got := r.NameSteps(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestMeasuresAreNamedInWords(t *testing.T) {
	for metric, want := range map[string]string{
		"unavailability_seconds":   "the unavailability",
		"create_to_schedule p50":   "the p50 wait for a node",
		"nodes_launched_total":     "the number of launched nodes",
		"density: elapsed_seconds": "the duration of “density”",
	} {
		if got := (&Measure{Metric: metric}).Title(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
