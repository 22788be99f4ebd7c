package cluster

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/dns"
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
	if !c.topology.HasDNS() {
		return
	}
	objects := coredns.Manifests()
	if c.topology.Traffic.NodeLocalDNS {
		objects = append(objects, coredns.NodeLocalManifests()...)
	}
	c.workstation.createObjects(objects)
}

// dnsImage is CoreDNS's image: about as large as the published one. The memory is that of a small cluster in CoreDNS's
// "Scaling CoreDNS in Kubernetes Clusters".
func (c *Cluster) dnsImage() runtime.Image {
	return runtime.Image{
		Bytes: 22 << 20, Startup: 500 * time.Millisecond, CPU: runtime.Constant(2), Memory: runtime.Constant(54 << 20), Program: c.dnsProgram(coredns.Name),
	}
}

// dnsCacheImage is that of NodeLocal DNSCache. Its numbers are assumed.
func (c *Cluster) dnsCacheImage() runtime.Image {
	return runtime.Image{Bytes: 35 << 20, Startup: -1, CPU: runtime.Constant(2), Memory: runtime.Constant(15 << 20), Program: c.dnsProgram(coredns.NodeLocalName)}
}

// dnsProgram runs a server with the Corefile of a ConfigMap in kube-system.
func (c *Cluster) dnsProgram(name string) func(*host.Process, *runtime.Server) runtime.Program {
	return func(p *host.Process, container *runtime.Server) runtime.Program {
		h := c.podHosts[p.Machine().Name()]
		ask := dns.AskFrom(h, cmp.Or(container.IP(), h.IP))
		s := coredns.Start(p, coredns.Config{
			Network: c.network, Server: apiAddress, Metrics: c.metrics.With("job", name), Container: container,
			ConfigMap: func() *corev1.ConfigMap {
				o, _ := c.store.Get(api.ConfigMaps, api.Key(metav1.NamespaceSystem, name))
				config, _ := o.(*corev1.ConfigMap)
				return config
			},
			Ask: func(server string, q dns.Question, timeout time.Duration, done func(*dns.Response, error)) {
				ask(server, q, timeout, func(r *dns.Response, err error) { container.Resume(func() { done(r, err) }) })
			},
		})
		for _, address := range s.Binds() {
			h.Bind(address, container)
		}
		return s
	}
}
