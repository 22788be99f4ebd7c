package sheet

import (
	"slices"
	"strings"
	"testing"
)

func TestWhatTheUserCanFixHeadsAPassingResult(t *testing.T) {
	zone := Harm{Severity: Loss, Size: 3000, Text: "zone", Unpreventable: true}
	rollOut := Harm{Severity: Loss, Size: 40, Text: "roll-out"}
	plane := Harm{Severity: ControlPlaneOutage, Text: "control plane", Unpreventable: true}
	const last = "zone (some loss is unavoidable)"
	defect := []Note{{Role: Defect, Warning: true, Brief: "defect"}}
	for _, c := range []struct {
		sheet Sheet
		want  []string
	}{
		{Sheet{Status: Held, Harms: []Harm{zone, rollOut}}, []string{"roll-out", "reason", last}},
		{Sheet{Status: Held, Harms: []Harm{zone, plane}, Notes: defect}, []string{"defect", "reason", "control plane", last}},
		{Sheet{Status: Held, Harms: []Harm{zone}}, []string{"reason", last}},
		{Sheet{Status: Held, Harms: []Harm{plane}}, []string{"control plane", "reason"}},
		{Sheet{Status: Failed, Harms: []Harm{zone, plane, rollOut}}, []string{"reason", "roll-out", "control plane", last}},
	} {
		c.sheet.Reason, c.sheet.HarmFirst = "reason", true
		if got := c.sheet.Summary(); !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestTheFirstFindingDoesNotRepeatTheFirstLine(t *testing.T) {
	s := &Sheet{Status: Failed, Reason: "it took 6 s", Also: []string{"2 runs failed"}}
	s.Findings = []Finding{{Text: "seed 1: it took 6 s", Place: "a.yaml:3", Facts: []Fact{{Label: Cause, Text: "a pull"}}}}
	const want = "failed  it took 6 s\n  - 2 runs failed\n\n1. seed 1: cause: a pull (a.yaml:3)\n"
	if got := onScreen(t, s, Screen{}); got != want {
		t.Error(got)
	}
}

func TestAPageFoldsManySectionsAsOne(t *testing.T) {
	for sections, want := range map[int]int{3: 3, 17: 1} {
		s := &Sheet{Status: Held, Sections: slices.Repeat([]Section{{Title: "Steps", Shown: Folded, Lines: Lines("a step")}}, sections)}
		page := render(t, s.WriteHTML)
		if got := strings.Count(page, "<details>"); got != want || strings.Count(page, "a step") != sections {
			t.Errorf("%d sections are in %d folds, want all in %d", sections, got, want)
		}
	}
}
