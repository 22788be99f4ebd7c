package scenarios

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/pods"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/placement"
)

// newPodTable returns a table with the pods that a cluster begins with.
func newPodTable(c *cluster.Cluster) *pods.Table {
	record := health.Of(c)
	ownerOf := func(o api.Object) reports.Ref {
		if pod, isPod := o.(*corev1.Pod); isPod && record.Replica(pod) != nil {
			return record.Replica(pod).Workload.Ref // This saves looking for the controllers again.
		}
		return health.OwnerOf(c.Store(), o).Ref
	}
	table := pods.New(pods.Source{Start: c.Simulation().Start(), Path: c.Simulation().Path, OwnerOf: ownerOf})
	table.Commit(new(placement.Everything(c)))
	return table
}

// Pods returns the table of pods as it is now. It is for the commands that compare runs. Other programs set Options.Pods.
func (e *Execution) Pods() pods.Query { return e.records.AllPods() }
