package feedback

import (
	"cmp"
	"slices"
	"time"
)

// precision is that of all times in a record.
const precision = 100 * time.Millisecond

// series is a value over time, which is higher the worse it is.
type series []phase

// phase is a time in which a series has one value.
type phase struct {
	Span
	value float64
}

func (p phase) length(end time.Duration) time.Duration { return max(min(p.To, end)-p.From, 0) }

// set records the value from a time on.
func (s *series) set(at time.Duration, value float64) {
	at = max(at, 0).Truncate(precision)
	if last := len(*s) - 1; last >= 0 {
		if (*s)[last].value == value {
			return
		}
		(*s)[last].To = at
	}
	*s = append(*s, phase{Span{at, Open}, value})
}

// afterFirstLow leaves out the phases in which the value only improves from its start, such as the start of a workload.
func (s series) afterFirstLow() series {
	for len(s) > 1 && s[1].value < s[0].value {
		s = s[1:]
	}
	return s
}

// worst returns the highest value as a gauge without names. The series must not be empty.
func (s series) worst(end time.Duration) Gauge {
	top := slices.MaxFunc(s, func(a, b phase) int { return compareHeights(a, b, end) })
	g := Gauge{Value: top.value, When: top.Span}
	for _, p := range s {
		if p.value == top.value {
			g.Lasted += p.length(end)
		}
	}
	return g
}

func compareHeights(a, b phase, end time.Duration) int {
	return cmp.Or(cmp.Compare(a.value, b.value), cmp.Compare(a.length(end), b.length(end)))
}

// peaks returns the phases that are higher than their neighbours, the highest first.
func (s series) peaks(end time.Duration) (all []phase) {
	for i, p := range s {
		if len(s) > 1 && (i == 0 || s[i-1].value < p.value) && (i == len(s)-1 || s[i+1].value < p.value) {
			all = append(all, p)
		}
	}
	slices.SortStableFunc(all, func(a, b phase) int { return compareHeights(b, a, end) })
	return all
}

// longest returns the phase that lasts longest. The series must not be empty.
func (s series) longest(end time.Duration) phase {
	return slices.MaxFunc(s, func(a, b phase) int { return cmp.Compare(a.length(end), b.length(end)) })
}

// combine returns a function of two series, from the time at which both have begun. Neither may be empty.
func combine(a, b series, f func(a, b float64) float64) (c series) {
	for len(a) > 0 && len(b) > 0 {
		if from := max(a[0].From, b[0].From); from <= min(a[0].To, b[0].To) {
			c.set(from, f(a[0].value, b[0].value))
		}
		if a[0].To < b[0].To {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return c
}
