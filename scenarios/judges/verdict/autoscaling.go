package verdict

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// AutoscalingFigures returns what the node autoscaler of a cluster has done, or nil if it has none.
func AutoscalingFigures(c *cluster.Cluster) *reports.Autoscaling {
	f, m := c.Fleet(), c.Metrics()
	if f == nil {
		return nil
	}
	a := &reports.Autoscaling{
		Autoscaler: c.Topology().Autoscaler.Name, Launched: m.Sum(fleet.Launched), Terminated: m.Sum(fleet.Terminated),
		Interrupted: m.Sum(fleet.Interrupted), FailedLaunches: m.Sum(fleet.FailedLaunches), EvictedPods: m.Sum(autoscaler.Evicted),
		AssumedPrices: c.HasAssumedProviderPrices() || c.Topology().Autoscaler.InstanceTypes.IsBuiltIn() ||
			slices.ContainsFunc(c.Topology().NodePools, func(p cluster.NodePool) bool {
				return p.Labels[prices.CostLabel] == "" && (p.Count > 0 || p.Scaling != nil)
			}),
	}
	a.CostDollars, a.NodeHours, _ = f.Bill.Total("")
	_, a.PeakNodes = f.Bill.Machines()
	missing := measures.Workloads{}.Missing(health.Of(c))
	a.UnavailabilitySeconds, a.ShortfallSeconds = missing.Unavailability.Seconds(), missing.Shortfall.Seconds()
	return a
}
