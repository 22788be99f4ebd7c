// Package cli is the command line of Fauxkube. A program of your own gets all commands by calling Main.
//
// Each command has a file (run.go, test.go, verify.go, ...) that parses flags, calls the packages below scenarios, and prints
// their results.
//
// # Exit status
//
//	0    everything held
//	1    an expectation, a measure or a guarantee failed, or something never became ready
//	2    bad files or flags; nothing ran
//	3    a bug of Fauxkube: a panic, a livelock, two runs of one seed that differ
//	130  interrupted; reports are partial and say so
//	141  standard output was closed
//
// Reports go to standard output, everything else to standard error.
package cli
