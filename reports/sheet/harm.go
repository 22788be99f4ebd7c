package sheet

import (
	"cmp"
	"slices"
)

// Harm is something bad that has happened, whether or not it decides the status. The first line names the worst harm of a sheet, and
// a sheet with any harm is not green.
type Harm struct {
	Severity Severity
	// Size orders the harms of one severity. The largest is the worst.
	Size float64
	// Text is a clause that can follow "but", such as "1,200 of 4,800 requests were lost".
	Text string
	// InReason says that the sheet's Reason names the harm already.
	InReason bool
}

// Severity orders kinds of harm. A higher one is worse.
type Severity int

// Values of Severity.
const (
	Degradation        Severity = iota // something is slower, costs more or is saturated
	Loss                               // some requests or jobs are lost
	Outage                             // a workload does not serve
	ControlPlaneOutage                 // the control plane stops
)

// Harmed is the status of a cell or line that shows a harm, but no failure. It is no status of a sheet.
const Harmed Status = "harmed"

// WorstHarm returns the worst of the sheet's harms, if it has any. Of equal ones, it is the first.
func (s *Sheet) WorstHarm() (Harm, bool) {
	if len(s.Harms) == 0 {
		return Harm{}, false
	}
	return slices.MaxFunc(s.Harms, func(a, b Harm) int {
		return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Size, b.Size))
	}), true
}

// Tone is the status that decides the colour: Harmed for a result that has not failed, but has harms or defects.
func (s *Sheet) Tone() Status {
	if (s.Status == Held || s.Status == Done) && len(s.Harms)+len(s.withRole(Defect)) > 0 {
		return Harmed
	}
	return s.Status
}
