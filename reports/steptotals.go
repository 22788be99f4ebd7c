package reports

import "strings"

// StepTotals breaks totals down by step, so that a comparison can name the step in which a regression began.
type StepTotals struct {
	// Steps lists the steps in the order in which they began, except waits. A step's share ends when the next one begins.
	Steps  []string `json:"steps"`
	Totals []Total  `json:"totals"`
}

// Total is a count, a sum of times, or both. It has a value for each step.
type Total struct {
	Name  string  `json:"name"`
	Count Numbers `json:"count"`
	Nanos Numbers `json:"nanoseconds"`
	// AtLeast is true for the unavailability if replicas were still missing when the run ended.
	AtLeast bool `json:"atLeast,omitempty"`
}

// Total returns a total by name, or nil.
func (c *StepTotals) Total(name string) *Total {
	if c == nil {
		return nil
	}
	for i := range c.Totals {
		if c.Totals[i].Name == name {
			return &c.Totals[i]
		}
	}
	return nil
}

// At returns the values for the i-th step. Files that were edited may lack some.
func (t *Total) At(i int) (count, nanos int64) {
	if t == nil || i >= len(t.Count) || i >= len(t.Nanos) {
		return 0, 0
	}
	return t.Count[i], t.Nanos[i]
}

// Sum returns the sums over all steps.
func (t *Total) Sum() (count, nanos int64) {
	if t == nil {
		return 0, 0
	}
	for i := range t.Count {
		c, n := t.At(i)
		count, nanos = count+c, nanos+n
	}
	return count, nanos
}

// Unavailability is the name of the total of missing replicas, times the seconds for which they were missing.
const Unavailability = "unavailability_seconds"

// LatencyName is the name of a latency with its labels.
func LatencyName(name, labels string) string {
	if labels == "" {
		return name
	}
	return name + "{" + labels + "}"
}

// StageName is the name of the total for a stage of pods' starts.
func StageName(stage string) string { return "pod_start{stage=" + stage + "}" }

// RequestsName is the name of the total for a client's API requests. The client's version does not matter.
func RequestsName(client string) string {
	name, _, _ := strings.Cut(client, "/")
	return "API requests of " + name
}

// CPUName is the name of the total for a component's CPU time. An operation's name begins with its component.
func CPUName(operation string) string {
	component, _, _ := strings.Cut(operation, ".")
	return "simulated CPU time of " + component
}
