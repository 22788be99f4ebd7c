// Package feedback records what a hunt learns from a run: how close it came to a failure, which moments stood out, and where its pods
// were. It knows nothing of particular applications.
package feedback

import (
	"maps"
	"math"
	"slices"
	"time"
)

// Record is the feedback of one run. Times count from the beginning of the steps.
type Record struct {
	Gauges  []Gauge  `json:"gauges,omitempty"`
	Moments []Moment `json:"moments,omitempty"`
	// Judged are the times in which an expectation applies or a step sends requests.
	Judged []Span `json:"judged,omitempty"`
	// Stays are those of pods, by the reports.Ref.String of their workload. Large workloads have those on some nodes only.
	Stays map[string][]Stay `json:"stays,omitempty"`
	// LostNodes has when the node controller first missed the heartbeats of each node that had been ready. There may have been more.
	LostNodes map[string]time.Duration `json:"lostNodes,omitempty"`
}

// Span is a time. To is Open if it had not ended with the run.
type Span struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Open is later than every time of a run.
const Open time.Duration = math.MaxInt32 * time.Second

// Contains reports whether a time is in the span.
func (s Span) Contains(at time.Duration) bool { return s.From <= at && at < s.To }

// Gauge is the worst value of something that can lead to a failure.
type Gauge struct {
	Name string `json:"name"`
	// Expectation is the ID of the expectation whose margin it is, and Workload the workload that it describes. Both can be empty.
	Expectation string `json:"expectation,omitempty"`
	Workload    string `json:"workload,omitempty"`
	// IsLoad says that it is about the requests for each ready pod.
	IsLoad bool `json:"isLoad,omitempty"`
	// Value is higher the worse it is. Lasted is for how long it was that bad in all.
	Value  float64       `json:"value"`
	Lasted time.Duration `json:"lasted,omitempty"`
	// When is the longest time with that value. It is zero for a value of the whole run.
	When Span `json:"when,omitzero"`
}

// Moment is a time in which something was at an extreme, or at a turning point.
type Moment struct {
	Span
	// Workload is empty unless the moment is about one.
	Workload string `json:"workload,omitempty"`
	// Weight is higher the more promising a disturbance is then.
	Weight int `json:"weight"`
}

// Stay is the time from the creation of a pod until it ends or its deletion begins.
type Stay struct {
	Span
	Node string `json:"node"`
	// Ready is when it first became ready, or Open.
	Ready time.Duration `json:"ready"`
}

// Gauge returns the gauge with a name, or nil.
func (r *Record) Gauge(name string) *Gauge {
	for i := range r.Gauges {
		if r.Gauges[i].Name == name {
			return &r.Gauges[i]
		}
	}
	return nil
}

// StaysAt returns the stays of a workload's pods that include a time.
func (r *Record) StaysAt(workload string, at time.Duration) (stays []Stay) {
	for _, s := range r.Stays[workload] {
		if s.Contains(at) {
			stays = append(stays, s)
		}
	}
	return stays
}

// JudgedAt counts the judged times that include a time.
func (r *Record) JudgedAt(at time.Duration) (n int) {
	for _, s := range r.Judged {
		if s.Contains(at) {
			n++
		}
	}
	return n
}

// LostUntil returns the sorted names of the nodes that were lost up to a time.
func (r *Record) LostUntil(at time.Duration) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.LostNodes)), func(node string) bool { return r.LostNodes[node] > at })
}
