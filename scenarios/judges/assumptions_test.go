package judges_test

import (
	"testing"

	nodev1 "k8s.io/api/node/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestHandlerIsAssumedUnlessImported(t *testing.T) {
	class := &nodev1.RuntimeClass{Handler: "runsc"}
	class.Name = "sandbox"
	run, imported := judges.EndedRun(t, class), false
	j := &judges.AssumptionsJudge{
		Run: run, LastDue: ending.NewRule(desired.NewTracker(run.Simulation, run.Cluster, nil)).LastDue,
		Inactive:     judges.NewInactive(run.Cluster, run.Simulation.Start, nil, nil),
		OnlyImported: func(reports.Ref) bool { return imported }, UnusedImages: []string{"web"},
	}
	judgetest.Want(t, j, "", "runtime-handler images-unused")
	imported = true
	judgetest.Want(t, j, "", "images-unused")
}
