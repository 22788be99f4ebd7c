package hunt

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

func TestUnknownLossesAreNoFindingOfAHunt(t *testing.T) {
	unknown := reports.Finding{Source: reports.SourceStep, Code: reports.CodeUnknownInput, Object: "calm", Message: "why", Undecided: true}
	later := reports.Finding{Source: reports.SourceStep, Code: reports.CodeStepNotStarted, Object: "next", Undecided: true}
	var r trials.Result
	if trials.ReadFindings(&r, []reports.Finding{unknown, later}, findings.Checks{}); r.Finding != nil || r.Unknown["calm"] != "why" {
		t.Fatalf("found %+v, and %v is unknown", r.Finding, r.Unknown)
	}
	h, _ := huntOver(t, strings.Replace(served, "%s", "", 1), nil)
	h.Tried = 1
	h.countOmissions(&r)
	if err := h.Idle(); err == nil || !strings.Contains(err.Error(), `no run could judge "calm": why`) {
		t.Errorf("got %v, want an error about calm", err)
	}
}
