package accuracy

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// The goal.
const (
	maxMedianError = 0.20
	maxFactor      = 2
	// tie is the ratio up to which two real figures count as equal in a ranking.
	tie = 1.25
)

// figures are what is compared of each load.
var figures = []struct {
	name string
	of   func(Result) float64
}{
	{"throughput", func(r Result) float64 { return r.PerSecond }},
	{"p50", func(r Result) float64 { return r.P50 }},
	{"p99", func(r Result) float64 { return r.P99 }},
}

// Case is a load with all its real runs and its simulation.
type Case struct {
	Load      Load
	Real      []Result
	Simulated Result
}

// real returns the median of a figure over the real runs.
func (c Case) real(figure func(Result) float64) float64 {
	var values []float64
	for _, r := range c.Real {
		values = append(values, figure(r))
	}
	return median(values)
}

func (c Case) name() string { return c.Simulated.Cluster + ": " + c.Simulated.Load }

// Cases pairs the simulated results of a cluster with the real ones.
func Cases(c Cluster, simulated []Result, recordings []Recording) ([]Case, error) {
	var cases []Case
	for i, l := range c.Loads {
		one := Case{Load: l, Real: realRuns(c, l, recordings), Simulated: simulated[i]}
		if len(one.Real) == 0 {
			return nil, fmt.Errorf("%s was not measured: run make measure", one.name())
		}
		cases = append(cases, one)
	}
	return cases, nil
}

func realRuns(c Cluster, l Load, recordings []Recording) (runs []Result) {
	for _, recording := range recordings {
		for _, r := range recording.Results {
			if r.Cluster == c.Name && r.Load == l.Name {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// decision is the mean time of a scheduling decision in milliseconds, or 0.
func decision(r Result) float64 { return 1000 * r.Seconds[Algorithm] / max(r.Calls[Algorithm], 1) }

func short(x float64) string {
	if x < 10 {
		return fmt.Sprintf("%.1f", x)
	}
	return fmt.Sprintf("%.0f", x)
}

// Table returns the cases as a table in Markdown.
func Table(cases []Case) string {
	var b strings.Builder
	b.WriteString("| cluster | load | per second: real | simulated | p50, ms: real | simulated | p99, ms: real | simulated | decision, ms: real | simulated |\n")
	b.WriteString("| --- | --- |" + strings.Repeat(" ---: |", 8) + "\n")
	for i, c := range cases {
		cells := []string{c.Simulated.Cluster, c.Simulated.Load}
		if i > 0 && cases[i-1].Simulated.Cluster == c.Simulated.Cluster {
			cells[0] = ""
		}
		for _, f := range figures {
			cells = append(cells, short(c.real(f.of)), short(f.of(c.Simulated)))
		}
		if c.Load.schedules() {
			cells = append(cells, short(c.real(decision)), short(decision(c.Simulated)))
		} else {
			cells = append(cells, "", "")
		}
		b.WriteString("| " + strings.Join(cells, " | ") + " |\n")
	}
	return b.String()
}

// Judge prints the errors of the cases, and returns how they miss the goal. The error of a figure is |simulated/real - 1|.
func Judge(w io.Writer, cases []Case) (missed []string) {
	var all []float64
	for _, f := range figures {
		var errors []float64
		worst := 1.0
		for _, c := range cases {
			ratio := f.of(c.Simulated) / c.real(f.of)
			factor := max(ratio, 1/ratio)
			errors, worst = append(errors, math.Abs(ratio-1)), max(worst, factor)
			if !(factor <= maxFactor) { // This includes NaN.
				missed = append(missed, fmt.Sprintf("%s: %s is off by a factor of %.2f", c.name(), f.name, factor))
			}
		}
		pairs, swapped := rank(cases, f.of)
		for _, pair := range swapped {
			missed = append(missed, fmt.Sprintf("%s ranks the other way round: %s", f.name, pair))
		}
		_, _ = fmt.Fprintf(w, "%s: median error %.0f %%, worst factor %.2f, %d of %d pairs in the real order\n",
			f.name, 100*median(errors), worst, pairs-len(swapped), pairs)
		all = append(all, errors...)
	}
	_, _ = fmt.Fprintf(w, "simulation against all real runs: %s\n", summary(cases))
	if !(median(all) < maxMedianError) {
		missed = append(missed, fmt.Sprintf("the median error is %.1f %%", 100*median(all)))
	}
	return missed
}

// Repeats prints how each real run would do in the place of the simulation, against the other runs. A model cannot be expected to come
// closer to a measurement than its repetition does.
func Repeats(w io.Writer, cases []Case) {
	runs := len(slices.MinFunc(cases, func(a, b Case) int { return len(a.Real) - len(b.Real) }).Real)
	for run := 0; run < runs && runs > 1; run++ {
		var others []Case
		for _, c := range cases {
			others = append(others, Case{Load: c.Load, Simulated: c.Real[run], Real: slices.Delete(slices.Clone(c.Real), run, run+1)})
		}
		_, _ = fmt.Fprintf(w, "real run %d against the other runs: %s\n", run+1, summary(others))
	}
}

// summary says how far cases are from the three parts of the goal.
func summary(cases []Case) string {
	var errors []float64
	far, pairs, swapped := 0, 0, 0
	for _, f := range figures {
		for _, c := range cases {
			ratio := f.of(c.Simulated) / c.real(f.of)
			if errors = append(errors, math.Abs(ratio-1)); !(max(ratio, 1/ratio) <= maxFactor) {
				far++
			}
		}
		n, wrong := rank(cases, f.of)
		pairs, swapped = pairs+n, swapped+len(wrong)
	}
	return fmt.Sprintf("median error %.1f %%, %d of %d figures off by more than a factor of %d, %d of %d pairs in the wrong order",
		100*median(errors), far, len(errors), maxFactor, swapped, pairs)
}

// rank returns the number of pairs of cases whose real figures are not a tie, and those of them that the simulation orders differently.
func rank(cases []Case, figure func(Result) float64) (pairs int, swapped []string) {
	for _, low := range cases {
		for _, high := range cases {
			if high.real(figure) <= tie*low.real(figure) {
				continue
			}
			if pairs++; figure(high.Simulated) <= figure(low.Simulated) {
				swapped = append(swapped, fmt.Sprintf("%q and %q", low.name(), high.name()))
			}
		}
	}
	return pairs, swapped
}
