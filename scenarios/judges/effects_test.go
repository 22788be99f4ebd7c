package judges_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
)

func TestLongestOperationIsAwaited(t *testing.T) {
	operations := []judges.Operation{{For: time.Minute}, {For: time.Second}}
	j := &judges.LastingJudge{Run: judges.EndedRun(t), Operations: func() []judges.Operation { return operations }}
	a := judges.Agenda{Limit: sim.Time(time.Hour)}
	if j.Pending(&a); a.Until.Duration() != time.Minute {
		t.Errorf("the run waits until %v, want 1m", a.Until)
	}
	judgetest.Want(t, j, "cut-short", "")
	j.Progress = judges.CutOff()
	judgetest.Want(t, j, "", "cut-short")
}

func TestIdleFaultFailsUnlessItsStepMayFail(t *testing.T) {
	j := &judges.FaultsJudge{Run: judges.EndedRun(t), Steps: []judges.FaultStep{{Idle: []string{"no packet was sent"}}}}
	judgetest.Want(t, j, "fault-idle", "")
	j.Steps[0].MayFail = true
	judgetest.Want(t, j, "", "fault-idle")
}

func TestThrottledLoadFailsOnlyWithRequests(t *testing.T) {
	j := &judges.LoadsJudge{Summaries: []load.Summary{{}, {Received: true}, {Received: true, Short: time.Minute}}}
	judgetest.Want(t, j, "load-idle", "load-throttled")
	j.HasRequests = true
	judgetest.Want(t, j, "load-idle load-throttled", "")
}

func TestScheduleThatEndsBeforeRequestsIsNoted(t *testing.T) {
	j := &judges.SchedulesJudge{All: []judges.Schedule{{Repetitions: fault.Repetitions{OutOfWork: true}}}}
	judgetest.Want(t, j, "", "schedule-fired")
	j.Endless = "requests"
	judgetest.Want(t, j, "", "schedule-ended")
}

func TestNotesOfDocumentsNameStepAndSource(t *testing.T) {
	given := []reports.Note{{Subject: "chaos.spec.mode"}}
	j := &judges.DocumentsJudge{All: []judges.Document{{Step: "s", Field: "chaos.", Source: "a.yaml: ", Notes: given}}}
	if _, notes := j.Report(); len(notes) != 1 || notes[0].Subject != "s/a.yaml: spec.mode" {
		t.Errorf("got %+v", notes)
	}
}
