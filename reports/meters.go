package reports

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// MeteredComputation ends a sentence about a metered program.
const MeteredComputation = "its computation is metered, without caches, assembly and garbage collection"

// Work is what all starts of a metered program have done in a run, also before the first step. Bytes are those of the allocations.
type Work struct {
	Instructions uint64 `json:"instructions"`
	Allocations  uint64 `json:"allocations"`
	Bytes        uint64 `json:"allocatedBytes"`
}

// IsMetered reports whether anything was counted.
func (w Work) IsMetered() bool { return w != Work{} }

// String names the instructions and allocations.
func (w Work) String() string {
	return units.GroupedCount(int64(w.Instructions), "instruction") + " and " + units.GroupedCount(int64(w.Allocations), "allocation")
}

// MeteredProgram is the work of a program, with its image or the name of its component.
type MeteredProgram struct {
	Name string
	Work
}

// Metered lists the metered programs of the control plane, and then those in pods.
func (r *Report) Metered() (all []MeteredProgram) {
	add := func(name string, w Work) {
		if w.IsMetered() {
			all = append(all, MeteredProgram{Name: name, Work: w})
		}
	}
	for i := range r.ControlPlane {
		add(r.ControlPlane[i].Component, r.ControlPlane[i].Work)
	}
	for i := range r.Controllers {
		add(r.Controllers[i].Image, r.Controllers[i].Work)
	}
	return all
}

// isMeteredRow reports whether a row of the cost table has a price for the work of metered programs.
func isMeteredRow(row string) bool { return strings.HasPrefix(row, "program.") }

// MeteredSeconds returns the simulated processor time of all metered programs.
func (r *Report) MeteredSeconds() (seconds float64) {
	for _, c := range r.Costs {
		if isMeteredRow(c.Operation) {
			seconds += c.CPUSeconds
		}
	}
	return seconds
}
