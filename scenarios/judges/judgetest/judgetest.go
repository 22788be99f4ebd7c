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
	"github.com/fauxkube/fauxkube/sim"
)

// With returns a cluster that has the objects. It has not booted if there are none.
func With(t *testing.T, objects ...api.Object) (*sim.Simulation, *cluster.Cluster) {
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
	return s, c
}

// reporter is judges.Reporter. The tests inside of package judges import this package, so it cannot import that one.
type reporter interface {
	Report() ([]reports.Finding, []reports.Note)
}

// Want compares the codes that a judge reports with lists that are separated by spaces.
func Want(t *testing.T, j reporter, wantFindings, wantNotes string) {
	t.Helper()
	findings, notes := j.Report()
	if !slices.EqualFunc(findings, strings.Fields(wantFindings), func(f reports.Finding, code string) bool { return string(f.Code) == code }) {
		t.Errorf("got the findings %v, want %q", findings, wantFindings)
	}
	if !slices.EqualFunc(notes, strings.Fields(wantNotes), func(n reports.Note, code string) bool { return string(n.Code) == code }) {
		t.Errorf("got the notes %v, want %q", notes, wantNotes)
	}
}
