package format

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Duration is a non-negative simulated duration in Go syntax: 90s, 1m30s, 2h.
type Duration time.Duration

// Duration converts d to a time.Duration.
func (d Duration) Duration() time.Duration { return time.Duration(d) }

func (d Duration) String() string { return time.Duration(d).String() }

func (d *Duration) scan(text string) error {
	parsed, err := time.ParseDuration(text)
	if err != nil {
		return fmt.Errorf("%q is not a duration: write it as 500ms, 90s, 1m30s or 2h", text)
	}
	if parsed < 0 {
		return fmt.Errorf("a duration must not be negative: %s", text)
	}
	if parsed > MaxDuration {
		return fmt.Errorf("%s is too long: want at most %.0fh, a year", text, MaxDuration.Hours())
	}
	*d = Duration(parsed)
	return nil
}

// Timestamp is a wall time in RFC 3339 format.
type Timestamp struct{ time.Time }

func (t *Timestamp) scan(text string) error {
	parsed, err := time.Parse(time.RFC3339, strings.Replace(text, " ", "T", 1)) // RFC 3339 allows the space.
	if err != nil {
		return fmt.Errorf("%q is not a time: write it as 2026-01-05T08:00:00Z", text)
	}
	if year := parsed.UTC().Year(); year < 1970 || year >= 2200 { // In nanoseconds, 64 bits last until 2262.
		return fmt.Errorf("%s is out of range: want a time from 1970 to 2199", text)
	}
	t.Time = parsed.UTC()
	return nil
}

// Quantity is a number of bytes, written as a Kubernetes quantity.
type Quantity int64

func (q *Quantity) scan(text string) error {
	parsed, err := resource.ParseQuantity(text)
	if err != nil || parsed.Sign() < 0 {
		return fmt.Errorf("%q is not a quantity: write it as 120Mi or 2Gi", text)
	}
	if parsed.CmpInt64(maxBytes) > 0 {
		return fmt.Errorf("%s is too large: want at most 1Pi", text)
	}
	*q = Quantity(parsed.Value())
	return nil
}

// Bound is a limit on a metric: a number, or a duration, which is converted to seconds.
type Bound struct {
	Value float64
	Set   bool
	Text  string
}

func (b *Bound) scan(text string) error {
	b.Text, b.Set = text, true
	if number, err := strconv.ParseFloat(text, 64); err == nil {
		if !(math.Abs(number) <= 1e15) { // NaN neither.
			return fmt.Errorf("%s is not a valid bound: want a duration, or a number from -1e15 to 1e15", text)
		}
		b.Value = number
		return nil
	}
	duration, err := time.ParseDuration(text)
	if err != nil {
		return fmt.Errorf("%q is neither a number nor a duration", text)
	}
	b.Value = duration.Seconds()
	return nil
}

// Seeds is a list of seeds.
type Seeds []uint64

// maxSeeds is the maximum number of seeds.
const maxSeeds = 1_000_000

func (s *Seeds) scan(text string) error {
	for part := range strings.SplitSeq(text, ",") {
		low, high, isRange := strings.Cut(strings.TrimSpace(part), "-")
		first, err := strconv.ParseUint(low, 10, 63)
		last := first
		if err == nil && isRange {
			last, err = strconv.ParseUint(high, 10, 63)
		}
		if err != nil {
			return fmt.Errorf("%q is not a set of seeds: write a number, a range such as 1-20, or a list such as 1-3,7", text)
		}
		if last < first {
			return fmt.Errorf("the range of seeds %d-%d is reversed: write %d-%d", first, last, last, first)
		}
		if last-first >= maxSeeds-uint64(len(*s)) {
			return fmt.Errorf("%s are more than %d seeds", text, maxSeeds)
		}
		for seed := first; seed <= last; seed++ {
			*s = append(*s, seed)
		}
	}
	return nil
}

// ParseSeeds parses the value of a --seeds flag.
func ParseSeeds(text string) (Seeds, error) {
	var s Seeds
	err := s.scan(text)
	return s, err
}

// ParseAfter parses a step's name with an optional pause, such as deploy+15s. An empty text gives the zero value.
func ParseAfter(text string) (a After, err error) {
	if text != "" {
		err = a.scan(text)
	}
	return a, err
}

func (a *After) scan(text string) error {
	step, pause, more := strings.Cut(text, "+")
	a.Step = strings.TrimSpace(step)
	if a.Step == "" {
		return fmt.Errorf("%q does not name a step: write a step's name, or name+15s", text)
	}
	if more {
		return a.Pause.scan(strings.TrimSpace(pause))
	}
	return nil
}

func (a After) String() string {
	if a.Pause == 0 {
		return a.Step
	}
	return a.Step + "+" + a.Pause.String()
}

// Raw is a part of a file that another package decodes.
type Raw struct {
	Node *yaml.Node
}

// decodeNode reads kubelet: real, or kubelet: {stages: FILE}.
func (k *Kubelet) decodeNode(d *decoder, n *yaml.Node, path string) {
	if n.Kind == yaml.ScalarNode {
		if n.Value != "real" {
			d.fail(n, path, "%q is not a kubelet: write real, or {stages: FILE}", n.Value)
		}
		return
	}
	var choice struct {
		Stages string `json:"stages"`
	}
	d.decode(n, path, &choice)
	k.Stages = choice.Stages
}

// decodeNode accepts one command or a list of commands.
func (c *Commands) decodeNode(d *decoder, n *yaml.Node, path string) {
	if n.Kind == yaml.ScalarNode {
		*c = Commands{n.Value}
		return
	}
	var lines []string
	d.decode(n, path, &lines)
	*c = lines
}

func (r *Raw) decodeNode(d *decoder, n *yaml.Node, path string) { r.Node = d.resolved(n, path) }

// resolved returns a copy of a node in which aliases are replaced by what they refer to.
func (d *decoder) resolved(n *yaml.Node, path string) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	c := *n
	c.Anchor, c.Content = "", nil
	if !d.enter(n, path) {
		return &c
	}
	defer d.leave()
	for _, part := range n.Content {
		c.Content = append(c.Content, d.resolved(part, path))
	}
	return &c
}
