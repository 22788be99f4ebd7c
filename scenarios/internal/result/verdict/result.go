// Package verdict derives the rows of a report from the state in which a run has ended: measures and objectives with their verdicts,
// figures about the components, Events, and the hash of the outcome. It only reads that state.
package verdict

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/ledger"
	"github.com/fauxkube/fauxkube/scenarios/measures"
)

// Result is the state in which a run has ended.
type Result struct {
	Cluster *cluster.Cluster
	Ledger  *ledger.Ledger
	// Stored are the resources under which objects are stored.
	Stored  []*api.Resource
	Startup *measures.Startup
	Missing *measures.Missing
	// Convergence has the seconds that the cluster took to converge after a step, by the step's ID. It is nil for a step after which
	// the cluster did not converge.
	Convergence map[string]*float64
	// Disturbing has the IDs of the steps that change something, and so have a convergence.
	Disturbing []string
	// Values has the metrics of catalogue.Placement and catalogue.Jobs, lost requests and churn, as far as they were measured.
	Values map[string]float64
	// At is the time of the end, in seconds since the steps began.
	At *float64
	// Broken is true if the run ended early. A measure without a value is then undecided, and has not failed.
	Broken bool
	// CutOff is true if the user's limit of time has ended the run while steps, faults or the cluster were still at work.
	CutOff bool
	// Elapsed has the seconds that the cluster has had to converge after a step, by the step's ID.
	Elapsed map[string]float64
}

// problem returns a problem that is found at the end.
func (r *Result) problem(code reports.Code) *reports.Problem {
	return &reports.Problem{Code: code, Revision: r.Cluster.Store().Revision(), At: r.At}
}
