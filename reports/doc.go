// Package reports has the values that describe a run: the [Report] with its findings and notes, and the [Summary] of a command.
//
// The JSON format has a version. Two runs with the same binary, scenario and seed produce identical JSON except for the
// key `host`, which contains measurements of the machine that ran the simulation. All other values are simulated:
// latencies are in virtual time, and CPU times come from the cost model.
//
// # Values and wording
//
// Everything that records or judges a run imports this package, so a change here recompiles most of the program. It therefore has only
// the sentences that are stored in JSON, such as messages and the [Answer], and the String methods of its types. Sheets, tables, first
// lines, JUnit XML and CSV are in package wording, which only commands and results import. `make lint` checks that.
//
// Any package of scenarios may import these:
//
//	reports     the values of one run
//	catalogue   the names, units and titles of metrics
//	figures     the numbers of a run that baselines, sweeps, trends and comparisons judge
//	statistics  medians, intervals and tests
//	units       durations, counts and money as text
//	layout      wrapping, shortening and quoting of text
//
// These show a result, and only commands and other results may import them:
//
//	sheet        the form of every result, and its rendering for terminals, Markdown, HTML and CSV
//	wording      the sheet, JUnit XML and CSV of runs
//	page         the charts and timelines in the HTML page of runs
//	story        the explanation of a failure that a hunt has found
//	baseline     runs compared with earlier runs
//	sweep        figures over the values of a setting
//	trend        figures over a series of stored results
//	comparison   schedulers or autoscalers compared with each other
//	openmetrics  the metrics of a run in Prometheus' format
//
// # Add a code
//
// Each finding and note has a code, a constant of the type [Code]. A released code never changes.
//
// 1. Declare the constant beside the code that reports it. It belongs in reports/codes.go only if several packages use it.
//
// 2. Add a row with the code and its meaning to the list of its subject in reports/internal/codes. The code of a finding has Kind: Finding.
//
// 3. For a note, choose its level and class in the row:
//
//   - A note is a warning unless its Level is Detail or Advice. Leave it a warning if the verdict may be wrong for this input.
//   - Its Class is Defect if the user's objects would come to harm on a real cluster. Of two defects, the earlier row is the worse.
//   - Its Class is Assumption if Fauxkube had to assume or skip something. Give such a note its Objects, which decide whether it is shown
//     in full.
//   - Note.Class overrides the row for one note. Warnings with the same Topic are printed together.
//
// 4. Run `make generate`, which writes the tables of cmd/fauxkube/docs/codes.md from the rows.
//
// `make lint` reports a code without a row. `make test` reports a row that is not used, or that is there twice.
package reports
