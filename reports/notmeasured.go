package reports

import "slices"

// CodeNotMeasured is the code of a note about a measurement that a benchmark or a scenario asks for and that was not made.
// Its subject is the measurement's name.
const CodeNotMeasured Code = "not-measured"

// CodeNotChecked is the code of an undecided finding: a benchmark has checks that could fail it and that were not made.
// Its reason lists them, with commas. If the user accepts them, a note has this code.
const CodeNotChecked Code = "not-checked"

// Values of Measure.Bound for measures that have no threshold.
const (
	LowerIsBetter  = "no threshold, lower is better"
	HigherIsBetter = "no threshold, higher is better"
	NoThreshold    = "no threshold"
)

// IsThreshold reports whether a value of Measure.Bound can be missed.
func IsThreshold(bound string) bool {
	return bound != LowerIsBetter && bound != HigherIsBetter && bound != NoThreshold
}

// IsNotMeasured reports whether a note is about a measurement that was not made.
func IsNotMeasured(n Note) bool { return n.Code == CodeNotMeasured }

// NotMeasured returns the notes about measurements that were not made.
func (r *Report) NotMeasured() []Note {
	return slices.DeleteFunc(r.AllNotes(), func(n Note) bool { return !IsNotMeasured(n) })
}
