package expressions

import (
	"cmp"
	"math"
	"strings"

	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// relations introduce a bound.
var relations = map[string]string{
	operators.Less: "less than ", operators.LessEquals: "at most ", operators.Greater: "more than ", operators.GreaterEquals: "at least ",
	operators.NotEquals: "anything but ",
}

// reading returns the cells and numbers of a comparison. write formats numbers without a unit.
func (c *compared) reading(write func(value float64, bounds ...float64) string) *reports.Reading {
	r := &reports.Reading{}
	seen, isNumber := number(c.seen)
	bound, both := number(c.bound)
	if isNumber && both && isFinite(seen) && isFinite(bound) { // JSON has no other numbers.
		r.Number, r.Limit = &seen, &bound
	}
	inWords := func(v ref.Val) string {
		switch v := v.(type) {
		case types.Int:
			return units.Grouped(int64(v))
		case types.Double:
			return write(float64(v), bound)
		case types.Duration:
			return units.Seconds(v.Seconds(), bound)
		case types.String:
			if v != "" {
				return "“" + render(v) + "”"
			}
		}
		return render(v)
	}
	r.Value, r.Bound = inWords(c.seen), relations[c.operator]+inWords(c.bound)
	return r
}

func isFinite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

// amount describes the value of something that has a name.
func (c *compared) amount(name string) *reports.Reading {
	r := c.reading(units.Number)
	r.Seen, r.Wanted = name+" was "+r.Value, r.Bound+" was wanted"
	return r
}

// count describes a number of things. In predicate, %s stands for "was" or "were".
func (c *compared) count(thing, predicate string) *reports.Reading {
	r := c.reading(units.Number)
	amount, verb := r.Value, "was"
	switch amount {
	case "0":
		amount = "no"
	case "1":
	default:
		thing, verb = plural(thing), "were"
	}
	r.Bound = strings.Replace(r.Bound, "less", "fewer", 1)
	r.Seen = amount + " " + thing + strings.Replace(predicate, "%s", verb, 1)
	r.Wanted = r.Bound + " " + wasOrWere(r.Limit) + " wanted"
	if r.Bound == "0" {
		r.Wanted = "none was wanted"
	}
	return r
}

// plural follows the rules by which Kubernetes names resources.
func plural(thing string) string {
	switch {
	case strings.HasSuffix(thing, "ss"):
		return thing + "es"
	case strings.HasSuffix(thing, "s"):
		return thing
	case strings.HasSuffix(thing, "cy"):
		return strings.TrimSuffix(thing, "y") + "ies"
	}
	return thing + "s"
}

func wasOrWere(count *float64) string {
	if count != nil && *count == 1 {
		return "was"
	}
	return "were"
}

// miss is negative if a comparison fails because the value is too low, positive if it is too high, and 0 if it is no number.
func (c *compared) miss() int {
	seen, isNumber := number(c.seen)
	bound, both := number(c.bound)
	switch {
	case !isNumber || !both:
		return 0
	case c.operator == operators.Greater, c.operator == operators.GreaterEquals:
		return -1
	case c.operator == operators.Less, c.operator == operators.LessEquals:
		return 1
	}
	return cmp.Compare(seen, bound)
}

// replicaStates are the fields that count the replicas in a state.
var replicaStates = map[string]string{
	"status.availableReplicas": "available", "status.numberAvailable": "available", "status.readyReplicas": "ready", "status.numberReady": "ready",
	"status.updatedReplicas": "updated", "status.updatedNumberScheduled": "updated",
}

// field describes a field of an object.
func (c *compared) field(object, path string) *reports.Reading {
	var r *reports.Reading
	switch state := replicaStates[path]; {
	case state != "":
		if r = c.count("replica", " of "+object+" %s "+state); c.miss() < 0 {
			r.Topic = reports.TopicUnready
		}
	case path == "":
		return c.amount("the value")
	default:
		r = c.amount(path + " of " + object)
	}
	r.Subject = object
	return r
}

// requestCounts are the fields of requests.Stats that count requests, with what happened to those.
var requestCounts = map[string]string{"sent": " %s sent", "succeeded": " succeeded", "failed": " %s lost", "unsent": " %s not sent"}

// unanswered is the share of requests without an answer above which a latency has no value.
var unanswered = map[string]string{"mean": "half", "p50": "half", "p90": "10 %", "p99": "1 %", "p999": "0.1 %"}

// requests describes a field of requests.Stats.
func (c *compared) requests(path []string) *reports.Reading {
	var r *reports.Reading
	lost := false
	switch field := path[0]; {
	case field == "successRate":
		r, lost = c.reading(units.Percent), c.miss() < 0
		r.Seen, r.Wanted = r.Value+" of the requests succeeded", r.Bound+" were wanted"
	case requestCounts[field] != "":
		r, lost = c.count("request", requestCounts[field]), c.miss() > 0 && (field == "failed" || field == "unsent")
	case len(path) == 2:
		r, lost = c.count("request", " %s lost ("+path[1]+")"), c.miss() > 0
		r.Key = path[1]
	case unanswered[field] != "" && c.seen.Value() == requests.Never:
		r, lost = c.reading(units.Number), true
		r.Value, r.Number = "no answer", nil
		r.Seen, r.Wanted = "more than "+unanswered[field]+" of the requests got no answer", "a "+field+" of "+r.Bound+" was wanted"
	case unanswered[field] != "":
		if r = c.amount("the " + field + " latency of the requests"); c.miss() > 0 {
			r.Topic = reports.TopicSlow
		}
	default:
		r = c.amount(field + " of the requests")
	}
	if lost {
		r.Topic = reports.TopicLost
	}
	return r
}
