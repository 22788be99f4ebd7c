package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/ledger"
)

// An objective is one of those that SIG Scalability has defined for Kubernetes (github.com/kubernetes/community,
// sig-scalability/slos/slos.md): a 99th percentile over the run and its bound.
type objective struct {
	name string
	// measure returns the value that is nearest to its bound, or beyond it, the bound, and what was measured. max, if not 0, is the bound of
	// everything.
	measure func(r *Result, max time.Duration) (value, bound time.Duration, what string, found bool)
}

const (
	APICallObjective            = "api-call-latency"
	PodStartupObjective         = "pod-startup-latency"
	NetworkProgrammingObjective = "network-programming-latency"
)

// ObjectivePercentile is the percentile that all objectives bound.
const ObjectivePercentile = 99

const NetworkProgrammingMetric = "kubeproxy_network_programming_duration_seconds"

var objectives = []objective{
	{APICallObjective, (*Result).apiCallLatency},
	{PodStartupObjective, func(r *Result, max time.Duration) (time.Duration, time.Duration, string, bool) {
		h := r.Startup.SLI()
		return h.Percentile(99), cmp.Or(max, 5*time.Second), "pods without volumes of their own, without pulls and init containers", h.Count() > 0
	}},
	// The bound is open in the definition. This is the one of ClusterLoader2 (CL2_NETWORK_PROGRAMMING_LATENCY_THRESHOLD).
	{NetworkProgrammingObjective, func(r *Result, max time.Duration) (time.Duration, time.Duration, string, bool) {
		h := r.Cluster.Metrics().Merged(NetworkProgrammingMetric)
		return h.Percentile(99), cmp.Or(max, 30*time.Second), "changes of endpoints, until the rules of a node have them", h.Count() > 0
	}},
}

func objectiveNames() (names []string) {
	for _, o := range objectives {
		names = append(names, o.name)
	}
	return names
}

// checkObjective finds what is wrong with an objective that a scenario asks for.
func checkObjective(m *format.Measure) error {
	if m.Metric != "" || len(m.Labels) > 0 || m.Percentile != 0 || m.Fault != "" || m.Min.Set {
		return fmt.Errorf("objective says what is measured: with it, only max is possible")
	}
	if m.Max.Set && m.Max.Value <= 0 {
		return fmt.Errorf("max is %s: want a positive duration", m.Max.Text)
	}
	if !slices.Contains(objectiveNames(), m.Objective) {
		return fmt.Errorf("%q is not an objective of Kubernetes: want one of %s", m.Objective, strings.Join(objectiveNames(), ", "))
	}
	return nil
}

// objective compares an objective with its bound, or the scenario's.
func (r *Result) objective(m *format.Measure) reports.Measure {
	o := objectives[slices.Index(objectiveNames(), m.Objective)]
	var limit time.Duration
	if m.Max.Set {
		limit = time.Duration(math.Round(m.Max.Value * float64(time.Second)))
	}
	value, bound, what, found := o.measure(r, limit)
	row := reports.Measure{ID: m.ID, Metric: metricText(m), Bound: "at most " + bound.String(), Verdict: reports.Held}
	if !found {
		row.Verdict, row.Message = reports.Failed, "nothing was measured for "+o.name
		row.Problem = r.problem(reports.CodeMeasureMissing)
		if r.Broken || r.CutOff {
			row.Verdict = reports.NotSeen
		}
		return row
	}
	seconds := value.Seconds()
	row.Value = &seconds
	if value > bound {
		row.Verdict, row.Message = reports.Failed, fmt.Sprintf("%s is %v, more than %v: %s", row.Metric, value.Round(time.Millisecond), bound, what)
		row.Problem = outOfBounds(r.problem(reports.CodeMeasureOutOfBounds), seconds, "<=", bound.Seconds())
	}
	return row
}

// APICallMetric has the latencies of requests, without their wait for priority and fairness.
const APICallMetric = ledger.APICalls

// apiCallLatency checks each verb and resource separately: 1s for a single object, 30s for lists. The objective does not
// cover watches and the deletion of collections.
func (r *Result) apiCallLatency(max time.Duration) (worst, bound time.Duration, what string, found bool) {
	labels := []string{"verb", "group", "resource", "subresource", "scope"}
	var seen []string
	r.Cluster.Metrics().EachOf(APICallMetric, func(s *metrics.Series) {
		var pairs, values []string
		for _, label := range labels {
			pairs, values = append(pairs, label, s.Label(label)), append(values, s.Label(label))
		}
		verb, scope, key := s.Label("verb"), s.Label("scope"), strings.Join(values, " ")
		single := scope == "resource"
		if verb == "WATCH" || verb == "DELETE" && !single || slices.Contains(seen, key) {
			return
		}
		seen = append(seen, key)
		limit := cmp.Or(max, 30*time.Second)
		if single {
			limit = cmp.Or(max, time.Second)
		}
		calls := r.Ledger.Latency(APICallMetric, pairs...)
		if calls.Count() == 0 {
			return
		}
		latency := time.Duration(calls.Quantile(.99))
		if !found || latency.Seconds()/limit.Seconds() > worst.Seconds()/bound.Seconds() {
			worst, bound, what, found = latency, limit, strings.Join(strings.Fields(key), " "), true
		}
	})
	return worst, bound, what, found
}
