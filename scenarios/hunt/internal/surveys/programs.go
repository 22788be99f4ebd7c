package surveys

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
)

// ManagerWrites has the times at which the controller manager has written each resource.
type ManagerWrites map[string][]time.Duration

// followManagerWrites records nothing for a model.
func followManagerWrites(run *scenarios.Execution) ManagerWrites {
	writes := ManagerWrites{api.Pods.Name: nil, api.Nodes.Name: nil}
	if run.Cluster().Containers().Program(foreign.ControllerManager.Program()) == nil {
		return writes
	}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		if c.Author == nil || c.Author.User == nil || c.Author.User.Candidate == "" || c.Author.User.Name == "system:kube-scheduler" {
			return
		}
		for i := range c.Changes {
			change := &c.Changes[i]
			if r := change.Resource; !change.IsRoutine() && !r.Custom && r != api.ServiceAccounts && r != api.ConfigMaps { // Of namespaces.
				writes[r.Name] = append(writes[r.Name], run.Now())
			}
		}
	})
	return writes
}

// During reports whether a resource was written in a span of time.
func (all ManagerWrites) During(resource string, when timeline.Span) bool {
	return slices.ContainsFunc(all[resource], func(at time.Duration) bool { return at > 0 && when.From <= at && at < when.To })
}
