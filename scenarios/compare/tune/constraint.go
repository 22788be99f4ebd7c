package tune

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// constraint limits a metric to factor times today's value on the same seed, plus offset.
type constraint struct {
	text           string
	metric         comparison.Metric
	atLeast        bool
	factor, offset float64
	// everySeed is false if only the confidence interval of the median must keep the limit.
	everySeed bool
}

// cutConstraint returns the parts of a constraint. They are empty if it has no operator.
func cutConstraint(text string) (name, operator, limit string) {
	for _, operator := range []string{"<=", ">="} {
		if name, limit, found := strings.Cut(text, operator); found {
			return strings.TrimSpace(name), operator, strings.Join(strings.Fields(limit), "")
		}
	}
	return "", "", ""
}

// parseConstraint reads a text such as unplaced<=0 or imbalance<=today+10%.
func parseConstraint(text string, metrics []comparison.Metric) (c constraint, err error) {
	name, operator, limit := cutConstraint(text)
	c.text, c.atLeast = name+operator+limit, operator == ">="
	if operator == "" {
		return c, errors.New("want METRIC<=LIMIT or METRIC>=LIMIT, such as 'unplaced<=0' or 'imbalance<=today+10%'")
	}
	if c.metric, err = findMetric(name, metrics); err != nil {
		return c, err
	}
	number, relative := strings.CutPrefix(limit, "today")
	if c.everySeed = !relative; relative {
		c.factor, number = 1, cmp.Or(number, "+0")
	}
	number, percent := strings.CutSuffix(number, "%")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil || math.IsNaN(value) || math.IsInf(value, 0) || percent && !relative || relative && number[0] != '+' && number[0] != '-' {
		return c, fmt.Errorf("%q is not a limit: want a number, today, today+N, today-N, today+N%% or today-N%%", limit)
	}
	if percent {
		c.factor += value / 100
	} else {
		c.offset = value
	}
	return c, nil
}

// unplaced is the name of the pods without a node in comparisons on imported clusters. In others it stands for neverPlaced.
const unplaced, neverPlaced = "unplaced", "never_placed"

func findMetric(name string, metrics []comparison.Metric) (comparison.Metric, error) {
	var known []string
	for _, m := range metrics {
		if m.Name == name {
			return m, nil
		}
		if m.Better != catalogue.Neither {
			known = append(known, m.Name)
		}
	}
	if name == unplaced {
		return findMetric(neverPlaced, metrics)
	}
	others := "and those of `fauxkube list metrics`"
	return comparison.Metric{}, fmt.Errorf("no metric is called %q: there are %s, %s", name, strings.Join(known, ", "), others)
}

// valuesOf returns a metric's value in each run, or nil if a run lacks it.
func valuesOf(runs []comparison.Run, m *comparison.Metric) (values []float64) {
	for _, r := range rangesOf(runs, m) {
		values = append(values, r.Least)
	}
	return values
}

// rangesOf is like valuesOf, but has all values that a lower bound allows.
func rangesOf(runs []comparison.Run, m *comparison.Metric) (values []known.Range) {
	for _, r := range runs {
		i := slices.IndexFunc(r.Measures, func(x catalogue.Measure) bool {
			return x.Metric == m.Name && (x.At == nil) == (m.JudgedAt == nil) && (x.At == nil || *x.At == *m.JudgedAt)
		})
		if i < 0 {
			return nil
		}
		values = append(values, comparison.RangeOf(r.Measures[i]))
	}
	return values
}

// Check is the result of a constraint on some seeds.
type Check struct {
	Constraint string `json:"constraint"`
	Held       bool   `json:"held"`
	// Within is the number of seeds on which the value kept the limit.
	Within int `json:"within"`
	Seeds  int `json:"seeds"`
	// Excess is by how much the limit was exceeded, as a share of the largest value. It is 0 if the constraint held.
	Excess float64 `json:"excess"`
}

// isUnknown reports whether lower bounds leave open if some seed keeps the limit.
func (c *constraint) isUnknown(runs, today []comparison.Run) bool {
	before := rangesOf(today, &c.metric)
	for i, value := range rangesOf(runs, &c.metric) {
		limit := known.Exactly(c.offset)
		if c.factor != 0 {
			limit = known.Range{Least: float64(c.factor*before[i].Least) + c.offset, Most: float64(c.factor*before[i].Most) + c.offset}
		}
		if c.atLeast {
			value, limit = limit, value
		}
		if value.AtMost(limit) == known.Undecided {
			return true
		}
	}
	return false
}

// check judges runs against today's on the same seeds.
func (c *constraint) check(runs, today []comparison.Run) Check {
	result := Check{Constraint: c.text, Seeds: len(runs), Excess: 1}
	values, before := valuesOf(runs, &c.metric), valuesOf(today, &c.metric)
	if values == nil || before == nil || c.isUnknown(runs, today) {
		return result
	}
	var margins []float64
	largest, precision := 0.0, math.Pow10(c.metric.Digits+2) // As in the verdicts of comparisons.
	for i, value := range values {
		limit := float64(c.factor*before[i]) + c.offset
		margin := math.Round((limit-value)*precision) / precision
		if c.atLeast {
			margin = -margin
		}
		if margin >= 0 {
			result.Within++
		}
		margins, largest = append(margins, margin), max(largest, math.Abs(value), math.Abs(limit))
	}
	least := slices.Min(margins)
	if !c.everySeed {
		least, _ = statistics.Interval(margins)
	}
	if result.Held, result.Excess = least >= 0, 0; !result.Held {
		result.Excess = -least / largest
	}
	return result
}
