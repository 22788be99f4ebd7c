package cluster

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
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

// startDNS installs CoreDNS. Its pods run on the nodes of the control plane, which are the first to be ready, or else on the workers.
//
// kubeadm creates the Deployment when there is one node, which gets both pods, and its documentation tells the operator to restart them
// after more nodes have joined. To begin in that state, the Deployment is created when the scheduler has a choice.
func (c *Cluster) startDNS() {
	if !c.topology.HasDNS() {
		return
	}
	objects := coredns.Manifests()
	if c.topology.Traffic.NodeLocalDNS {
		objects = append(objects, coredns.NodeLocalManifests()...)
	}
	c.workstation.createObjects(objects)
	c.workstation.process.Go("install CoreDNS", func(t *sim.Task) {
		for len(c.dnsNodes()) > 0 && !slices.ContainsFunc(c.dnsNodes(), c.takesPods) {
			t.Sleep(dnsPoll)
		}
		for waited := time.Duration(0); waited < dnsPatience && len(slices.DeleteFunc(c.dnsNodes(), c.takesPods)) > 0; waited += dnsPoll {
			t.Sleep(dnsPoll)
		}
		c.workstation.createObjects([]api.Object{coredns.Deployment()})
	})
}

// After the first node for CoreDNS is ready, the operator waits at most dnsPatience for the others.
const (
	dnsPoll     = 250 * time.Millisecond
	dnsPatience = 30 * time.Second
)

// dnsNodes returns the names of the nodes on which the first pods of CoreDNS may run.
func (c *Cluster) dnsNodes() (names []string) {
	if c.topology.ControlPlane.Headless {
		for _, n := range c.Nodes() {
			names = append(names, n.Name)
		}
		return names
	}
	for _, m := range c.ControlPlane() {
		names = append(names, m.Name())
	}
	return names
}

// takesPods reports whether a node has registered, is ready, and has a network.
func (c *Cluster) takesPods(name string) bool {
	o, ok := c.store.Get(api.Nodes, name)
	if !ok {
		return false
	}
	n := o.(*corev1.Node)
	return usable(n) && !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNetworkUnavailable })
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
