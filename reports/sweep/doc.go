// Package sweep evaluates and renders the runs of one scenario with several values of one setting, such as its number of nodes.
//
//	Parse     reads NAME=VALUE,VALUE,... for each axis, and puts the values in order
//	New       makes a Document of the reports: a curve for each metric, and for each check the values at which it holds
//	Document  can be written for a terminal, as Markdown, as a page and as JSON
//
// A check holds at a value only if it holds with every seed. A sweep does not interpolate: it names the last value at which a check
// holds and the first at which it fails. If no metric and no verdict depends on the value, the sweep has a finding of its own, because
// flat curves would suggest that the setting was tested.
// A value also fails if it leaves out more jobs of a table than another value does.
//
// # Two axes
//
// With two axes, each cell of the grid is a value of the Document. These values have no order, so there are no breaks and no plateaus.
// All else is evaluated as with one axis. grid.go has the words, the tables and the charts that differ.
//
// # Limits
//
// Apart from the verdict, a sweep follows each flow of work: the requests or jobs of a step, the requests to etcd alone, and the starts
// of pods (flows.go). It finds the values at which a flow loses work, and the one at which its throughput stops growing (limits.go).
// It names a saturated resource only if the report of a run has measured the shortage (shortages.go). These results are the harms of
// the sheet (harms.go). They change its first line and its colour, and never the verdict.
//
// # The largest effect
//
// The first line states the largest clear change of a main figure, unless a verdict, a loss or a limit depends on the value (effect.go).
// If the runs have splits, the sweep names the parts of that figure that have changed, and has all its parts at each value (parts.go).
//
// A Document depends only on the reports, and has no host times. Merged shards therefore give the same bytes as one whole run.
package sweep
