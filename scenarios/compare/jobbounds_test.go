package compare

import (
	"slices"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

func TestUnfinishedJobsMakeTheirTimesLowerBounds(t *testing.T) {
	for _, state := range []jobs.State{jobs.Finished, jobs.NeverFits, jobs.Unfinished} {
		job := &jobs.Job{Name: "train", Members: 1, Duration: time.Minute}
		var run comparison.Run
		addJobs(&run, &jobs.Outcome{Records: []jobs.Record{
			{Job: job, State: jobs.Finished, End: time.Minute}, {Job: job, State: state, End: time.Minute},
		}})
		i := slices.IndexFunc(run.Measures, func(m catalogue.Measure) bool { return m.Metric == "makespan_seconds" })
		if i < 0 || run.Measures[i].AtLeast != (state == jobs.Unfinished) {
			t.Errorf("%s: %+v", state, run.Measures)
		}
	}
}
