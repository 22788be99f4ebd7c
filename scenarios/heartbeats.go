package scenarios

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// skipHeartbeats lets the cluster leave out its periodic traffic, unless the scenario could notice that. A planted bug may need that
// traffic to show. Nobody measures the latencies of the boot, a hunt or a cluster's drill, so changes of objects do not bring the traffic back there.
func (r *run) skipHeartbeats() {
	spec := &r.plan.Scenario.Spec
	unmeasured := r.simulation.Mode() == sim.Hunt || r.cluster.Topology().AvailabilityOnly
	measured := slices.ContainsFunc(spec.Measure, func(m format.Measure) bool {
		if verdict.HasPeriod(&m) { // The estimates for heartbeats are only known for the whole run.
			return steps.CountsHeartbeats(cmp.Or(m.Metric, verdict.HistogramOf(&m)))
		}
		return steps.CountsHeartbeats(m.Metric) && (unmeasured || !verdict.Estimates(r.cluster, m.Metric))
	})
	switch {
	case spec.AllHeartbeats, len(r.options.Bugs) > 0:
	case measured, r.plan.ReadsHeartbeats, slices.ContainsFunc(r.plan.Steps, steps.IsRestore):
		kubelet.SkipIdleWork(r.simulation) // It makes no requests, and its CPU time must not depend on what is measured.
	default:
		light := r.lightHeartbeats()
		r.cluster.SkipHeartbeats(func() bool { return !r.started || unmeasured || light() })
		r.cluster.OnSkippedRenewal(func() bool { return r.started && r.judge.IsRestless() }, func() {
			if r.started {
				r.judge.RenewalSkipped()
			}
		})
	}
}

// leastLightNodes is the size below which changes of objects always bring the heartbeats back, since that costs little. It does not
// apply to tables of jobs and histories, which change objects for hours.
const leastLightNodes = 24

// lightHeartbeats returns a function that reports whether the heartbeats are many, and yet too few to delay other requests noticeably.
// Otherwise a slow roll-out would cost its duration times the number of nodes. The effect of a fault can depend on how much etcd has
// written, so they never count as light in a scenario with one.
func (r *run) lightHeartbeats() func() bool {
	most := verdict.MostLightNodes(r.cluster)
	measured := slices.ContainsFunc(r.plan.Scenario.Spec.Measure, func(m format.Measure) bool { return steps.CountsHeartbeats(m.Metric) })
	if measured || slices.ContainsFunc(r.plan.Steps, steps.IsFault) {
		most = 0
	}
	least := leastLightNodes
	if slices.ContainsFunc(r.plan.Steps, steps.IsReplay) || slices.ContainsFunc(r.plan.Steps, steps.IsHistory) {
		least = 1
	}
	return func() bool {
		nodes := r.cluster.Store().Count(api.Nodes)
		return least <= nodes && nodes <= most
	}
}
