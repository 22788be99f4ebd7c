package cluster

import (
	"github.com/fauxkube/fauxkube/cluster/apiserver/fairness"
	"github.com/fauxkube/fauxkube/sim/host"
)

// CoresFor returns the cores of a control-plane host for a cluster with this many nodes. The steps are those of get-master-size in
// cluster/gce/config-common.sh of Kubernetes v1.36.
func CoresFor(nodes int) int {
	switch {
	case nodes > 500:
		return 32
	case nodes > 100:
		return 16
	case nodes > 50:
		return 8
	case nodes > 10:
		return 4
	}
	return 2
}

// BesideControlPlane returns the machines of add-ons that run outside of the cluster's nodes, such as KWOK and a node autoscaler. They
// have as many cores as a control-plane host. The caller must not change the slice.
func (c *Cluster) BesideControlPlane() []*host.Machine { return c.beside }

// PriorityLevels returns the state of API Priority and Fairness on a machine of ControlPlane, or nil if no API server runs there now.
func (c *Cluster) PriorityLevels(index int) []fairness.LevelState {
	v := c.hosts[index].apiServer
	if v == nil || v.server == nil || !v.process.IsUp() || v.process.Paused() {
		return nil
	}
	return v.server.Levels()
}
