package placement

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// NewPodTable returns a table with the pods that a cluster begins with.
func NewPodTable(c *cluster.Cluster) *pods.Table {
	record := health.Of(c)
	ownerOf := func(o api.Object) reports.Ref {
		if pod, isPod := o.(*corev1.Pod); isPod && record.Replica(pod) != nil {
			return record.Replica(pod).Workload.Ref // This saves looking for the controllers again.
		}
		return health.OwnerOf(c.Store(), o).Ref
	}
	table := pods.New(pods.Source{Start: c.Simulation().Start(), Path: c.Simulation().Path, OwnerOf: ownerOf})
	table.Commit(new(Everything(c)))
	return table
}
