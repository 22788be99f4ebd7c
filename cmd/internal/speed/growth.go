package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

const (
	// largeScale is the large size of a shape, as a multiple of its usual size.
	largeScale = 10
	// mostGrowth is the most that processor time and memory may grow by at that size.
	mostGrowth = 13
)

// growth is what a program took for the two sizes of a shape.
type growth struct{ usual, large usage }

func (g growth) time() float64 { return g.large.cost() / g.usual.cost() }

// memory is 0 if the system does not report it.
func (g growth) memory() float64 {
	return float64(g.large.peakBytes) / float64(max(g.usual.peakBytes, 1))
}

// chooseShapes returns the shapes with these names, or all if there are no names.
func chooseShapes(names []string) ([]shape, error) {
	if err := checkNames("shape", names, shapes, func(s shape) string { return s.name }); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(shapes), func(s shape) bool { return len(names) > 0 && !slices.Contains(names, s.name) }), nil
}

// measureGrowth prints the shapes that it could measure, also if others fail.
func measureGrowth(out io.Writer, chosen []shape, program string) error {
	table := [][]string{{"SHAPE", "USUAL SIZE", "TEN TIMES THAT", "TIME", "MEMORY", "RESULT"}}
	var failures []error
	for _, s := range chosen {
		fmt.Fprintln(os.Stderr, "measuring", s.name)
		attempts, err := s.measure(program)
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", s.name, err))
		}
		table = append(table, growthCells(s.name, attempts, err))
	}
	_, err := fmt.Fprintln(out, strings.Join(sheet.Align(table, nil, math.MaxInt32), "\n"))
	return errors.Join(append(failures, err)...)
}

// measure makes attempts until one is within the limit. It returns none if a run had an unexpected verdict.
func (s shape) measure(program string) (attempts []growth, err error) {
	for range maxAttempts {
		var g growth
		usual, large := s.work(1), s.work(largeScale)
		// The usual size runs before and after the large one, and its faster run counts.
		if err := errors.Join(usual.improve(&g.usual, program), large.improve(&g.large, program)); err != nil {
			return nil, err
		}
		if err := usual.improve(&g.usual, program); err != nil {
			return nil, err
		}
		if attempts = append(attempts, g); g.time() <= mostGrowth && g.memory() <= mostGrowth {
			return attempts, nil
		}
	}
	return attempts, fmt.Errorf("grew more than %d times in each of %d attempts", mostGrowth, maxAttempts)
}

// growthCells returns the figures of the last attempt, and the growth of the time in all.
func growthCells(name string, attempts []growth, err error) []string {
	if len(attempts) == 0 {
		return []string{name, "-", "-", "-", "-", "FAILED"}
	}
	var times []string
	for _, g := range attempts {
		times = append(times, fmt.Sprintf("%.1f", g.time()))
	}
	last, verdict := attempts[len(attempts)-1], "ok"
	if err != nil {
		verdict = "GROWS TOO FAST"
	}
	return []string{name, last.usual.String(), last.large.String(), strings.Join(times, ", "), fmt.Sprintf("%.1f", last.memory()), verdict}
}
