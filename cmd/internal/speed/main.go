// Command speed measures the rows that README.md lists. It runs the scenarios in scenarios/speed with a build of Fauxkube and with
// the release 18a5da09, and compares their processor time. `make bench` runs it in the root of the repository.
//
//	speed [-program FILE] [-release FILE] [ROW...]
//
// The exit status is 1 if a row is beyond the limit, a run did not come to its expected verdict, or the release cannot be built.
// It is 2 for bad arguments.
//
//	rows.go     the work and the limit
//	measure.go  runs a program, and checks its verdict
//	release.go  builds the release from the git history
//	copies.go   copies both programs
//	table.go    the output
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
)

func main() {
	program := flag.String("program", "bin/fauxkube", "the `FILE` of the program to measure")
	release := flag.String("release", "", "the `FILE` of the release "+releaseName+" (default: built from the git history)")
	flag.Parse()
	chosen, err := choose(flag.Args())
	if err == nil {
		err = checkFiles(*program, *release)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(2)
	}
	if err := compare(os.Stdout, chosen, *program, *release); err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(1)
	}
}

func checkFiles(program, release string) error {
	if _, err := os.Stat(inputs); err != nil {
		return fmt.Errorf("run this in the root of the repository: %w", err)
	}
	_, err := os.Stat(program)
	if err == nil && release != "" {
		_, err = os.Stat(release)
	}
	return err
}

// compare builds the release unless it is given, and measures copies of both programs.
func compare(out io.Writer, chosen []row, program, release string) (err error) {
	if release == "" {
		if release, err = buildRelease(); err != nil {
			return fmt.Errorf("nothing was measured: %w", err)
		}
	}
	return withCopies(program, release, func(program, release string) error { return run(out, chosen, program, release) })
}

// run prints the rows that it could measure, also if others fail.
func run(out io.Writer, chosen []row, program, release string) error {
	var results []result
	var failures []error
	for _, r := range chosen {
		fmt.Fprintln(os.Stderr, "measuring", r.name)
		result := r.measure(program, release)
		if result.err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", r.name, result.err))
		}
		results = append(results, result)
	}
	return errors.Join(append(failures, printTable(out, results))...)
}
