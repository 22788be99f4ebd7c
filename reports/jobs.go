package reports

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// ReplayedJobs is what became of the table of jobs that a step has replayed.
type ReplayedJobs struct {
	Step  string `json:"step"`
	Trace string `json:"trace"`
	// Metrics have the names that they have in comparisons.
	Metrics map[string]float64 `json:"metrics"`
	// Waiting divides the mean waiting time among its causes.
	Waiting []JobWaiting `json:"waiting,omitempty"`
}

// JobWaiting is the part of the mean waiting time that has one cause.
type JobWaiting struct {
	Cause   string  `json:"cause"`
	Title   string  `json:"title"`
	Seconds float64 `json:"seconds"`
}

// causes names those of the waiting time, or returns nothing.
func (j ReplayedJobs) causes() []string {
	var parts []string
	for _, w := range j.Waiting {
		parts = append(parts, w.Title+" "+units.Seconds(w.Seconds))
	}
	if len(parts) == 0 {
		return nil
	}
	return []string{"why jobs waited: " + strings.Join(parts, "; ")}
}

// String returns the main figures, in several lines.
func (j ReplayedJobs) String() string { return strings.Join(j.Sentences(), "\n") }

// Sentences returns the lines of String.
func (j ReplayedJobs) Sentences() []string {
	m := j.Metrics
	seconds := func(name string) string { return units.Seconds(m[name]) }
	finished := m["jobs"] - m["jobs_never_fit"] - m["jobs_unfinished"]
	count := fmt.Sprintf("%s: %.0f of %s finished in %s",
		j.Trace, finished, units.Count(int(m["jobs"]), "job"), seconds("makespan_seconds"))
	if n := m["jobs_never_fit"]; n > 0 {
		count += fmt.Sprintf("; %.0f can never fit", n)
	}
	if finished == 0 {
		return []string{count}
	}
	lost := fmt.Sprintf("%.2f CPU hours", m["lost_cpu_hours"])
	if hours, ok := m["lost_gpu_hours"]; ok {
		lost = fmt.Sprintf("%.2f GPU hours", hours)
	}
	return append([]string{
		count,
		fmt.Sprintf("mean waiting time %s, completion time %s, bounded slowdown %.2f; fairness %.0f %%",
			seconds("waiting_seconds_mean"), seconds("completion_seconds_mean"), m["bounded_slowdown_mean"], m["fairness"]),
		fmt.Sprintf("%s, %s lost; nodes in use: an estimated %s",
			units.Count(int(m["preempted_jobs"]), "preemption"), lost, units.Dollars(m["cost_dollars"])),
	}, j.causes()...)
}
