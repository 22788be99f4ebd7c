// Package comparison evaluates and renders comparisons of schedulers.
//
// A Run contains the measurements of one scheduler for one scenario and seed. A Document contains all runs of a
// comparison and the results:
//
//	rows       {scheduler, scenario, seed, metric, at, value}: the raw data, for other tools
//	summaries  the median with its confidence interval, the mean and the standard deviation for each scheduler
//	verdicts   for each pair of schedulers and each metric with a better direction: the differences for equal seeds, their
//	           significance, and a sentence that says which scheduler is better and by how much, or that the data can't tell
//
// All results depend only on the rows and the findings, not on the order of the runs. A comparison that was interrupted and resumed, or
// distributed over several machines and merged, therefore produces an identical document. The only exceptions are the
// keys `host` and `host_runs`, which contain measurements of the machines.
//
// Every output for people is a rendering of Document.Sheet, which the types view, prose, plots and jobsView make.
// It begins with the winner (headline.go), and with a table of how each
// candidate does against the baseline. The evidence and the method (sections.go) need a verbose terminal.
// The scenario's own measures come first, and power and energy only on request (shown.go). CSV is not a rendering: it has the rows.
// If the scenarios are points of curves, pointsView makes the sheet instead: who is best where, and a table for each curve.
//
// # When a scheduler is better
//
// A scheduler is better than another one if two conditions are met: the 95 % confidence interval of the
// median difference does not contain zero, and Wilcoxon's signed-rank test yields p < 0.05. The interval
// alone would not allow for the number of pairs that are compared, and the test alone ignores the size of the difference.
//
// A scheduler whose runs have findings cannot be better in any metric. Nor can one that leaves more pods without a node than another, in
// the metrics that this would improve, such as cost. Such schedulers are ranked last (exclusions.go). That includes a scheduler that is
// ahead in the use of nodes while its pods wait longer for one (podtime.go).
//
// A verdict that has read a lower bound counts only if the better scheduler is ahead in each such seed, whatever the true values are.
// Otherwise the comparison may have no winner, and is then not decided (unknown.go).
//
// On a replayed history, a lead must also exceed the error of the unchanged replay in that metric (replay.go).
//
// When many schedulers are compared, some pairs differ by chance, so p is corrected with statistics.StepDown. Holm's correction was
// rejected: with six schedulers and ten seeds it needs a lead on every seed. A pooled variance was too, because one erratic scheduler
// would hide all other differences.
//
// Runs may bring lower bounds of their metrics. These become a row of the ranking, and take no part in verdicts (bound.go).
//
// An exact replay, and seeds that all give the same values, are one observation (sample.go). The values then decide, without a test.
package comparison
