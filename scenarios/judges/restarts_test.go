package judges_test

import (
	"math"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

func TestDeathsAreAFindingUntilTheyCease(t *testing.T) {
	var now sim.Time
	record := health.New(func() sim.Time { return now })
	record.Commit(commits.Change(0, nil, commits.Pod("web", commits.Ready)))
	j := judges.RestartsJudge{Record: record, Excused: func(*health.Workload, *corev1.Pod) bool { return false }}
	for i, step := range []struct {
		after   time.Duration
		ending  runtime.Ending // of the container, unless it is EndedOnRequest
		want    []reports.Code
		pending bool
	}{
		{time.Hour, runtime.EndedByFault, nil, false},
		{time.Hour, runtime.EndedByMemoryLimit, []reports.Code{"restarts-not-judged"}, true},
		{time.Hour, runtime.EndedByMemoryLimit, []reports.Code{reports.CodeNotReady}, false},
		{119 * time.Minute, runtime.EndedOnRequest, []reports.Code{reports.CodeNotReady}, false},
		{time.Minute, runtime.EndedOnRequest, []reports.Code{"restarts-ceased"}, false},
	} {
		if now = now.Add(step.after); step.ending != runtime.EndedOnRequest {
			attempt := runtime.Attempt{Pod: "web", Container: "c"}
			record.Containers().ContainerExited(runtime.Exit{Attempt: attempt, Ending: step.ending, Code: runtime.ExitKilled, Ran: step.after})
			record.Containers().ContainerStarted(attempt)
		}
		var got []reports.Code
		findings, notes := j.Report()
		for _, f := range findings {
			got = append(got, f.Code)
		}
		for _, n := range notes {
			got = append(got, n.Code)
		}
		a := judges.Agenda{Now: now, Limit: math.MaxInt64}
		if j.Pending(&a); !slices.Equal(got, step.want) || (a.Until > 0) != step.pending {
			t.Errorf("step %d: %v, pending until %v; want %v, pending: %t", i, got, a.Until, step.want, step.pending)
		}
	}
}
