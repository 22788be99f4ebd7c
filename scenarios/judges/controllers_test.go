package judges

import (
	"net/http"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
)

func TestNamedControllerMustStart(t *testing.T) {
	j := &ControllersJudge{Run: EndedRun(t)}
	judgetest.Want(t, j, "", "")
	j.Scenario.Spec.Controllers = []string{"operator"}
	judgetest.Want(t, j, "controller-absent", "")
}

func TestEndStateIsAwaitedLastAndThenFound(t *testing.T) {
	w := &WritesJudge{Run: EndedRun(t), Patience: time.Hour}
	w.Scenario.Spec.EndState = []format.ObjectState{{Object: "configmap/default/web", Count: 1}}
	w.Subscribe()
	for _, c := range []struct{ before, want time.Duration }{{time.Second, time.Second}, {0, endStatePeriod}} {
		a := Agenda{Limit: sim.Time(time.Hour), Until: sim.Time(c.before)}
		if w.Pending(&a); a.Until.Duration() != c.want {
			t.Errorf("the run waits until %v, want %v", a.Until, c.want)
		}
	}
	j := AtEnd(w.CheckEndState)
	judgetest.Want(t, j, "end-state-differs", "")
	w.Progress = Broken()
	judgetest.Want(t, j, "", "")
}

func TestALongBackOffHidesNoInvalidWrite(t *testing.T) {
	const minute = sim.Time(time.Minute)
	x := containers.Rejection{Status: http.StatusUnprocessableEntity, InARow: 18, First: minute, Last: 5 * minute}
	if !staysInvalid(x, 2*minute, 11*minute) {
		t.Error("a write after the last step does not count")
	}
	if staysInvalid(x, 6*minute, 11*minute) {
		t.Error("writes count although they stopped before the last step")
	}
	if x.LongestPause = 5 * time.Second; staysInvalid(x, 5*minute, 6*minute) {
		t.Error("frequent writes count although a step has ended them")
	}
	if x.LongestPause = 2 * time.Minute; !staysInvalid(x, 5*minute, 6*minute) {
		t.Error("a write whose next attempt is not yet due does not count")
	}
}
