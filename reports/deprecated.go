package reports

import "slices"

// Failures lists in words what did not hold: first steps, then expectations, measures and all other findings.
//
// Deprecated: Use Findings.
func (r *Report) Failures() []string {
	var steps, expectations, measures, others []string
	for _, s := range r.Timeline {
		if s.Verdict == Failed {
			steps = append(steps, "step "+s.ID+": "+s.Error)
		}
	}
	for _, f := range r.Findings() {
		text := f.Object + ": " + f.Message
		switch {
		case f.Source == SourceExpectation:
			expectations = append(expectations, text)
		case f.Source == SourceMeasure:
			measures = append(measures, text)
		case f.Source != SourceStep:
			others = append(others, text)
		case f.Undecided:
			steps = append(steps, "step "+text)
		}
	}
	return slices.Concat(steps, expectations, measures, others)
}
