// Package page adds to the sheet of a run, or of a suite, what only its HTML page has.
//
// The totals of requests and jobs, the objectives and one timeline stand beside the answer, on the first screen. For a benchmark, the
// latencies by phase take the place of the timeline. The chain of causes and the charts of latencies follow.
// Objects, events and long tables are at the end, in closed sections.
package page
