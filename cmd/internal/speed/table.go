package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

const gigabyte = 1_000_000_000

func printTable(out io.Writer, results []result) error {
	lines := []string{"ROW\t" + releaseName + "\tNOW\tRATIO\tLIMIT\tRESULT"}
	for _, r := range results {
		lines = append(lines, r.line())
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if _, err := fmt.Fprintln(w, strings.Join(lines, "\n")); err != nil {
		return err
	}
	return w.Flush()
}

// line has the figures of the last attempt, and the ratios of all.
func (r result) line() string {
	if len(r.attempts) == 0 {
		return fmt.Sprintf("%s\t-\t-\t-\t%.2f\tFAILED", r.name, r.limit)
	}
	var ratios []string
	for _, a := range r.attempts {
		ratios = append(ratios, fmt.Sprintf("%.2f", a.ratio()))
	}
	last, verdict := r.attempts[len(r.attempts)-1], "ok"
	if r.err != nil {
		verdict = "TOO SLOW"
	}
	return fmt.Sprintf("%s\t%s\t%s\t%s\t%.2f\t%s", r.name, last.release, last.program, strings.Join(ratios, ", "), r.limit, verdict)
}

func (u usage) String() string {
	text := fmt.Sprintf("%.3f s", u.cpu.Seconds())
	if u.planned > 0 {
		text += fmt.Sprintf(" for %d of the cluster's %d trials", u.runs, u.planned)
	} else if u.runs > 0 {
		text += fmt.Sprintf(" for %d runs", u.runs)
	}
	if u.peakBytes > 0 {
		text += fmt.Sprintf(", %.2f GB", float64(u.peakBytes)/gigabyte)
	}
	return text
}
