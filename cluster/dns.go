package cluster

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim/host"
)

// HasDNS reports whether CoreDNS runs in the cluster. Clusters whose nodes KWOK simulates have none, like those of kwokctl.
func (t Topology) HasDNS() bool {
	if !t.DNS || t.ControlPlane.StoreOnly {
		return false
	}
	nodes := !t.ControlPlane.Headless
	for _, p := range t.NodePools {
		if p.Stages != nil {
			return false
		}
		nodes = nodes || p.Count > 0 || p.Scaling != nil
	}
	return nodes
}

// startDNS installs CoreDNS as kubeadm does. Its pods run on the nodes of the control plane, which are the first to be ready, or
// else on the workers.
func (c *Cluster) startDNS() {
	if c.topology.HasDNS() {
		c.workstation.createObjects(coredns.Manifests())
	}
}

// dnsImage is CoreDNS's image: about as large as the published one, and 5 s of lameduck.
func (c *Cluster) dnsImage() runtime.Image {
	return runtime.Image{
		Bytes: 22 << 20, Startup: 500 * time.Millisecond, StopAfter: 5 * time.Second,
		Program: func(p *host.Process) runtime.Program {
			return coredns.Start(p, coredns.Config{Network: c.network, Server: apiAddress, Metrics: c.metrics})
		},
	}
}
