package cluster

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/sim/host"
)

// HoldWatches has a fault act on the watches of a process, until lift is called.
func (c *Cluster) HoldWatches(p *host.Process, f *client.WatchFault) (lift func()) {
	sees, release := c.store.checks.BlindProcess(p, f.Resources), client.HoldWatches(p, f)
	return func() {
		release()
		sees()
	}
}

// ClockOff records that a fault has set a clock wrong, until end is called: some promises depend on clocks that agree.
func (c *Cluster) ClockOff() (end func()) { return c.store.checks.ClockOff() }

// HoldWatchCache has the watch caches of a running API server stay as they are, until release is called or the server restarts.
func (c *Cluster) HoldWatchCache(apiServer *host.Process) (release func()) {
	return c.viewOf(apiServer).server.HoldCaches()
}

// HoldsWatchCache reports whether the watch caches of an API server stay as they are.
func (c *Cluster) HoldsWatchCache(apiServer *host.Process) bool {
	s := c.viewOf(apiServer).running()
	return s != nil && s.HoldsCaches()
}

// IsReady reports whether an API server runs and its watch caches are filled.
func (c *Cluster) IsReady(apiServer *host.Process) bool {
	s := c.viewOf(apiServer).running()
	return s != nil && s.Ready()
}

func (c *Cluster) viewOf(apiServer *host.Process) *View {
	i := slices.IndexFunc(c.hosts, func(h *controlPlaneHost) bool { return h.apiServer != nil && h.apiServer.process == apiServer })
	return c.hosts[i].apiServer
}

// Kubelet returns the kubelet of a node or control-plane host, nil if there is none.
func (c *Cluster) Kubelet(machine string) *kubelet.Node {
	if n := c.nodes[machine]; n != nil {
		return n.kubelet
	}
	if i := slices.IndexFunc(c.hosts, func(h *controlPlaneHost) bool { return h.machine.Name() == machine }); i >= 0 {
		return c.hosts[i].kubelet
	}
	return nil
}

// Disks are those of the CSI drivers, by driver.
func (c *Cluster) Disks() []*volume.Disks { return c.disks }
