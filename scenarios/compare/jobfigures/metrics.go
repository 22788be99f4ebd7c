package jobfigures

import (
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Metrics are about the time from the submission of the first job to the end of the last. The first decides unless another is named.
var Metrics = metricsOf(
	"waiting_seconds_mean", "waiting_seconds_p90", "waiting_seconds_max", "worst_queue_waiting_seconds", "fairness", "gpu_use", "cpu_use",
	"lost_gpu_hours", "preempted_jobs", "makespan_seconds", "completion_seconds_mean", "completion_seconds_p90", "bounded_slowdown_mean",
	"lost_cpu_hours", "cost_dollars", "energy_kilowatt_hours", "restarts", jobs.MetricUnfinished, "jobs_never_fit", "jobs",
)

// metricsOf returns rows of the catalogue with their guard.
func metricsOf(names ...string) (all []comparison.Metric) {
	for _, name := range names {
		m := comparison.MetricOf(name)
		m.Digits = min(m.Digits, mostDigits)
		if m.Better != catalogue.Neither && name != jobs.MetricUnfinished {
			m.Guard = jobs.MetricUnfinished
		}
		all = append(all, m)
	}
	return all
}

// mostDigits is enough for the cost and energy of jobs, which run for hours.
const mostDigits = 2
