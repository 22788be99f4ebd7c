package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// bound is one part of a goal, with what was measured.
type bound struct {
	wanted, seen string
	// known is false if a measurement is missing.
	known, met bool
}

func printTable(out io.Writer, results []result) error {
	lines := []string{"ROW\t" + releaseName + "\tNOW\tRESULT\tGOAL\tMET"}
	for _, r := range results {
		lines = append(lines, strings.Join(r.cells(), "\t"))
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if _, err := fmt.Fprintln(w, strings.Join(lines, "\n")); err != nil {
		return err
	}
	return w.Flush()
}

func (r result) cells() []string {
	if r.failed {
		return []string{r.name, "-", "-", "-", "-", "FAILED"}
	}
	var wanted, seen []string
	met := "yes"
	for _, b := range r.bounds() {
		wanted = append(wanted, b.wanted)
		switch {
		case b.known:
			if seen = append(seen, b.seen); !b.met {
				met = "NO"
			}
		case met == "yes":
			met = "not known"
		}
	}
	if seen == nil {
		seen = []string{"-"}
	}
	return []string{r.name, r.release.String(), r.program.String(), strings.Join(seen, ", "), strings.Join(wanted, ", "), met}
}

func (r result) bounds() (all []bound) {
	g, now, was := r.goal, *r.program, usage{}
	if r.release != nil {
		was = *r.release
	}
	// add takes a measurement that is a quotient. It is not known if either part is 0.
	add := func(format string, dividend, divisor, wanted float64, isLeast bool) {
		seen := dividend / divisor
		if wanted > 0 {
			all = append(all, bound{fmt.Sprintf(format, wanted), fmt.Sprintf(format, seen), dividend > 0 && divisor > 0, seen == wanted || seen > wanted == isLeast})
		}
	}
	add("%.3g times as fast", was.secondsForARun(), now.secondsForARun(), g.speedup, true)
	add("%.2f of the memory", float64(now.peakBytes), float64(was.peakBytes), g.memoryShare, false)
	add("grows %.3g times", now.cpu.Seconds(), now.smaller.Seconds(), g.growth, false)
	add("%.3g minutes", now.elapsed.Minutes(), 1, g.elapsed.Minutes(), false)
	add("%.3g GB", float64(now.peakBytes), gigabyte, float64(g.peakBytes)/gigabyte, false)
	return all
}

func (u usage) secondsForARun() float64 { return u.cpu.Seconds() / float64(max(u.runs, 1)) }

func (u *usage) String() string {
	if u == nil {
		return "-"
	}
	text := fmt.Sprintf("%.2f s", u.cpu.Seconds())
	if u.smaller > 0 {
		text = fmt.Sprintf("%.2f and %s", u.smaller.Seconds(), text)
	}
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
