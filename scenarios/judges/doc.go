// Package judges judges a run without the scenario having asked. Each [Judge] decides one question, and its files begin with its name.
// The reasons why an object is reported (reasons.go) and the objects that may be unready (tolerance.go) are shared with package
// diagnosis, and so is the review of objects without an effect (review.go).
//
// Package ending decides when a run may end. Packages expectations and measures check what the scenario itself asks for, and verdict makes
// the figures and the outcome of the report.
//
// # Add a judge
//
// A judge decides one question about every run, such as "do containers keep dying?". It returns findings, which fail the run, and notes.
//
//  1. NAME.go: implement [Judge]. Observe sees each commit, Pending says what the run must wait for, and Report returns the result.
//     rejections.go is an example. A judge that only looks at the end needs only Report.
//  2. scenarios/judgetable.go: add a row. Its place decides the order of the findings, and judgeRow describes its columns. If the judge's
//     fields do not fit into the row, fill them in a function of scenarios/newjudges.go.
//  3. Add its codes, as package reports describes.
//  4. NAME_test.go: test it with package judgetest, with and without the problem. Check the code, not the message.
//
// A finding's Message is only for people: put what a program needs into Objects, Reason, Subject and Value. Keep times, counts and
// generated names out of Subject and Reason, because the findings of many seeds are grouped by them. scenarios/questions.go says which
// question a finding raises about its origin.
//
// The row of diagnosis.Judge reports objects that are not ready, stopped or stale components, missing routes, and orphans. It also asks
// RestartsJudge and CronJobsJudge, which help ending.Rule to decide when a run may end.
package judges
