package judges

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
)

// EndedRun returns a run whose steps are done. Its cluster has the objects, and has not booted if there are none.
func EndedRun(t *testing.T, objects ...api.Object) Run {
	t.Helper()
	s, c := judgetest.With(t, objects...)
	return Run{Progress: ended{}, Simulation: s, Cluster: c, Scenario: &format.Scenario{}}
}

// Broken returns the progress of a run that could not continue.
func Broken() Progress { return ended{broken: true} }

// CutOff returns the progress of a run whose end the user has set.
func CutOff() Progress { return ended{cutOff: true} }

type ended struct{ broken, cutOff bool }

func (e ended) StepsDone() bool                 { return true }
func (e ended) Failed() bool                    { return false }
func (e ended) Undecided() bool                 { return false }
func (e ended) Settled() bool                   { return true }
func (e ended) Broken() bool                    { return e.broken }
func (e ended) Stopped() bool                   { return false }
func (e ended) HasDuration() bool               { return e.cutOff }
func (e ended) AwaitsLift() bool                { return false }
func (e ended) LastFault() sim.Time             { return 0 }
func (e ended) Closing() bool                   { return true }
func (e ended) ClosingSince() sim.Time          { return 0 }
func (e ended) Quiet() time.Duration            { return time.Minute }
func (e ended) SettleLimit() time.Duration      { return 10 * time.Minute }
func (e ended) Since(at sim.Time) time.Duration { return at.Duration() }
