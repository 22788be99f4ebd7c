package judges_test

import (
	"math"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

func TestACronJobNeedsOneCompletedJob(t *testing.T) {
	for name, c := range map[string]struct {
		jobs            health.Jobs
		findings, notes int
		pending         bool
	}{
		"completed":                {health.Jobs{Started: 1, Completed: 1, CompletedSince: 15}, 0, 0, false},
		"retried after completion": {health.Jobs{Started: 2, Completed: 1, CompletedSince: 15, FailedAttempts: 3}, 0, 0, false},
		"completed before a fault": {health.Jobs{Started: 1, Completed: 1, CompletedSince: 5}, 0, 0, true},
		"new template":             {health.Jobs{HadOtherTemplate: true}, 0, 1, true},
		"replaced once":            {health.Jobs{Started: 2, Completed: 1, CompletedSince: 15, Replaced: 1, LostSince: 20}, 0, 0, true},
		"replaced during a fault":  {health.Jobs{Started: 2, Replaced: 2, LostSince: 5}, 1, 0, true},
		"replaced afterwards":      {health.Jobs{Started: 2, Replaced: 2, LostSince: 20}, 1, 0, false},
		"only failed attempts":     {health.Jobs{Started: 1, FailedAttempts: 2}, 1, 0, true},
	} {
		w := &health.Workload{Owner: health.Owner{Object: &batchv1.CronJob{Spec: batchv1.CronJobSpec{Schedule: "* * * * *"}}}, Jobs: &c.jobs}
		j := judges.CronJobsJudge{
			CronJobs: []*health.Workload{w}, Start: time.Unix(0, 0).UTC(), Disturbed: 10,
			Excused: func(api.Object) bool { return false },
		}
		a := judges.Agenda{Now: sim.Time(time.Hour), Limit: math.MaxInt64}
		j.Pending(&a)
		if findings, notes := j.Report(); len(findings) != c.findings || len(notes) != c.notes || (a.Until > 0) != c.pending {
			t.Errorf("%s: %v, %v, pending until %v", name, findings, notes, a.Until)
		}
	}
}
