// Package wording shows runs to people. It turns the values of package reports into sheets, JUnit XML and CSV.
//
// No verdict depends on this package. Only commands and results import it, so a change of a sentence here recompiles nothing that
// simulates or judges a run.
//
//	RunSheet, SuiteSheet           the whole result of one run, or of several scenarios and seeds
//	SheetFindings, SheetCause      the findings of a run, one for each cause, for the sheet of another command
//	AddNotes, AddNotesOfVerdict    notes for any sheet, each by its level and class
//	Harms                          what went badly in a run, whether or not it failed
//	WriteJUnit, WriteSummaryJUnit  JUnit XML of runs, and of the summary of any command
//	WriteCSV, WritePodsCSV         the numbers of runs, and their pods
//
// # Where a sentence comes from
//
//	firstlines.go              the heading of a run or a suite
//	findings.go                the order of the findings, and what each affects
//	cause.go, evidence.go      the cause of a finding, what experiments have shown, and advice
//	violations.go              the sentence for each violated guarantee
//	harms.go, historyharms.go  the harms
//	notes.go, basis.go         which notes are shown in full
//	run.go, suite.go           the order of the sections
//	details.go                 the tables of --verbose
//
// The message of a finding or a note is stored in JSON. It is written by the code that reports it, and not here.
//
// The tests render small reports that they build themselves, and run no simulation. After a change of wording, run `make generate`,
// which rewrites the expected outputs.
package wording
