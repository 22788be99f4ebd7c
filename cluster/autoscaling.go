package cluster

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/sim/host"
)

// NoAutoscaler is the name for a fleet without an autoscaler: its nodes are billed, and their number stays as it is.
const NoAutoscaler = "none"

// With these names, a real controller is the autoscaler: one that the scenario deploys, or the real Karpenter. Package provider
// describes how it gets machines.
const (
	ExternalAutoscaler = "external"
	RealKarpenter      = "real-karpenter"
)

// Autoscalers returns the names of the node autoscalers that can be compared.
func Autoscalers() []string {
	return []string{clusterautoscaler.Name, karpenter.Name, NoAutoscaler, RealKarpenter}
}

// Autoscaler selects and configures the node autoscaler.
type Autoscaler struct {
	// Name is one of Autoscalers, or ExternalAutoscaler.
	Name              string
	ClusterAutoscaler clusterautoscaler.Settings
	Karpenter         karpenter.Settings
	// InstanceTypes, if not nil, makes Karpenter read NodePools from the API, and launch these types for them. An external autoscaler
	// finds them in the catalogue.
	InstanceTypes *karpenter.InstanceTypes
	// Settled keeps each node of Topology.Existing until it has lost a pod, even if it looks unneeded.
	Settled bool
	// Objects install an external autoscaler. The boot waits for the Deployments among them.
	Objects []api.Object
	// Zones are where an external autoscaler can launch InstanceTypes that name none, in addition to the zones of the pools.
	Zones []string
	// PriceOf returns the price of a Node that a provider has created, in millionths of a dollar an hour, and whether that is assumed.
	PriceOf func(labels map[string]string, capacity corev1.ResourceList) (price int64, assumed bool)
}

// IsExternal reports whether a real controller is the autoscaler. It is false for nil.
func (a *Autoscaler) IsExternal() bool {
	return a != nil && (a.Name == ExternalAutoscaler || a.Name == RealKarpenter)
}

func (a *Autoscaler) settings() []ComponentSettings {
	switch {
	case a == nil || a.Name == NoAutoscaler || a.Name == ExternalAutoscaler:
		return nil
	case a.Name == karpenter.Name || a.Name == RealKarpenter:
		return []ComponentSettings{{Program: karpenter.Name, Settings: &a.Karpenter, Defaults: new(karpenter.DefaultSettings())}}
	}
	return []ComponentSettings{{Program: a.Name, Settings: &a.ClusterAutoscaler, Defaults: new(clusterautoscaler.DefaultSettings())}}
}

// managerSettings puts a cluster with an autoscaler into a cloud, whose controllers delete the Nodes of terminated instances.
func (t Topology) managerSettings(s manager.Settings) *manager.Settings {
	if t.Autoscaler != nil {
		s.Cloud.Provider = "external"
	}
	return &s
}

// Fleet launches and bills the workers; nil if the topology has no Autoscaler.
func (c *Cluster) Fleet() *fleet.Fleet { return c.fleet }

// Autoscaler is the running simulated node autoscaler, or nil.
func (c *Cluster) Autoscaler() outlook.Component { return c.autoscaler }

// startFleet offers each zone of the autoscaled pools as a group.
func (c *Cluster) startFleet() {
	if c.topology.Autoscaler == nil {
		return
	}
	c.fleet = fleet.New(c.simulation, c.metrics, c.removeNode)
	c.fleet.ReplacesLost = c.topology.Autoscaler.Name != karpenter.Name && !c.topology.Autoscaler.IsExternal()
	c.metrics.Counter(autoscaler.Evicted)
	for _, p := range c.topology.NodePools {
		if p.Scaling == nil {
			continue
		}
		offered := &fleet.Pool{Scaling: *p.Scaling, Name: p.Name, Price: p.MicroDollarsPerHour, Start: func(name, zone string) { c.startInstance(p, name, zone) }}
		for i := range max(len(p.Zones), 1) {
			if zone := p.zone(i); c.fleet.Group(p.Name, zone) == nil {
				c.fleet.AddGroup(&fleet.Group{Pool: offered, Zone: zone, Template: p.template(zone, c.topology)})
			}
		}
	}
}

