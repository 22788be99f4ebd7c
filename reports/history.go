package reports

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// The lines of a History.
const (
	LineWanted    = "replicas wanted"
	LineAvailable = "replicas available"
	LinePending   = "pods pending"
	LineNodes     = "nodes ready"
	LineRequests  = "API requests"
	LineErrors    = "API errors"
)

// The lines that only nodes and zones have, beside LineNodes.
const (
	LinePods     = "pods ready"
	LineCordoned = "nodes cordoned"
)

// The lines of Report.TrafficHistory. Lost and unsent requests are counts in the interval in which they were due.
const (
	LineRate    = "requests a second"
	LineLost    = "requests lost"
	LineUnsent  = "requests not sent"
	LineLatency = "mean latency, ms"
)

// The lines of Report.AnswerHistory. The first two are counts in each interval. The percentiles are those of the successful requests
// that ended in the interval, within 2 %, or 0 without any.
const (
	LineSent      = "requests sent"
	LineSucceeded = "requests succeeded"
	LineP50       = "p50 latency, microseconds"
	LineP95       = "p95 latency, microseconds"
	LineP99       = "p99 latency, microseconds"
)

// The lines of Report.JobHistory. The last three are totals so far. Jobs of a table are left out if they can never fit.
const (
	LineJobsWaiting = "jobs waiting"
	LineJobsRunning = "jobs running"
	LineJobsDone    = "jobs done"
	LineJobsFailed  = "jobs failed"
	LineJobsLeftOut = "jobs left out"
)

// History contains the time series of a run, from the cluster's boot on.
type History struct {
	From  float64 `json:"fromSeconds"`
	Width float64 `json:"intervalSeconds"`
	Lines []Line  `json:"lines"`
}

// Line is a time series with the minimum and maximum of each interval. For requests and errors, both are the count in the interval.
type Line struct {
	Name string  `json:"name"`
	Low  Numbers `json:"low"`
	High Numbers `json:"high"`
}

// Breakdown is the history of a workload, a node or a zone. Its lines have the intervals of Report.History.
type Breakdown struct {
	Kind BreakdownKind `json:"kind"`
	// Name begins with the kind of object: deployment shop/web, node a-1, zone a.
	Name  string `json:"name"`
	Lines []Line `json:"lines"`
}

// BreakdownKind says what a Breakdown is about.
type BreakdownKind string

// Values of BreakdownKind.
const (
	OfWorkload BreakdownKind = "workload"
	OfZone     BreakdownKind = "zone"
	OfNode     BreakdownKind = "node"
)

// HistoryOf returns the history of the breakdown with a name, or nil.
func (r *Report) HistoryOf(name string) *History {
	for i := range r.Breakdowns {
		if r.Breakdowns[i].Name == name && r.History != nil {
			return &History{From: r.History.From, Width: r.History.Width, Lines: r.Breakdowns[i].Lines}
		}
	}
	return nil
}

// Distribution describes a latency by its quantiles.
type Distribution struct {
	// Name and Labels are those of a Latency. For the successful requests of a step, Step is set instead.
	Name   string `json:"name,omitempty"`
	Labels string `json:"labels,omitempty"`
	Step   string `json:"step,omitempty"`
	// Micros has a value in simulated microseconds for each of Quantiles.
	Micros Numbers `json:"microseconds"`
}

// Quantiles returns the shares at which a Distribution has its values. They are part of the format.
func Quantiles() []float64 {
	return []float64{.001, .01, .05, .1, .2, .3, .4, .5, .6, .7, .8, .9, .95, .99, .999, 1}
}

// Line returns a line by name, or nil.
func (h *History) Line(name string) *Line {
	if h == nil {
		return nil
	}
	for i := range h.Lines {
		if h.Lines[i].Name == name {
			return &h.Lines[i]
		}
	}
	return nil
}

// Numbers is run-length encoded in JSON: "3*5" means 5 5 5.
type Numbers []int64

// MarshalJSON implements json.Marshaler.
func (n Numbers) MarshalJSON() ([]byte, error) {
	var words []string
	for i := 0; i < len(n); {
		same := i
		for same < len(n) && n[same] == n[i] {
			same++
		}
		word := strconv.FormatInt(n[i], 10)
		if same-i > 1 {
			word = fmt.Sprintf("%d*%s", same-i, word)
		}
		words = append(words, word)
		i = same
	}
	return json.Marshal(strings.Join(words, " "))
}

// maxNumbers limits the length of decoded Numbers.
const maxNumbers = 1 << 20

// UnmarshalJSON implements json.Unmarshaler.
func (n *Numbers) UnmarshalJSON(data []byte) error {
	var text string
	if err := json.Unmarshal(data, &text); err != nil {
		return err
	}
	*n = nil
	for _, word := range strings.Fields(text) {
		times := 1
		if count, rest, repeated := strings.Cut(word, "*"); repeated {
			var err error
			if times, err = strconv.Atoi(count); err != nil {
				return err
			}
			word = rest
		}
		value, err := strconv.ParseInt(word, 10, 64)
		if err != nil {
			return err
		}
		if times < 1 || len(*n)+times > maxNumbers {
			return fmt.Errorf("%q stands for too many numbers", text)
		}
		for range times {
			*n = append(*n, value)
		}
	}
	return nil
}
