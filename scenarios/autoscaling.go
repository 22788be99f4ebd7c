package scenarios

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// isAutoscaled reports whether the cluster has an autoscaled pool of that name.
func (p *plan) isAutoscaled(pool string) bool {
	return slices.ContainsFunc(p.cluster.NodePools, func(n cluster.NodePool) bool { return n.Name == pool && n.Scaling != nil })
}

// stockChange begins or ends a stock-out. Its patterns match POOL or POOL/ZONE.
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

func (c stockChange) perform(r *run, _ *sim.Task, _ *step) (string, error) {
	for _, g := range r.cluster.Fleet().Groups {
		if slices.ContainsFunc(c.globs, func(glob string) bool { return matchesGroup(glob, g.Pool.Name, g.Zone) }) {
			g.SoldOut = c.verb == "stockOut"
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
		AssumedPrices: slices.ContainsFunc(r.cluster.Topology().NodePools, func(p cluster.NodePool) bool { return p.Labels[prices.CostLabel] == "" }),
	}
	a.CostDollars, a.NodeHours, _ = f.Bill.Total("")
	_, a.PeakNodes = f.Bill.Machines()
	a.UnavailabilitySeconds = r.missing.Shortfall().Seconds()
	return a
}
