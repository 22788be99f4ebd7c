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
//
// # Add a command
//
//  1. NAME.go: write the command, with its help and its own flags. Logic that is not about flags goes into a package below
//     cmd/fauxkube/internal.
//  2. commands.go: add a row. It names the help group, the inputs, the seeds, how runs are spread, and the kind of output. The shared flags
//     follow from the row, so do not declare them.
//  3. Make a sheet.Sheet of the result: the verdict with its reason, one finding for each cause, tables, and what to do next. The terminal,
//     Markdown, HTML and CSV are renderings of it, so write no printer of your own.
//  4. Call openResult of formats.go before the work, and its write afterwards. Print nothing before the verdict.
//  5. For any other file, add its flag and its kind of content to writes in the row, and open it with create. Never write a path yourself:
//     package scenarios/batch/outfile refuses to replace an input or a file of another kind, distrusts a repository's links, and removes
//     older outputs after an interrupt. A new format needs a Kind in its kind.go.
//  6. Add notes with wording.AddNotes, and give each new code a row, as package reports describes.
//  7. Write a script in testdata/script with a passing and a failing input, and update the manual as package docs describes.
package cli
