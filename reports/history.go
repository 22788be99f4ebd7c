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

// The lines of Report.TrafficHistory. Lost and unsent requests are counts in the interval in which they were due.
const (
	LineRate    = "requests a second"
	LineLost    = "requests lost"
	LineUnsent  = "requests not sent"
	LineLatency = "mean latency, ms"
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
