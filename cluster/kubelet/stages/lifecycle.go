package stages

import (
	"fmt"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// Draw returns a random number in [0, n).
type Draw func(n int64) int64

// Lifecycle contains the stages for a resource in the order of the file.
type Lifecycle []*Compiled

// Compiled is a compiled stage.
type Compiled struct {
	Name               string
	ImmediateNextStage bool
	Steps              []CompiledStep

	labels, annotations labels.Selector // nil selects everything
	requirements        []*requirement
	weight              int64
	weightFrom          *query
	delayed             bool
	delay, jitter       durationFrom
}

// CompiledStep is a step of a stage. It creates an event, changes finalizers, and then deletes or patches the object.
type CompiledStep struct {
	Event      *Event
	Finalizers *Finalizers
	Delete     bool
	Patch      *CompiledPatch
}

// CompiledPatch is a patch with its parsed template.
type CompiledPatch struct {
	Type        types.PatchType
	Subresource string
	User        string // the impersonated user; "" means KWOK's own
	root        string
	template    *template
}

// Match returns the stage for an object. If several match, it selects one at random by weight. It returns nil if none
// matches.
func (l Lifecycle) Match(s *Subject, draw Draw) *Compiled {
	var only *Compiled
	var all []*Compiled
	for _, c := range l {
		if !c.matches(s) {
			continue
		}
		if only == nil {
			only = c
		} else if all = append(all, c); len(all) == 1 {
			all = []*Compiled{only, c}
		}
	}
	if all == nil {
		return only
	}
	return pick(all, s, draw)
}

// pick selects a random stage by weight. Stages with an invalid weight are ignored, unless all are invalid. Stages with
// weight 0 are ignored, unless all weights are 0.
func pick(all []*Compiled, s *Subject, draw Draw) *Compiled {
	weights := make([]int64, len(all))
	var total int64
	var readable []*Compiled
	for i, c := range all {
		w, ok := c.weighs(s)
		if !ok {
			weights[i] = -1
			continue
		}
		weights[i] = w
		total += w
		readable = append(readable, c)
	}
	switch {
	case len(readable) == 0:
		return all[draw(int64(len(all)))]
	case total == 0:
		return readable[draw(int64(len(readable)))]
	}
	at := draw(total)
	for i, w := range weights {
		if w <= 0 {
			continue
		}
		if at -= w; at < 0 {
			return all[i]
		}
	}
	panic("stages: the drawn number exceeds the sum of all weights")
}

func (c *Compiled) matches(s *Subject) bool {
	if c.labels != nil && !c.labels.Matches(labels.Set(s.Object.GetLabels())) {
		return false
	}
	if c.annotations != nil && !c.annotations.Matches(labels.Set(s.Object.GetAnnotations())) {
		return false
	}
	for _, r := range c.requirements {
		if !r.matches(s) {
			return false
		}
	}
	return true
}

func (c *Compiled) weighs(s *Subject) (int64, bool) {
	if c.weightFrom == nil {
		return c.weight, true
	}
	v, ok := c.weightFrom.first(s)
	if !ok {
		return c.weight, true
	}
	switch v := v.(type) {
	case string:
		n, err := strconv.ParseInt(v, 0, 0)
		return n, err == nil
	case float64:
		return int64(v), true
	case int:
		return int64(v), true
	}
	return c.weight, true
}

// Delay returns how long to wait before applying the stage.
func (c *Compiled) Delay(s *Subject, now time.Time, draw Draw) time.Duration {
	if !c.delayed {
		return 0
	}
	d, ok := c.delay.get(s, now)
	if !ok {
		return 0
	}
	jitter, ok := c.jitter.get(s, now)
	switch {
	case !ok:
		return d
	case jitter <= d:
		return jitter
	}
	return d + time.Duration(draw(int64(jitter-d)))
}

// durationFrom is a duration, or a query that returns one. The query can also return a time to wait for.
type durationFrom struct {
	fixed time.Duration
	set   bool
	from  *query
}

func (d *durationFrom) get(s *Subject, now time.Time) (time.Duration, bool) {
	if d.from == nil {
		return d.fixed, d.set
	}
	v, found := d.from.first(s)
	text, isText := v.(string)
	if !found || !isText {
		return d.fixed, d.set
	}
	if text == "" {
		return 0, false
	}
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return t.Sub(now), true
	}
	if parsed, err := time.ParseDuration(text); err == nil {
		return parsed, true
	}
	return d.fixed, d.set
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func newExpression(e *ExpressionFrom) (*query, error) {
	switch {
	case e == nil:
		return nil, nil
	case e.CEL != nil:
		return nil, fmt.Errorf("cel expressions are not simulated, use jq")
	case e.JQ != nil:
		return newQuery(e.JQ.Expression)
	}
	return newQuery(e.ExpressionFrom)
}
