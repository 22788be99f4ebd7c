package figures

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// program is a component whose idle work and other work have different prefixes in the cost table.
type program struct{ name, workPrefix string }

var programs = []program{{"kube-apiserver", "apiserver"}, {"kube-controller-manager", "kcm"}, {"kube-scheduler", "scheduler"}}

// withWholePrograms adds the work of each program to the figure with its name, which otherwise has only its idle time. The work also
// stays a figure of its own, because the idle time would hide its regressions in a small cluster.
func withWholePrograms(all []Reading) []Reading {
	index := func(prefix string) int {
		return slices.IndexFunc(all, func(m Reading) bool { return m.Name == reports.CPUName(prefix) })
	}
	for _, p := range programs {
		whole, work := index(p.name), index(p.workPrefix)
		if work < 0 {
			continue
		}
		all[work].Title = reports.CPUName(p.name) + " without idle work"
		if whole >= 0 {
			all[whole].Value += all[work].Value
		}
	}
	return all
}

// CPUFiguresOf returns the names of the figures that include an operation's CPU time.
func CPUFiguresOf(operation string) []string {
	own := reports.CPUName(operation)
	for _, p := range programs {
		if own == reports.CPUName(p.workPrefix) {
			return []string{own, reports.CPUName(p.name)}
		}
	}
	return []string{own}
}

// TotalOf returns a figure's values for each step, or nil. Reports have a program's idle time and its work as two totals.
func TotalOf(totals *reports.StepTotals, name string) *reports.Total {
	own := totals.Total(name)
	i := slices.IndexFunc(programs, func(p program) bool { return reports.CPUName(p.name) == name })
	if i < 0 || own == nil {
		return own
	}
	sum, work := &reports.Total{Name: name}, totals.Total(reports.CPUName(programs[i].workPrefix))
	for step := range totals.Steps {
		idleCount, idleNanos := own.At(step)
		count, nanos := work.At(step)
		sum.Count, sum.Nanos = append(sum.Count, idleCount+count), append(sum.Nanos, idleNanos+nanos)
	}
	return sum
}
