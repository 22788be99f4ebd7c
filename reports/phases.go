package reports

import (
	"slices"
	"strings"
)

// Phase is how long the objects of a benchmark took for a part of their start, in simulated seconds.
type Phase struct {
	// Group is the benchmark's job or measurement. Name is the tool's own, such as PodScheduled.
	Group string `json:"group"`
	Name  string `json:"name"`
	// Metric is the name of the measures of this phase, without their last word, which is the statistic.
	Metric string `json:"metric"`
	// Count is the number of objects, and Noun is what one of them is called.
	Count int     `json:"count"`
	Noun  string  `json:"noun"`
	P50   float64 `json:"p50Seconds"`
	P95   float64 `json:"p95Seconds"`
	P99   float64 `json:"p99Seconds"`
	Max   float64 `json:"maxSeconds"`
	Mean  float64 `json:"meanSeconds"`
}

// PhaseStatistics are those of kube-burner, in the order of Phase.Values.
var PhaseStatistics = []string{"p50", "p95", "p99", "max", "avg"}

// Values returns the seconds for each of PhaseStatistics.
func (p *Phase) Values() []float64 { return []float64{p.P50, p.P95, p.P99, p.Max, p.Mean} }

// Column returns the index of the value that a measure repeats, or -1. A measure whose name was taken has a number after the statistic.
func (p *Phase) Column(m *Measure) int {
	rest, found := strings.CutPrefix(m.Metric, p.Metric+" ")
	statistic, _, _ := strings.Cut(rest, " ")
	i := slices.Index(PhaseStatistics, strings.ToLower(statistic))
	if !found || i < 0 || m.Value == nil || *m.Value != p.Values()[i] {
		return -1
	}
	return i
}

// Has reports whether a measure is one of the phase's values.
func (p *Phase) Has(m *Measure) bool { return p.Column(m) >= 0 }
