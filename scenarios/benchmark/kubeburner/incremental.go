package kubeburner

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// maxIncrements limits the steps of an incremental load.
const maxIncrements = 1000

// increments returns the number of iterations of each step (pkg/burner/incremental.go). It stops after more than maxIncrements.
func (j *jobConfig) increments() []int {
	load := j.Incremental
	first := load.Start
	if first <= 0 {
		first = j.Iterations
	}
	total := max(load.Total, first)
	all := []int{first}
	for n := first; n < total && len(all) <= maxIncrements; all = append(all, n) {
		n = min(n+max(load.increase(len(all)+1, first, total), 1), total)
	}
	return all
}

// increase returns how many iterations a step adds. Steps are counted from 1.
func (l *incrementalLoad) increase(step, first, total int) int {
	if l.Pattern.Type != exponential {
		size, least := max(l.Pattern.Linear.StepSize, 1), l.Pattern.Linear.MinSteps
		if (total-first+size-1)/size < least {
			return (total - first + least - 1) / least
		}
		return size
	}
	e := l.Pattern.Exponential
	if step <= e.WarmupSteps {
		return first
	}
	if e.Base <= 0 {
		e.Base = 2
	}
	factor := 1.0
	for range step - max(e.WarmupSteps, 0) {
		factor = min(factor*e.Base, format.MaxObjects)
	}
	if e.MaxIncrease > 0 {
		return min(int(factor)*first, e.MaxIncrease)
	}
	return int(factor) * first
}

// mostIterations returns the largest number of iterations whose objects exist at a time.
func (j *jobConfig) mostIterations() int {
	if j.Incremental == nil {
		return j.Iterations
	}
	return slices.Max(j.increments())
}

// runIncrements runs the job with more and more iterations, each time from nothing and with measurements of its own. It ends the
// job's summary, adds one for each step, and returns one for what follows.
func (j *job) runIncrements(t *sim.Task, before *summary) *summary {
	d, outer := j.d, j.d.measuring
	before.End = d.run.Now()
	for _, iterations := range j.increments() {
		j.runID = d.newUUID()
		config, meta, failures := *j.jobConfig, d.metadata, len(d.failures)
		config.Iterations, meta.Increment = iterations, j.runID
		step := d.results.begin(&config, d.run.Now())
		step.Increment = j.runID
		d.startMeasuring(t, j, fmt.Sprintf("%s with %d iterations", j.title, iterations), meta)
		j.create(t, 0, iterations)
		complete := len(d.failures) == failures && j.verify(t, iterations)
		if j.Incremental.HealthCheckScript == "" {
			d.checkHealth(t)
		}
		d.stopMeasuring(t)
		if complete {
			j.collectGarbage(t)
		}
		if step.End = d.run.Now(); !complete || d.halted(t) {
			break
		}
		for _, o := range j.objects {
			o.awaited = false
		}
		d.pause(t, j.Incremental.StepDelay)
	}
	j.runID, d.measuring = d.runID, outer
	return d.results.begin(j.jobConfig, d.run.Now())
}
