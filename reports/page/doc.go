// Package page adds to the sheet of a run, or of a suite, what only its HTML page has.
//
// The objectives and one timeline stand beside the answer, on the first screen. The chain of causes and the charts of latencies follow.
// Objects, events and long tables are at the end, in closed sections.
package page
