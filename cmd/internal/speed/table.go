package main

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

const gigabyte = 1_000_000_000

func printTable(out io.Writer, results []result) error {
	rows := [][]string{{"ROW", releaseName, "NOW", "RATIO", "RESULT"}}
	for _, r := range results {
		rows = append(rows, r.cells())
	}
	_, err := fmt.Fprintln(out, strings.Join(sheet.Align(rows, nil, math.MaxInt32), "\n"))
	return err
}

// cells returns the figures of the last attempt, and the ratios of all.
func (r result) cells() []string {
	if len(r.attempts) == 0 {
		return []string{r.name, "-", "-", "-", "FAILED"}
	}
	var ratios []string
	for _, a := range r.attempts {
		ratios = append(ratios, fmt.Sprintf("%.2f", a.ratio()))
	}
	last, verdict := r.attempts[len(r.attempts)-1], "ok"
	if r.err != nil {
		verdict = "TOO SLOW"
	}
	base := last.release.String()
	if r.plain != nil {
		base += " (a plain run, now)"
	}
	return []string{r.name, base, last.program.String(), strings.Join(ratios, ", "), verdict}
}

func (u usage) String() string {
	text := fmt.Sprintf("%.3f s", u.cpu.Seconds())
	if u.planned > 0 {
		text += fmt.Sprintf(" for %d of the cluster's %d trials", u.runs, u.planned)
	} else if u.simulated > 0 {
		text += fmt.Sprintf(" for %.1f simulated hours", u.simulated.Hours())
	}
	if u.peakBytes > 0 {
		text += fmt.Sprintf(", %.2f GB", float64(u.peakBytes)/gigabyte)
	}
	if e := u.effort; e != (effort{}) {
		text += fmt.Sprintf(", %s events, %s writes", units.Grouped(e.KernelEvents), units.Grouped(e.Writes))
	}
	return text
}
