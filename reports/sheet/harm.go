package sheet

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/sim/sorting"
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
	return slices.MaxFunc(s.Harms, compareHarms), true
}

func compareHarms(a, b Harm) int {
	return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Size, b.Size))
}

// headingHarms returns the worst harm, and the worst of the next severity unless that is a Degradation. Two severities are named because
// their sizes cannot be compared: an outage of a second may matter less than the loss of half of all requests.
func (s *Sheet) headingHarms() []Harm {
	all := sorting.Sorted(slices.Values(s.Harms), func(a, b Harm) int { return compareHarms(b, a) })
	all = slices.CompactFunc(all, func(a, b Harm) bool { return a.Severity == b.Severity })
	if len(all) > 1 && all[1].Severity > Degradation {
		return all[:2]
	}
	return all[:min(len(all), 1)]
}

// Tone is the status that decides the colour: Harmed for a result that has not failed, but has harms or defects.
func (s *Sheet) Tone() Status {
	if (s.Status == Held || s.Status == Done) && len(s.Harms)+len(s.withRole(Defect)) > 0 {
		return Harmed
	}
	return s.Status
}

// weight is higher for the status of a row that a terminal should keep longer. It is 0 for a row that shows no harm.
func (s Status) weight() int { return slices.Index([]Status{Harmed, Undecided, Failed}, s) + 1 }

func lineWeight(l Line) int { return l.Status.weight() }

func rowWeight(row []Cell) (weight int) {
	for _, c := range row {
		weight = max(weight, c.Status.weight())
	}
	return weight
}

// harmfulRows counts the lines, or the rows of the table if those are more, that show harm.
func (s *Section) harmfulRows() int {
	return max(countWeighty(s.Lines, lineWeight), countWeighty(s.Table, rowWeight))
}

func countWeighty[T any](rows []T, weight func(T) int) (n int) {
	for _, row := range rows {
		n += min(weight(row), 1)
	}
	return n
}

// heaviest returns the n rows with the highest weights, in their order. Of equal rows, it keeps the first.
func heaviest[T any](rows []T, n int, weight func(T) int) (kept []T) {
	order := make([]int, len(rows))
	for i := range order {
		order[i] = i
	}
	sorting.Stable(order, func(a, b int) int { return weight(rows[b]) - weight(rows[a]) })
	slices.Sort(order[:n])
	for _, i := range order[:n] {
		kept = append(kept, rows[i])
	}
	return kept
}
