// Package figures turns the report of a run into the numbers that baselines, sweeps, trends and comparisons judge.
//
//	Table    has a row for each figure, or for each family of figures, such as the convergence after each step
//	Read     returns the values of one run that some commands show
//	Metrics  describes the figures of comparisons, for their documents and for `fauxkube list metrics`
//	Raw      lists every number of a report as it is stored there, without a direction or a title
//
// The package has values only. Each command has its own statistics, JSON and wording.
//
// # Add a figure
//
// A figure that can be computed from a [reports.Report] needs one row and one function, both in this package.
//
// 1. Write the function, in table.go or in the file of related figures. It returns false if the run has no such value, for example because
// an older release wrote the report. A comparison leaves out a candidate's figure unless all of its seeds have a value.
//
//	func warnings(r *reports.Report) (count float64, measured bool) {
//		for _, e := range r.Events {
//			if e.Type == "Warning" {
//				count += float64(e.Count)
//			}
//		}
//		return count, true
//	}
//
// 2. Add the row at the end of [Table] in table.go. [Description] explains the fields.
//
//	{
//		Name: "warning_events", Title: "warnings", Help: "Events of type Warning", Better: lower, Least: 1,
//		Main: true, In: Everywhere, Read: single(warnings),
//	},
//
// Name is stored in JSON, so it must not change later. Use base units, such as [Seconds], and set Digits if the value has decimals.
// Without Better, a change is never a regression, and comparisons have the figure only in JSON and CSV. Without Main, the figure is in the
// JSON of sweeps and trends, but is not drawn by default.
//
// 3. Add a case with a small report to TestValues in figures_test.go, and run `go test ./reports/figures`.
//
// 4. Run `make generate`, which rewrites the samples of the manual and the expected outputs that now have the figure.
//
// The figure is then judged by `fauxkube test --baseline`, has a curve in sweeps and trends, is listed by `fauxkube list metrics`, and can
// rank candidates with `fauxkube compare --metric warning_events`.
//
// # Other cases
//
// Comparisons of traces and of tables of jobs have no reports, so they lack the figure. So do comparisons that replay a history, and those
// that only place the pods of an imported cluster, because they show only what the real cluster can be measured by too.
//
// For a value for each step, client or application, write Figure.Read without single, as missedFaults does, and use In: [OfRuns].
// Comparisons need to know their names before the runs.
//
// To let scenarios bound the figure in spec.measure, add [Measures] to In, and a row of the same name to ofRuns in
// reports/catalogue/runs.go. Comparisons and `fauxkube list metrics` then take the description from there.
//
// If the report lacks the data, first add a field to it, and a line to [Raw]. The tests of package baseline name the fields that Raw lacks.
//
// A number that a component counts needs no figure: see "Add a metric" in package catalogue.
package figures
