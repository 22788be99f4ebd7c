package hunt

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim/marks"
)

func TestFindingsWithOtherReasonsStayApart(t *testing.T) {
	o := &Outcome{}
	for seed := range uint64(2) {
		o.Findings = append(o.Findings, &Found{Tallied: reports.Tallied{Finding: pendingPod("a"), Seeds: []uint64{seed}}})
	}
	if got := o.Tally().Findings; len(got) != 2 {
		t.Errorf("got %v, want two findings", got)
	}
}

func TestInvalidTrialsAreGroupedByReason(t *testing.T) {
	f := invalidTrial("spec.steps[1].at: negative")
	if !f.Same(invalidTrial("spec.steps[2].at: negative")) || f.Same(invalidTrial("spec.timeout: too long")) {
		t.Errorf("the key is %+v", f.key())
	}
}

func TestMarksOfUpstreamBugsExist(t *testing.T) {
	for _, b := range upstreamBugs {
		if !slices.Contains(marks.Names(), b.mark) {
			t.Errorf("%s: there is no mark %q", b.name, b.mark)
		}
	}
}
