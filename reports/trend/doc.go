// Package trend follows stored reports over time, and marks where a figure has changed.
//
//	Collection  takes the reports of one file after another, and keeps only their metrics
//	Document    has a curve for each metric of each scenario; it can be written for a terminal, as Markdown, as a page and as JSON
//
// As in perf-dash (kubernetes/perf-tests), the reports are evenly spaced in their order, and the percentiles of a latency share a chart.
// Unlike there, a missing value is a gap and not a zero.
//
// baseline.Curve.Shifts decides where a figure has changed. Beside the shifts of a report stands whatever else is new in it: the
// scenario, its settings, the cost table, the seeds, the build of Fauxkube, and failed runs. None of these hides a shift.
package trend
