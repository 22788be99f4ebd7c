// Command speed prints the table of cmd/fauxkube/docs/speed.md. It runs the scenarios in scenarios/speed with a build of Fauxkube and with
// the release 8ec1a8b, and compares their processor time and peak memory. `make bench` runs it in the root of the repository.
//
//	speed [-program FILE] [-release FILE] [ROW...]
//
// The exit status is 1 if a run did not come to its expected verdict, and 2 for bad arguments. A missed goal is only shown.
//
//	rows.go     the work and the goals
//	measure.go  runs a program, and checks its verdict
//	release.go  builds the release from the git history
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
	if err := run(os.Stdout, chosen, *program, *release); err != nil {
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

// run prints the rows that it could measure, also if others fail.
func run(out io.Writer, chosen []row, program, release string) (err error) {
	if release == "" && needRelease(chosen) {
		if release, err = buildRelease(); errors.Is(err, errNoHistory) {
			defer fmt.Fprintf(out, "\nThe release was NOT RUN: %v.\n", errNoHistory)
		} else if err != nil {
			return err
		}
	}
	var results []result
	var failures []error
	for _, r := range chosen {
		fmt.Fprintln(os.Stderr, "measuring", r.name)
		result, err := r.measure(program, release)
		if err != nil {
			result.failed, failures = true, append(failures, fmt.Errorf("%s: %w", r.name, err))
		}
		results = append(results, result)
	}
	return errors.Join(append(failures, printTable(out, results))...)
}
