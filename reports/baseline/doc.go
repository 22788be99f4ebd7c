// Package baseline compares runs with earlier runs of the same scenarios, to find what a change has made worse.
//
//	Compare            compares scenario by scenario, on the seeds that both sides have
//	Confirm            does so too, and runs more seeds if there are too few for a verdict
//	CompareCandidates  is Compare for each candidate of two comparisons
//	Curves             the metrics of several groups of runs, for sweeps and trends; Curve.Shifts finds where one has changed
//	Result             what changed, what is worse, and what could not be compared; Result.Sheet and Result.Page show it
//
// # When a metric is worse
//
// Simulated figures repeat with the seed. If the scenario, its files and its settings are unchanged, all of figures.Raw must be
// equal: any difference comes from the simulator or a plugin, and fails the comparison. Metrics are the figures that can be worse:
// package figures has their table.
// Runs with real controllers need not be equal: their code may have changed, and they may race. The next rules apply to them.
//
// A change of the inputs usually also shifts random delays, which adds noise. A metric is then worse only if all of this is true:
//
//   - The median change on the same seed exceeds the threshold. Very small absolute changes do not count (figures.Description.Least).
//     With the same settings, a latency of the control plane must change by more than the time of a write (leastOverlap).
//   - The 95 % confidence interval of that median does not reach zero.
//   - Wilcoxon's signed-rank test yields p <= 0.001. With 8 to 10 seeds, which are too few for that, all seeds must agree.
//
// The median hides a regression in a minority of seeds, so a significant number of outliers also fails (outliers.go). A
// worsening that is not significant gets a note.
//
// The range in "8 seeds, from 42 % to 58 %" has the least and the greatest change of one seed, each relative to the baseline's value for
// that seed. There is no range if the baseline lacks a seed.
//
// Success rates are compared by their error rates. A stage of a pod's start may get slower if the whole start gets faster.
//
// # Fewer than 8 seeds
//
// With fewer than 8 seeds, a metric is a suspect if its median is worse by more than the threshold, or if it has outliers. A result
// with a suspect is not decided. Confirm runs more seeds of the later version, and the rules above apply once there are 8. A seed that
// the baseline lacks is compared with the baseline's median, and clears the suspect if it is not worse. Compare and Curve.Shifts use
// such seeds too if the later runs have them.
//
// The baseline cannot be run again, and its few seeds may have been lucky. If the spread of the later seeds explains the difference, the
// metric stays a suspect (mayBeLuck in seeds.go).
//
// # Other rules
//
// A lower bound is compared if it exceeds the other run's value, and equal bounds count as unchanged. The result is not decided if a
// metric is not shown to be worse, but would be with some of the values that its bounds allow (bounds.go).
//
// False alarms were measured by comparing the library's scenarios with themselves under other seeds: 1 % with 12 or more
// seeds, and 4 % with 8.
//
// Host time is compared in the same way but never fails the comparison, because it depends on the machine and its load.
//
// # More work
//
// If the inputs have changed, totals such as API requests may grow with the pods and nodes that the new inputs ask for (work.go). The
// measured values are shown, but the rules above judge them after that growth has been divided out.
//
// Each resource of each client has its own allowance. With one factor for a whole client, more pods would hide more heartbeats.
// Created pods alone are no measure of work: pods that are replaced more often would then excuse their own requests.
//
// Times that users feel, such as convergence and the whole start of a pod, get no allowance.
//
// # What has changed
//
// A result names the settings that differ (settings.go). If both sides have the splits of a time, it also names the parts that account
// for most of a clear change (parts.go). Neither decides the verdict.
//
// # Which edit is to blame
//
// If the command can run both versions (oldversion.go), it can also run those in between. Result.Blame undoes all edits, and then ever
// fewer, as long as the scenario is not worse than in the old version (blame.go). The edits that remain are a culprit. It has one finding
// for all regressions and failures that are gone without it, in all scenarios (culprits.go). What has no culprit keeps its own finding.
// A scenario first tries the culprits of others.
//
// # Pages
//
// As in perf-dash (kubernetes/perf-tests) and in k6's report (grafana/xk6-dashboard), the percentiles of a latency share a chart.
package baseline
