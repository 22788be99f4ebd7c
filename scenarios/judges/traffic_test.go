package judges

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

func TestLostRequestsFailUnlessExpected(t *testing.T) {
	run := EndedRun(t)
	for _, c := range []struct {
		client TrafficClient
		want   string
	}{
		{TrafficClient{}, "requests-unsent requests-failed"},
		{TrafficClient{Judged: true}, "requests-unsent"},
		{TrafficClient{Judged: true, ExpectsUnsent: true}, ""},
		{TrafficClient{MayFail: true}, ""},
	} {
		c.client.Counted = func() (*requests.Stats, sim.Time, bool) {
			return &requests.Stats{Sent: 1, Failed: 1, Unsent: 2}, 0, false
		}
		j := AtEnd((&TrafficJudge{Run: run, Clients: []TrafficClient{c.client}}).findLostRequests)
		judgetest.Want(t, j, c.want, "")
	}
}

func TestUnusedApplicationFailsOnlyAWholeRun(t *testing.T) {
	j := &TrafficJudge{Run: EndedRun(t), applications: []reports.Application{{Name: "web", Containers: 1}, {Name: "typo"}}}
	judgetest.Want(t, j, "application-unused", "")
	j.Progress = CutOff()
	judgetest.Want(t, j, "", "")
}
