// Command speed measures the rows that README.md lists. It runs the files in the folder scenarios with a build of Fauxkube and with
// the release cc1bcd9c, and compares their processor time. `make bench` runs it in the root of the repository.
// With -growth, it compares the build's time and memory for two sizes of each shape instead.
//
//	speed [-program FILE] [-release FILE] [ROW...]
//	speed [-program FILE] -growth [SHAPE...]
//
// The exit status is 1 if a row or shape is beyond its limit, a run did not come to its expected verdict, or the release cannot be
// built. It is 2 for bad arguments.
//
//	rows.go       the work and the limit
//	day.go        an ordinary day of a cluster; dayscenario.go makes steps of it, and daylog.go an audit log
//	questions.go  the rows that also count events and writes
//	shapes.go     ordinary inputs in two sizes, from the templates in shapes/
//	growth.go     compares these sizes
//	measure.go    runs a program, and checks its verdict
//	release.go    builds the release from the git history
//	copies.go     copies both programs
//	table.go      the output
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
	grow := flag.Bool("growth", false, "measure shapes in two sizes, and not rows")
	flag.Parse()
	measure, err := plan(*grow, flag.Args(), *program, *release)
	if err == nil {
		err = checkFiles(*program, *release)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(2)
	}
	if err := measure(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "speed:", err)
		os.Exit(1)
	}
}

// plan returns the function that measures the rows or shapes with some names.
func plan(grow bool, names []string, program, release string) (func(io.Writer) error, error) {
	if grow {
		chosen, err := chooseShapes(names)
		return func(out io.Writer) error { return measureGrowth(out, chosen, program) }, err
	}
	chosen, err := choose(names)
	return func(out io.Writer) error { return compare(out, chosen, program, release) }, err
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
