package cluster

import (
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/sim/host"
)

// joinPods connects the pods of a node to those of the others.
func (c *Cluster) joinPods(n *kubelet.Node, ip string, proxy func() *kubeproxy.Proxy) {
	c.podHosts[n.Machine.Name()] = c.pods.Add(&podnetwork.Host{Machine: n.Machine, IP: ip, Runtime: n.Runtime, Proxy: proxy})
	if c.hasPolicies {
		c.enforcePolicies(c.podHosts[n.Machine.Name()])
	}
}

// PodHost is the network of a node's pods; nil for nodes without a kubelet.
func (c *Cluster) PodHost(node string) *podnetwork.Host { return c.podHosts[node] }

// Outside is a machine outside of the cluster, in the same region, whose clients use node ports and load balancers.
func (c *Cluster) Outside() *podnetwork.Host {
	if c.outside == nil {
		machine := host.NewMachine(c.simulation, host.Config{Name: "outside", Region: c.hosts[0].machine.Region(), Cores: 64})
		c.outside = c.pods.Add(&podnetwork.Host{Machine: machine, IP: "203.0.113.1"})
	}
	return c.outside
}

// PodNetwork is the network of the pods, for faults of single ones.
func (c *Cluster) PodNetwork() *podnetwork.Network { return c.pods }
