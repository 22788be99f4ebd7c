package baseline

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestABaselineWithoutTheMeterIsNamed(t *testing.T) {
	with := func(instructions uint64) []*reports.Report {
		operator := reports.Controller{Image: "operator", Work: reports.Work{Instructions: instructions}}
		return []*reports.Report{{Scenario: reports.Scenario{Name: "web"}, Seed: 1, Controllers: []reports.Controller{operator}}}
	}
	for before, want := range map[uint64]bool{0: true, 500: false} {
		notes := Compare(with(before), with(500), DefaultThreshold).Tally().Notes
		if slices.ContainsFunc(notes, func(n reports.Note) bool { return strings.Contains(n.Message, "did not meter operator") }) != want {
			t.Errorf("with %d instructions in the baseline, the notes are %v", before, notes)
		}
	}
}
