package reports

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Split divides one time into the waits on its critical path: the chain of events of which each has waited for the one before.
type Split struct {
	// Metric and Labels are as in Latency. The metric of a step's convergence is convergence_seconds.
	Metric string `json:"metric"`
	Labels string `json:"labels,omitempty"`
	// Step is the ID of the step whose convergence or missed deadline this is. Expectation is that of an eventually that was missed.
	Step        string `json:"step,omitempty"`
	Expectation string `json:"expectation,omitempty"`
	// Percentile says which sample of a latency this is: 50 for the median, 100 for the slowest. It is 0 for a time that occurs once.
	Percentile float64 `json:"percentile,omitempty"`
	// Measure is the ID of the measure whose value this is. It is empty for the splits that each report has.
	Measure string `json:"measure,omitempty"`
	// Ended is when the time ended, in seconds since the steps began.
	Ended float64 `json:"endedSeconds"`
	// Seconds is the sum of the parts.
	Seconds float64 `json:"seconds"`
	// Parts are sorted by descending time.
	Parts []Part `json:"parts"`
}

// MissedDeadline is the metric of a split that lasts from the start of a wait to its failure.
const MissedDeadline = "missed_deadline_seconds"

// Part is the time that a critical path has spent in one kind of wait.
type Part struct {
	Wait
	Basis Basis `json:"basis"`
	// Fault says that the wait is the effect of an injected fault.
	Fault   bool    `json:"fault,omitempty"`
	Seconds float64 `json:"seconds"`
	// Object is what most of the part's time was for, such as an image. Only a part in a queue or with most of the time can have one.
	Object string `json:"object,omitempty"`
	// Queues says how much of the time belongs to other work that was ahead in a queue, the longest first.
	Queues []QueuedTime `json:"queues,omitempty"`
}

// Wait identifies a part in all runs.
type Wait struct {
	// Name is a phrase for people, such as "unpacking images".
	Name string `json:"name"`
	// Setting is the setting, the field or the row of the cost table that decides the time. It is empty if there is none.
	Setting string `json:"setting,omitempty"`
}

// The names of the parts that stand for several waits.
const (
	// OtherWaits are the parts of one basis that have less than 1 % of the time.
	OtherWaits = "other waits"
	// UnnamedWaits is the time with BasisUnnamed.
	UnnamedWaits = "waits without a name"
)

// QueuedTime is the time of a part that was spent in a queue.
type QueuedTime struct {
	Wait
	Seconds float64 `json:"seconds"`
}

// Basis says where the length of a wait comes from, and so how far it can be trusted.
type Basis string

// Values of Basis.
const (
	BasisTimer    Basis = "timer"    // a timer or a limit of Kubernetes, or a field of an object
	BasisScenario Basis = "scenario" // a fault, or a time or a cost that the scenario gives
	BasisMeasured Basis = "measured" // a cost that was measured on a real program
	BasisAssumed  Basis = "assumed"  // a cost that was not measured
	BasisMetered  Basis = "metered"  // the cost of instructions and allocations that a real program has counted
	BasisUnnamed  Basis = "unnamed"  // the run has not recorded what it waited for
)

// String returns the name, and the setting in parentheses.
func (w Wait) String() string {
	if w.Setting == "" {
		return w.Name
	}
	return w.Name + " (" + w.Setting + ")"
}

// Share returns the share of the time that has one of some bases, from 0 to 1.
func (s *Split) Share(bases ...Basis) float64 {
	if s.Seconds == 0 {
		return 0
	}
	sum := 0.0
	for i := range s.Parts {
		if slices.Contains(bases, s.Parts[i].Basis) {
			sum += s.Parts[i].Seconds
		}
	}
	return min(sum/s.Seconds, 1)
}

// SplitOf returns the split of a latency at the percentile 50 or 100, or nil if the report has none.
func (r *Report) SplitOf(metric, labels string, percentile float64) *Split {
	return r.findSplit(func(s *Split) bool {
		return s.Measure == "" && s.Metric == metric && s.Labels == labels && s.Percentile == percentile
	})
}

