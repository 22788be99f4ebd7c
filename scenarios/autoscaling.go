package scenarios

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/measures"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// isAutoscaled reports whether the cluster has an autoscaled pool of that name.
func (p *plan) isAutoscaled(pool string) bool {
	return slices.ContainsFunc(p.cluster.NodePools, func(n cluster.NodePool) bool { return n.Name == pool && n.Scaling != nil })
}

// stockChange begins or ends a stock-out. Its patterns match POOL or POOL/ZONE. For NodePools, POOL can also be an instance type or a
// capacity type.
type stockChange nodeAction

func (c stockChange) String() string { return c.verb + " " + strings.Join(c.globs, ", ") }

func (stockChange) disturbs() bool { return false }

func matchesGroup(glob, pool, zone string) bool {
	if strings.Contains(glob, "/") {
		pool += "/" + zone
	}
	ok, err := path.Match(glob, pool)
	return ok && err == nil
}

func (c stockChange) check(p *plan, s *plannedStep) error {
	if p.hasKarpenterObjects() || p.cluster.Autoscaler.IsExternal() {
		return nil // The offerings of NodePools are only known during the run.
	}
	for _, glob := range c.globs {
		if !slices.ContainsFunc(p.cluster.NodePools, func(n cluster.NodePool) bool {
			in := func(zone string) bool { return matchesGroup(glob, n.Name, zone) }
			return n.Scaling != nil && (slices.ContainsFunc(n.Zones, in) || len(n.Zones) == 0 && in("a"))
		}) {
			return p.problem(s.Line, s.Field+".nodes."+c.verb, fmt.Errorf("%q matches no pool with autoscaling: want POOL or POOL/ZONE", glob))
		}
	}
	return nil
}

func (c stockChange) perform(r *run, t *sim.Task, _ *step) (string, error) {
	f := r.cluster.Fleet()
	matches := func(glob string, g *fleet.Group) bool {
		labels := g.Template.Labels
		return matchesGroup(glob, g.Pool.Name, g.Zone) || !slices.Contains(f.Groups, g) &&
			(matchesGroup(glob, labels[corev1.LabelInstanceTypeStable], g.Zone) || matchesGroup(glob, labels[karpenter.CapacityTypeLabel], g.Zone))
	}
	if f == nil {
		return "", errors.New("the cluster has no autoscaler")
	}
	f.SetSoldOut(func(g *fleet.Group) bool {
		return slices.ContainsFunc(c.globs, func(glob string) bool { return matches(glob, g) })
	}, c.verb == "stockOut")
	if r.plan.cluster.Autoscaler.IsExternal() && len(r.cluster.Catalogue().Types) > 0 {
		if i := slices.IndexFunc(c.globs, func(glob string) bool { return !r.plan.isOffered(r.cluster, glob) }); i >= 0 {
			return "", fmt.Errorf("%q matches nothing that the cloud offers: want a pool, an instance type or a capacity type, optionally with /ZONE", c.globs[i])
		}
	}
	if k, ok := r.cluster.Autoscaler().(*karpenter.Controller); ok {
		for _, glob := range c.globs {
			if !k.AwaitOffering(t, func(g *fleet.Group) bool { return matches(glob, g) }) {
				return "", fmt.Errorf("%q matches nothing that Karpenter can launch: want a NodePool, an instance type or a capacity type, optionally with /ZONE", glob)
			}
		}
	}
	return "", nil
}

func (r *run) interruptSpot(node string) error {
	i := r.cluster.Fleet().Instance(node)
	if i == nil || !i.Group.Pool.Spot {
		return fmt.Errorf("node %s is not a spot instance", node)
	}
	r.cluster.Fleet().Interrupt(i)
	return nil
}

func (r *run) autoscalingFigures() *reports.Autoscaling {
	f, m := r.cluster.Fleet(), r.cluster.Metrics()
	if f == nil {
		return nil
	}
	a := &reports.Autoscaling{
		Autoscaler: r.cluster.Topology().Autoscaler.Name, Launched: m.Sum(fleet.Launched), Terminated: m.Sum(fleet.Terminated),
		Interrupted: m.Sum(fleet.Interrupted), FailedLaunches: m.Sum(fleet.FailedLaunches), EvictedPods: m.Sum(autoscaler.Evicted),
		AssumedPrices: r.cluster.HasAssumedProviderPrices() || r.cluster.Topology().Autoscaler.InstanceTypes.IsBuiltIn() || slices.ContainsFunc(r.cluster.Topology().NodePools, func(p cluster.NodePool) bool {
			return p.Labels[prices.CostLabel] == "" && (p.Count > 0 || p.Scaling != nil)
		}),
	}
	a.CostDollars, a.NodeHours, _ = f.Bill.Total("")
	_, a.PeakNodes = f.Bill.Machines()
	missing := measures.Workloads{}.Missing(health.Of(r.cluster))
	a.UnavailabilitySeconds, a.ShortfallSeconds = missing.Unavailability.Seconds(), missing.Shortfall.Seconds()
	return a
}
