package scenarios

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/expressions"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/ledger"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/verdict"
	"github.com/fauxkube/fauxkube/sim"
)

// skipHeartbeats lets the cluster leave out its periodic traffic, unless the scenario could notice that. A planted bug may need that
// traffic to show. Nobody measures the latencies of the boot, a hunt or a cluster's drill, so changes of objects do not bring the traffic back there.
func (r *run) skipHeartbeats() {
	spec := &r.plan.scenario.Spec
	unmeasured := r.simulation.Mode() == sim.Hunt || r.cluster.Topology().AvailabilityOnly
	measured := slices.ContainsFunc(spec.Measure, func(m format.Measure) bool {
		if verdict.HasPeriod(&m) { // The estimates for heartbeats are only known for the whole run.
			return countsHeartbeats(cmp.Or(m.Metric, verdict.HistogramOf(&m)))
		}
		return countsHeartbeats(m.Metric) && (unmeasured || !ledger.Estimates(r.cluster, m.Metric))
	})
	switch {
	case spec.AllHeartbeats, len(r.options.Bugs) > 0:
	case measured, r.plan.readsHeartbeats, slices.ContainsFunc(r.plan.steps, isRestore):
		kubelet.SkipIdleWork(r.simulation) // It makes no requests, and its CPU time must not depend on what is measured.
	default:
		light := lightHeartbeats(r)
		r.cluster.SkipHeartbeats(func() bool { return !r.started || unmeasured || light() })
		r.cluster.OnSkippedRenewal(func() {
			if r.started {
				r.judge.RenewalSkipped()
			}
		})
	}
}

// leastLightNodes is the size below which changes of objects always bring the heartbeats back, since that costs little. It does not
// apply to tables of jobs, which change objects for hours.
const leastLightNodes = 24

// lightHeartbeats returns a function that reports whether the heartbeats are many, and yet too few to delay other requests noticeably.
// Otherwise a slow roll-out would cost its duration times the number of nodes. The effect of a fault can depend on how much etcd has
// written, so they never count as light in a scenario with one.
func lightHeartbeats(r *run) func() bool {
	most := ledger.MostLightNodes(r.cluster)
	measured := slices.ContainsFunc(r.plan.scenario.Spec.Measure, func(m format.Measure) bool { return countsHeartbeats(m.Metric) })
	if measured || slices.ContainsFunc(r.plan.steps, isFault) {
		most = 0
	}
	least := leastLightNodes
	if slices.ContainsFunc(r.plan.steps, isReplay) {
		least = 1
	}
	return func() bool {
		nodes := r.cluster.Store().Count(api.Nodes)
		return least <= nodes && nodes <= most
	}
}

func isFault(s *plannedStep) bool {
	_, is := s.Do.(Chaos)
	return is || s.GoTest != "" // A test can inject one at any time.
}

func isReplay(s *plannedStep) bool {
	_, is := s.Do.(Jobs)
	return is
}

// isRestore reports whether a step restores etcd. Watches then wait for the revision that they had reached, which renewals have raised.
func isRestore(s *plannedStep) bool {
	e, _ := s.Do.(Etcd)
	return e.Restore != ""
}

// readsHeartbeats reports whether an expression may read Leases or a metric that heartbeats change.
func readsHeartbeats(p *expressions.Program) bool {
	for _, call := range p.Metrics {
		if countsHeartbeats(call.Name) {
			return true
		}
	}
	return p.ComputesMetricName || slices.Contains(p.Reads, api.Leases)
}

func countsHeartbeats(metric string) bool {
	return slices.ContainsFunc([]string{"apiserver_", "etcd_", "rest_client_", "store_"}, func(prefix string) bool { return strings.HasPrefix(metric, prefix) })
}

// reportSkipping adds what was left out: the boot, and heartbeats.
func (r *run) reportSkipping(report *reports.Report) {
	report.Definitions, report.Boot = reports.Definitions, r.ledger.Boot()
	skipping := r.ledger.Skipping()
	report.Store.SteadySeconds, report.Store.SkippedRequests = skipping.Time.Seconds(), skipping.Requests
}
