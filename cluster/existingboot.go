package cluster

import (
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// The objects of an existing cluster look ready from the start. It has booted when its components have read them.
const (
	existingPoll = 250 * time.Millisecond
	// existingRest is the time that controllers get to fill their caches and to look at each object, after they have been elected.
	existingRest = 10 * time.Second
)

// awaitExisting returns when the components of an existing cluster have caught up with it, or when the task's time is up.
func (b *Boot) awaitExisting(t *sim.Task) {
	c := b.cluster
	resumes := c.topology.Checkpoint != nil
	if c.topology.Existing == nil && !resumes {
		return
	}
	behind := func(n *Node) bool {
		return (resumes || n.like != nil && !n.like.Down()) && n.Up() && !n.kubelet.Synced()
	}
	for t.Err() == nil && (!c.hasLeaders() || slices.ContainsFunc(c.Nodes(), behind)) {
		t.Sleep(existingPoll)
	}
	t.Sleep(existingRest)
}

// hasLeaders reports whether a simulated controller manager and a simulated scheduler have been elected, as far as they compete.
func (c *Cluster) hasLeaders() bool {
	if c.topology.ControlPlane.WithoutControllers {
		return true
	}
	manager := ManagerLease(c) == "" || c.holds(ManagerLease(c))
	return manager && (c.SchedulerLease() == "" || c.holds(c.SchedulerLease()))
}

// holds reports whether a host of the control plane has renewed a Lease in this simulation.
func (c *Cluster) holds(key string) bool {
	o, ok := c.store.Get(api.Leases, key)
	if !ok {
		return false
	}
	lease := &o.(*coordinationv1.Lease).Spec
	return lease.RenewTime != nil && lease.RenewTime.After(c.simulation.Start()) && slices.ContainsFunc(c.ControlPlane(), func(m *host.Machine) bool {
		return strings.HasPrefix(api.Deref(lease.HolderIdentity, ""), m.Name()+"_")
	})
}
