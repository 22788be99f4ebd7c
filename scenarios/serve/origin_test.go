package serve

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/sim"
)

func emptyScenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("empty.yaml", []byte("{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: empty}}"))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// Moments that can be found only by running again without the clients are refused, unless they were before any client.
func TestMomentsDoNotLeaveOutClients(t *testing.T) {
	from := &origin{scenario: emptyScenario(t), options: scenarios.Options{Seed: 1}}
	for _, moment := range []string{"end", "revision 200"} {
		if _, err := from.again(t.Context(), moment, nil); err == nil || !strings.Contains(err.Error(), "only a time") {
			t.Errorf("%s: %v", moment, err)
		}
	}
}

// The head start of quickstart is enough for it, and little is left over, which would cost start-up time.
func TestHeadStart(t *testing.T) {
	s, err := library.Load("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	from := &origin{scenario: s, toItsEnd: true}
	opened, _, err := from.start(t.Context(), scenarios.Options{Seed: 1}, func(*sim.Simulation) {})
	if err != nil {
		t.Fatal(err)
	}
	if left := from.headStart() - opened.Now().Duration(); left < 0 || left > bootHeadStart {
		t.Errorf("%v are left", left)
	}
	if err := opened.Run().Close(); err != nil {
		t.Error(err)
	}
}

// The clock of a scenario with a start time does not catch up with the present, which could be years of simulated time away.
func TestStartTimeIsKept(t *testing.T) {
	s := emptyScenario(t)
	s.Spec.StartTime.Time = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	server, err := Start(t.Context(), s, Options{FromStart: true})
	if err != nil {
		t.Fatal(err)
	}
	now, err := server.Clock(t.Context())
	if err := errors.Join(err, server.Close()); err != nil || now.Time.Sub(s.Spec.StartTime.Time) > time.Minute {
		t.Errorf("the clock says %v, %v", now.Time, err)
	}
}

func TestPanicEndsTheServerWithABug(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // For the trace of the bug.
	server, err := Start(t.Context(), emptyScenario(t), Options{FromStart: true})
	if err != nil {
		t.Fatal(err)
	}
	err = server.driver.ask(t.Context(), func() {
		server.driver.session.Run().Simulation().World().After(time.Second, func() { panic("planted") })
	})
	if err != nil {
		t.Fatal(err)
	}
	_, advanced := server.Advance(t.Context(), time.Minute)
	<-server.Done()
	_, stopped := server.Stop()
	for _, err := range []error{advanced, stopped} {
		if bug := new(batch.Bug); !errors.As(err, &bug) || bug.Code != batch.CodePanic || bug.Step == 0 {
			t.Errorf("want a bug with its step, got %v", err)
		}
	}
}
