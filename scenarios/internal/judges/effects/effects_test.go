package effects

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
)

func TestLongestOperationIsAwaited(t *testing.T) {
	j := &Lasting{Run: judgetest.Run(t), Operations: func() []Operation { return []Operation{{For: time.Minute}, {For: time.Second}} }}
	a := judges.Agenda{Limit: sim.Time(time.Hour)}
	if j.Pending(&a); a.Until.Duration() != time.Minute {
		t.Errorf("the run waits until %v, want 1m", a.Until)
	}
	judgetest.Want(t, j, "cut-short", "")
	j.Progress = judgetest.CutOff()
	judgetest.Want(t, j, "", "cut-short")
}

func TestIdleFaultFailsUnlessItsStepMayFail(t *testing.T) {
	j := &Faults{Run: judgetest.Run(t), Steps: []FaultStep{{Idle: []string{"no packet was sent"}}}}
	judgetest.Want(t, j, "fault-idle", "")
	j.Steps[0].MayFail = true
	judgetest.Want(t, j, "", "fault-idle")
}
