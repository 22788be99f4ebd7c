package scenarios

import (
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
)

// describeState tells a batch.Observer how far the run has come. What says most about the rest comes first, because a terminal cuts it.
func (r *run) describeState() string {
	name := fmt.Sprintf("seed %d", r.options.Seed)
	if r.options.writesNothing {
		name += " again, for the causes"
	}
	if r.options.experiment != nil {
		name = "an experiment for the causes"
	}
	parts := []string{name}
	if r.current != nil {
		parts = append(parts, r.describeRunningStep())
	}
	parts = append(parts, r.describeTime())
	var pods []string
	for _, phase := range r.phases.Counts() {
		pods = append(pods, units.Grouped(int64(phase.Count))+" "+phase.Phase)
	}
	if len(pods) > 0 {
		parts = append(parts, "pods "+strings.Join(pods, ", "))
	}
	return strings.Join(parts, ", ")
}

func (r *run) describeRunningStep() string {
	if jobs := r.current.EndedJobs(); jobs != "" {
		return jobs
	}
	ended := 0
	for _, s := range r.steps {
		if s.HasEnded {
			ended++
		}
	}
	return fmt.Sprintf("%d of %s done", ended, units.Count(len(r.steps), "step"))
}

// longestNamedLimit leaves out the limits that only guard against an endless run.
const longestNamedLimit = 24 * time.Hour

func (r *run) describeTime() string {
	now := r.now().Round(time.Second)
	limit := r.options.Duration
	if limit == 0 {
		limit = r.since(r.limit).Round(time.Second)
	}
	limitMoves := now > limit || r.work.IsReplaying() && hasDefaultTimeout(r.plan.Scenario)
	switch {
	case !r.started:
		return fmt.Sprintf("booting, %v simulated", now)
	case limitMoves, limit > longestNamedLimit:
		return fmt.Sprintf("%v simulated", now)
	}
	return fmt.Sprintf("%v of at most %s simulated", now, units.ShortClock(limit))
}