func (c *Cluster) startInstance(p NodePool, name, zone string) {
	c.addNode(&Node{Name: name, Pool: p.Name, zone: zone, pool: &p})
	c.nodes[name].start(c, p)
}

// template returns what a Node of the pool looks like once the kubelet, the CSI drivers and the cloud have described it.
func (p NodePool) template(zone string, t Topology) *corev1.Node {
	n := kubelet.NodeTemplate(t.withDriverLabels(p.labels(), zone, p.region()), p.FullCapacity(), p.Kubelet)
	n.Labels[corev1.LabelTopologyZone], n.Labels[corev1.LabelTopologyRegion] = zone, p.region()
	n.Labels[corev1.LabelInstanceTypeStable] = instanceType(p.Labels, n.Status.Capacity)
	n.Spec.Taints = p.Taints
	maps.Copy(n.Status.Allocatable, p.Allocatable)
	return n
}

// startAutoscaler starts the bill and runs the autoscaler beside the control plane, as managed clusters do. It is called after the boot,
// because the first nodes would otherwise be removed as empty before anybody could use them.
func (c *Cluster) startAutoscaler() {
	a := c.topology.Autoscaler
	if a == nil {
		return
	}
	if c.fleet.Bill.Reset(); a.IsExternal() {
		c.orders.start()
		return
	}
	program, rate, setting := a.Name, a.ClusterAutoscaler.Client, "clusterAutoscaler.kube-client-qps"
	switch a.Name {
	case karpenter.Name:
		rate, setting = a.Karpenter.Client, "karpenter.kube-client-qps"
	case NoAutoscaler:
		program, rate, setting = "node-termination-handler", clusterautoscaler.DefaultSettings().Client, ""
	}
	if a.Name != NoAutoscaler {
		c.scalerPods = followAutoscalerPods(c, a.Name)
	}
	c.besideControlPlane("autoscaler", c.topology.ControlPlane.Cores).Spawn(program, func(p *host.Process) {
		newClient := func(account string) *client.Client {
			return client.New(p, client.Config{
				Network: c.network, Server: apiAddress, UserAgent: program, User: controller.User(account),
				Limiter: newLimiter(p, rate, program, setting), Metrics: c.metrics.With("instance", p.Machine().Name()),
			})
		}
		env := &controller.Env{Process: p, NewClient: newClient, Informers: client.NewInformers(newClient(program)), Metrics: c.metrics}
		state := autoscaler.NewState(env, c.fleet, program)
		if c.scalerPods != nil {
			state.Runs = c.scalerPods.runs
		}
		for _, name := range c.topology.existingNames() {
			state.Inherit(name, c.topology.Existing.node(name).Pods, a.Settled)
		}
		c.autoscaler = a.start(state)
		if k, ok := c.autoscaler.(*karpenter.Controller); ok && c.topology.hasNodePools() {
			k.FollowNodePools(c.topology.karpenterCloud(c.startInstance))
		}
		env.Informers.Start()
	})
}

// existingNames returns the names of the nodes of Topology.Existing.
func (t *Topology) existingNames() []string {
	if t.Existing == nil {
		return nil
	}
	return api.SortedKeys(t.Existing.cluster.Nodes)
}

// price returns that of one of the pool's nodes.
func (p NodePool) price(i int) int64 {
	if i < len(p.Prices) {
		return p.Prices[i]
	}
	return p.MicroDollarsPerHour
}

func (a *Autoscaler) start(s *autoscaler.State) outlook.Component {
	if a.Name == karpenter.Name {
		return karpenter.Start(s, a.Karpenter)
	}
	s.HandleTerminations()
	if a.Name == clusterautoscaler.Name {
		return clusterautoscaler.Start(s, a.ClusterAutoscaler)
	}
	return s
}
