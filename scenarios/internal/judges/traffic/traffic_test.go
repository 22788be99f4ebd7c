package traffic

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/judgetest"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

func TestLostRequestsFailUnlessExpected(t *testing.T) {
	run := judgetest.Run(t)
	for _, c := range []struct {
		client Client
		want   string
	}{
		{Client{}, "requests-unsent requests-failed"},
		{Client{Judged: true}, "requests-unsent"},
		{Client{Judged: true, ExpectsUnsent: true}, ""},
		{Client{MayFail: true}, ""},
	} {
		c.client.Counted = func() (*requests.Stats, sim.Time, bool) {
			return &requests.Stats{Sent: 1, Failed: 1, Unsent: 2}, 0, false
		}
		j := judges.AtEnd((&Judge{Run: run, Clients: []Client{c.client}}).findLostRequests)
		judgetest.Want(t, j, c.want, "")
	}
}

func TestUnusedApplicationFailsOnlyAWholeRun(t *testing.T) {
	j := &Judge{Run: judgetest.Run(t), applications: []reports.Application{{Name: "web", Containers: 1}, {Name: "typo"}}}
	judgetest.Want(t, j, "application-unused", "")
	j.Progress = judgetest.CutOff()
	judgetest.Want(t, j, "", "")
}
