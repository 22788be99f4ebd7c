// Package judgetest provides runs for the tests of judges.
package judgetest

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/sim"
)

// Run returns a run whose steps are done. Its cluster has the objects, and has not booted if there are none.
func Run(t *testing.T, objects ...api.Object) judges.Run {
	t.Helper()
	s := sim.New(sim.Config{NoWatchdog: true})
	t.Cleanup(s.Close)
	c, err := cluster.New(s, cluster.Topology{ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1}, NodePools: []cluster.NodePool{{Name: "n", Count: 1}}})
	if err != nil {
		t.Fatal(err)
	}
	if len(objects) > 0 {
		boot := c.Boot()
		c.Operator().Go("create", func(task *sim.Task) {
			failure := boot.Await(task)
			for _, o := range objects {
				_, err := client.Create(task, c.Kubectl(), api.ResourceOf(o), o)
				failure = errors.Join(failure, err)
			}
			s.Stop(failure)
		})
		if err := s.Run(s.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	return judges.Run{Progress: ended{}, Simulation: s, Cluster: c, Scenario: &format.Scenario{}}
}

// Want compares the codes that a judge reports with lists that are separated by spaces.
func Want(t *testing.T, j judges.Reporter, wantFindings, wantNotes string) {
	t.Helper()
	findings, notes := j.Report()
	if !slices.EqualFunc(findings, strings.Fields(wantFindings), func(f reports.Finding, code string) bool { return string(f.Code) == code }) {
		t.Errorf("got the findings %v, want %q", findings, wantFindings)
	}
	if !slices.EqualFunc(notes, strings.Fields(wantNotes), func(n reports.Note, code string) bool { return string(n.Code) == code }) {
		t.Errorf("got the notes %v, want %q", notes, wantNotes)
	}
}

// Broken returns the progress of a run that could not continue.
func Broken() judges.Progress { return ended{broken: true} }

// CutOff returns the progress of a run whose end the user has set.
func CutOff() judges.Progress { return ended{cutOff: true} }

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
