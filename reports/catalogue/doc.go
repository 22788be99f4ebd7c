// Package catalogue is the table of metrics. It has the name, title, unit and direction of everything that a scenario can measure, for all
// commands that show, bound, sweep or rank by a metric.
//
// A [Metric] is a row of the table. A [Figure] is one number of a metric, such as a percentile, or the convergence after one step.
// Package figures has the numbers that are computed from a finished report, and the recipe "Add a figure".
//
// # Add a metric
//
// A counter, gauge or histogram of a component needs a change in two files.
//
// 1. In the component, get the metric from the registry when the component starts, and update it. Package cluster/metrics explains how.
//
// 2. Add a row to ofComponents in components.go if Kubernetes has a metric of that name, and otherwise to ofFauxkube in runs.go:
//
//	counter("scheduler_preemption_attempts_total", "attempts to preempt pods").by("instance"),
//
// Use count or amount for a gauge, latency for a histogram of times, and histogram for one of counts. by lists all labels, including those
// that the process adds, such as instance. Lower values are better unless the row says otherwise with better.
//
// 3. Run `go test ./scenarios/internal/runtests -run TestEveryMetricIsListed`. It names the metrics and labels of two runs that have no
// row. Then run `make generate`.
//
// Scenarios can then bound the metric in spec.measure and read it with metric(), and `fauxkube compare --metric` can rank by it. Baselines,
// sweeps and trends have it if the scenario measures it.
package catalogue
