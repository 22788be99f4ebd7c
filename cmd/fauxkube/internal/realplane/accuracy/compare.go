package accuracy

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/statistics"
)

const (
	// maxFactor is the ratio beyond which a figure counts as far off.
	maxFactor = 2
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
	return statistics.Median(values)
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

// Errors say how far simulated figures are from the real ones. The counts can be medians over runs, and so need not be whole.
type Errors struct {
	// MedianPercent is the median of |simulated/real - 1|, rounded to a tenth of a percent.
	MedianPercent float64
	// Far counts the figures that are off by more than maxFactor.
	Far float64
	// Swapped counts the pairs of loads that a figure puts into the wrong order.
	Swapped float64
}

func (e Errors) String() string {
	return fmt.Sprintf("median error %.1f %%, %g figures off by more than a factor of %d, %g pairs in the wrong order", e.MedianPercent, e.Far, maxFactor, e.Swapped)
}

// Within reports whether none of the three errors is above its limit.
func (e Errors) Within(limit Errors) bool {
	return e.MedianPercent <= limit.MedianPercent && e.Far <= limit.Far && e.Swapped <= limit.Swapped
}

// Judge returns the errors of the cases, and a line of details for each figure.
func Judge(cases []Case) (e Errors, details string) {
	var all []float64
	for _, f := range figures {
		var errors, ratios []float64
		for _, c := range cases {
			ratio := f.of(c.Simulated) / c.real(f.of)
			errors, ratios = append(errors, math.Abs(ratio-1)), append(ratios, ratio)
			if !(max(ratio, 1/ratio) <= maxFactor) { // This includes NaN.
				e.Far++
			}
		}
		pairs, swapped := rank(cases, f.of)
		all, e.Swapped = append(all, errors...), e.Swapped+float64(swapped)
		details += fmt.Sprintf("%s: median error %.0f %%, %.3g to %.3g times the real figure, %d of %d pairs in the wrong order\n",
			f.name, 100*statistics.Median(errors), slices.Min(ratios), slices.Max(ratios), swapped, pairs)
	}
	e.MedianPercent = math.Round(1000*statistics.Median(all)) / 10
	return e, details
}

// MedianRealRun judges each real run in the place of the simulation, against the other runs, and returns the median of each error.
// A model cannot be expected to come closer to a measurement than its repetition does.
func MedianRealRun(cases []Case) (Errors, error) {
	fewest := slices.MinFunc(cases, func(a, b Case) int { return len(a.Real) - len(b.Real) })
	if len(fewest.Real) < 2 {
		return Errors{}, fmt.Errorf("%s was measured only once: run make measure", fewest.name())
	}
	var percent, far, swapped []float64
	for run := range fewest.Real {
		var others []Case
		for _, c := range cases {
			others = append(others, Case{Load: c.Load, Simulated: c.Real[run], Real: slices.Delete(slices.Clone(c.Real), run, run+1)})
		}
		e, _ := Judge(others)
		percent, far, swapped = append(percent, e.MedianPercent), append(far, e.Far), append(swapped, e.Swapped)
	}
	return Errors{MedianPercent: statistics.Median(percent), Far: statistics.Median(far), Swapped: statistics.Median(swapped)}, nil
}

// rank returns the number of pairs of cases whose real figures are not a tie, and how many of them the simulation orders differently.
func rank(cases []Case, figure func(Result) float64) (pairs, swapped int) {
	for _, low := range cases {
		for _, high := range cases {
			if high.real(figure) <= tie*low.real(figure) {
				continue
			}
			if pairs++; figure(high.Simulated) <= figure(low.Simulated) {
				swapped++
			}
		}
	}
	return pairs, swapped
}
