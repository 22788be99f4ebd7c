// Package verdict derives the rows of a report from the state in which a run has ended: measures and objectives with their verdicts,
// figures about the components, Events, and the hash of the outcome. It never changes that state.
package verdict

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
)

// Result is the state in which a run has ended.
type Result struct {
	*Records
	// Stored are the resources under which objects are stored.
	Stored []*api.Resource
	// Steps are in the order of the scenario.
	Steps []Step
	// StepsOf returns the steps that a name stands for.
	StepsOf func(name string) []*Step
	// Values has the metrics of catalogue.Placement and catalogue.Jobs, lost requests and churn, as far as they were measured.
	Values map[string]float64
	// Jobs is nil unless the run has followed its jobs.
	Jobs *jobs.Outcome
	// Replay is nil unless the run has played a history.
	Replay *reports.Replay
	// At is the time of the end, in seconds since the steps began.
	At *float64
	// Broken is true if the run could not go on. A measure without a value is then undecided, and has not failed.
	Broken bool
	// CutOff is true if the user's limit of time has ended the run while steps, faults or the cluster were still at work.
	CutOff bool
	// EndedEarly is true if the run has not waited for the cluster: it broke, had a limit of time, or ended at a failed expectation or
	// with a recording.
	EndedEarly bool
	// TimedOut is true if the scenario's timeout has ended the run.
	TimedOut bool
	// UnknownLosses says why the number of lost requests is not known, if that is so.
	UnknownLosses string
	// Ending says more exactly what the run has not waited for.
	Ending convergence.Ending

	// examples has the critical path of each measure that Measure has judged, by its ID.
	examples map[string]metrics.Example
	// scoped has the convergences that were computed, by their labels and selector.
	scoped map[string]*convergence.Figures
}

// problem returns a problem that is found at the end.
func (r *Result) problem(code reports.Code) *reports.Problem {
	return &reports.Problem{Code: code, Revision: r.Cluster.Store().Revision(), At: r.At}
}

// Example returns the critical path of a measure that is a time of pods or a convergence. It returns false for other measures.
func (r *Result) Example(id string) (metrics.Example, bool) {
	x, found := r.examples[id]
	return x, found
}
