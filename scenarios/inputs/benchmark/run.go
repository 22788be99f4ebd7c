package benchmark

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

var rateLimitWait = sim.GivenWait("the rate limit of the benchmark", "qps")

// Run is a driver's view of a run: the cluster, and where its results go. Tasks are started with Cluster.Operator().Go.
type Run struct {
	Benchmark *Benchmark
	Cluster   *cluster.Cluster

	measures  []reports.Measure
	phases    []reports.Phase
	notes     []reports.Note
	unchecked []Check
	uses      map[string]int
	// examples has the critical paths of measures, by their IDs.
	examples    map[string]metrics.Example
	throughputs []string
}

// NewClient returns an administrator's client with a rate limit of its own. It has no limit if qps is 0.
func (r *Run) NewClient(userAgent string, qps float64, burst int) *client.Client {
	p, config := r.Cluster.Operator(), r.Cluster.Kubectl().Config()
	config.UserAgent = userAgent
	if qps > 0 {
		config.Limiter = client.NewTokenBucket(p, max(int64(qps*1000), 1), max(burst, 1)).Named(rateLimitWait)
	}
	return client.New(p, config)
}

// Now returns the time of day in the cluster.
func (r *Run) Now() time.Time {
	s := r.Cluster.Simulation()
	return s.Start().Add(s.Now().Duration())
}

// Bound is the threshold of a measurement, or the direction in which it improves.
type Bound struct {
	text, operator string
	limit          float64
}

// String returns the bound as reports show it.
func (b Bound) String() string { return b.text }

// Lower and Higher are the bounds of measurements without a threshold. They tell a baseline which direction is better.
var (
	Lower  = Bound{text: reports.LowerIsBetter}
	Higher = Bound{text: reports.HigherIsBetter}
)

// Within is the upper bound of a value in seconds.
func Within(limit time.Duration) Bound {
	return Bound{"at most " + limit.String(), "<=", limit.Seconds()}
}

// AtLeast is the lower bound of a number.
func AtLeast(limit float64) Bound { return Bound{fmt.Sprintf("at least %v", limit), ">=", limit} }

// Measure adds a row to the report, and reports whether the value is within its bound. If it is not, the run has failed. Times are in
// seconds, and their metric has a word that ends with _seconds. A metric that was added before gets a number.
func (r *Run) Measure(metric string, value float64, b Bound) bool {
	if r.uses == nil {
		r.uses = map[string]int{}
	}
	if r.uses[metric]++; r.uses[metric] > 1 {
		metric = fmt.Sprintf("%s #%d", metric, r.uses[metric])
	}
	row := reports.Measure{ID: metric, Metric: metric, Value: &value, Bound: b.text, Verdict: reports.Held}
	if b.operator == "<=" && value > b.limit || b.operator == ">=" && value < b.limit {
		row.Verdict, row.Message = reports.Failed, fmt.Sprintf("%s is %.4g: want %s", metric, value, b.text)
		row.Problem = &reports.Problem{
			Code:  reports.CodeMeasureOutOfBounds,
			Value: &reports.Value{Seen: fmt.Sprint(value), Operator: b.operator, Bound: fmt.Sprint(b.limit)},
		}
	}
	r.measures = append(r.measures, row)
	return row.Verdict == reports.Held
}

// AddPhase adds a row to the report's table of latencies. Thresholds and baselines need measures as well.
func (r *Run) AddPhase(p reports.Phase) { r.phases = append(r.phases, p) }

// Note adds a note to the report, unless one with the same code and subject was added.
func (r *Run) Note(n reports.Note) {
	if !slices.ContainsFunc(r.notes, func(old reports.Note) bool { return old.Code == n.Code && old.Subject == n.Subject }) {
		r.notes = append(r.notes, n)
	}
}

// AddTo adds the measures, phases and notes to a report. Measures with a threshold come first.
func (r *Run) AddTo(report *reports.Report) {
	r.reportUnchecked(report)
	report.Phases = r.phases
	for _, withThreshold := range []bool{true, false} {
		for _, m := range r.measures {
			if withThreshold == (m.Bound != Lower.text && m.Bound != Higher.text) {
				report.Measures = append(report.Measures, m)
			}
		}
	}
	for _, n := range r.notes {
		report.AddNote(n)
	}
}
