// Package known has the rule for values that a run does not know exactly.
//
// A value is known, a lower bound, or unknown. It is a lower bound if the run has ended before something that counts. It is unknown if it
// depends on an input whose effect the run does not simulate. The model's documented defaults and the cost table count as known.
//
// A question about values is decided only if every value that they may have gives the same answer.
package known

import "math"

// Range is the values that a figure may have, including both ends.
type Range struct {
	Least, Most float64
}

// Exactly returns the range of a known value.
func Exactly(value float64) Range { return Range{Least: value, Most: value} }

// AtLeast returns the range of a lower bound. A count or a time that is unknown is AtLeast(0).
func AtLeast(value float64) Range { return Range{Least: value, Most: math.Inf(1)} }

// Answer is the result of a question about ranges.
type Answer int

// Values of Answer.
const (
	Undecided Answer = iota
	Yes
	No
)

// AtMost answers whether r is less than or equal to other.
func (r Range) AtMost(other Range) Answer {
	switch {
	case r.Most <= other.Least:
		return Yes
	case r.Least > other.Most:
		return No
	}
	return Undecided
}

// Below answers whether r is less than other.
func (r Range) Below(other Range) Answer { return other.AtMost(r).Not() }

// Not returns the opposite answer.
func (a Answer) Not() Answer {
	switch a {
	case Yes:
		return No
	case No:
		return Yes
	case Undecided:
	}
	return Undecided
}

// And answers whether both answers are yes. A single No decides it.
func (a Answer) And(b Answer) Answer {
	switch {
	case a == No || b == No:
		return No
	case a == Yes && b == Yes:
		return Yes
	}
	return Undecided
}
