package compare

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/bound"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// followBounds must be called before the cluster boots. It returns nil unless cost or nodes in use decide, and the nodes are given.
func (s *Clusters) followBounds(c *cluster.Cluster, scenario string) *bound.Follower {
	decides := cmp.Or(s.options.Decides, s.decides(s.scenario(scenario)))
	if !slices.Contains([]string{costPerHour, nodesUsed}, decides) || c.Topology().Autoscaler != nil || s.onHistories() {
		return nil
	}
	f := bound.NewFollower()
	f.Commit(placement.Everything(c))
	c.Store().OnCommit(f.Commit)
	return f
}

// tellWaits tells a follower, which may be nil, about the steps that have waited for the cluster. Other commands end within a second.
func tellWaits(f *bound.Follower, all []format.Step, r *reports.Report) {
	for i := range min(len(all), len(r.Timeline)) {
		if !slices.ContainsFunc(all[i+1:], func(later format.Step) bool { return !later.HasAt }) {
			return // All later steps have fixed times.
		}
		switch all[i].Do.(type) {
		case steps.Wait, steps.Kubectl, steps.Helm:
			if row := &r.Timeline[i]; f != nil && row.Started != nil && row.Ended != nil && *row.Ended-*row.Started > 1 {
				f.Waited(time.Duration(*row.Ended * float64(time.Second)))
			}
		}
	}
}

// lowerBounds returns the bounds of a run that has ended, or nil. f may be nil.
func (s *Clusters) lowerBounds(f *bound.Follower, u *usage.Usage, end sim.Time) []catalogue.Measure {
	if f == nil {
		return nil
	}
	if s.onOwnPods() {
		if b, found := f.AtEnd(u); found {
			return []catalogue.Measure{{Metric: costPerHour, Value: b.DollarsPerHour}, {Metric: nodesUsed, Value: b.NodesInUse}}
		}
	} else if b, found := f.Mean(u, end); found {
		return []catalogue.Measure{{Metric: costPerHour, Value: b.DollarsPerHour}, {Metric: nodesUsed, Value: b.NodesInUse}}
	}
	return nil
}