// SplitOfStep returns the split of a step's convergence, or nil if the report has none.
func (r *Report) SplitOfStep(id string) *Split {
	return r.findSplit(func(s *Split) bool { return s.Measure == "" && s.Step == id && s.Metric == catalogue.Convergence })
}

// SplitOfMeasure returns the split of a measure's value, or nil if the report has none.
func (r *Report) SplitOfMeasure(id string) *Split {
	return r.findSplit(func(s *Split) bool { return s.Measure == id && id != "" })
}

// SplitOfFinding returns the split of a measure that is out of bounds or of a missed deadline, or else nil. r may be nil.
func (r *Report) SplitOfFinding(f *Finding) *Split {
	switch {
	case r == nil || f.Subject == "":
	case f.Code == CodeMeasureOutOfBounds:
		return r.SplitOfMeasure(f.Subject)
	case f.Source == SourceStep:
		return r.findSplit(func(s *Split) bool { return s.Metric == MissedDeadline && s.Step == f.Subject })
	case f.Source == SourceExpectation:
		return r.findSplit(func(s *Split) bool { return s.Expectation == f.Subject })
	}
	return nil
}

// IsNamed reports whether at least half of the time has a name.
func (s *Split) IsNamed() bool { return s.Share(BasisUnnamed) <= MostOf }

func (r *Report) findSplit(matches func(*Split) bool) *Split {
	for i := range r.Splits {
		if matches(&r.Splits[i]) {
			return &r.Splits[i]
		}
	}
	return nil
}

// PartChange is the mean time of a part in two sets of runs, in seconds.
type PartChange struct {
	Wait
	Before float64 `json:"beforeSeconds"`
	After  float64 `json:"afterSeconds"`
}

// ChangedParts compares the splits of one figure in two sets of runs. The parts that changed most in the direction of the whole come
// first. It ignores splits that are nil, and returns nothing if a set has no other.
func ChangedParts(before, after []*Split) []PartChange {
	first, second := meanParts(before), meanParts(after)
	if first == nil || second == nil {
		return nil
	}
	var changes []PartChange
	for wait, seconds := range first {
		changes = append(changes, PartChange{Wait: wait, Before: seconds, After: second[wait]})
	}
	for wait, seconds := range second {
		if _, known := first[wait]; !known {
			changes = append(changes, PartChange{Wait: wait, After: seconds})
		}
	}
	slices.SortFunc(changes, func(a, b PartChange) int {
		return cmp.Or(cmp.Compare(b.After-b.Before, a.After-a.Before), cmp.Compare(a.String(), b.String()))
	})
	growth := 0.0
	for _, c := range changes {
		growth += c.After - c.Before
	}
	if growth < 0 {
		slices.Reverse(changes)
	}
	return changes
}

// meanParts returns the mean time of each part, or nil if all splits are nil.
func meanParts(splits []*Split) map[Wait]float64 {
	splits = slices.DeleteFunc(slices.Clone(splits), func(s *Split) bool { return s == nil })
	if len(splits) == 0 {
		return nil
	}
	means := map[Wait]float64{}
	for _, s := range splits {
		for i := range s.Parts {
			means[s.Parts[i].Wait] += s.Parts[i].Seconds / float64(len(splits))
		}
	}
	return means
}

// ChangedQueue is like ChangedParts for the queue whose time has grown most. It returns false if none has grown.
func ChangedQueue(before, after []*Split) (PartChange, bool) {
	changes := ChangedParts(onlyQueues(before), onlyQueues(after))
	if len(changes) == 0 {
		return PartChange{}, false
	}
	most := slices.MaxFunc(changes, func(a, b PartChange) int { return cmp.Compare(a.After-a.Before, b.After-b.Before) })
	return most, most.After > most.Before
}

// onlyQueues returns splits whose parts are the queues of others.
func onlyQueues(splits []*Split) (all []*Split) {
	for _, s := range splits {
		if s == nil {
			continue
		}
		queues := &Split{}
		for _, q := range s.Queues() {
			queues.Parts = append(queues.Parts, Part{Wait: q.Wait, Seconds: q.Seconds})
		}
		all = append(all, queues)
	}
	return all
}
