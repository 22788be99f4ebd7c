package judges_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

func TestPausesReduceTheJudgedShare(t *testing.T) {
	checks := []invariants.Coverage{{}, {Pauses: []invariants.Pause{{Duration: 5 * time.Second}, {Duration: 10 * time.Second}}}}
	if got := judges.CoverageFigures(checks, time.Minute); got[0].JudgedShare != 1 || got[1].JudgedShare != 0.75 {
		t.Errorf("got %v, want the shares 1 and 0.75", got)
	}
	if got := judges.CoverageFigures(checks, 0); got != nil {
		t.Errorf("got %v for a run that took no time", got)
	}
}
