package cluster

import (
	"cmp"
	"maps"
	"math"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
	"github.com/fauxkube/fauxkube/sim"
)

// providers has the machines that real controllers ask for. Package provider describes how they do.
type providers struct {
	// fleet is nil until it is needed. Beside one of our own autoscalers, it shares only the bill with the cluster's fleet.
	fleet *fleet.Fleet
	// ofNodes are the machines whose Node a provider has created. users have asked for a machine.
	ofNodes, users map[string]bool
	assumedPrices  bool
	// changed is when a pod, a node, a NodePool or an order last came, went or was given another spec.
	changed sim.Time
	// stopped is set when a machine has been terminated.
	stopped sim.Signal
}

// Limits of what providers get. The first is the size of the largest cluster that Kubernetes supports.
const maxProvidedNodes, maxProvidedCores = 5000, 4096

// followProviders lets the cloud react to Nodes. It sees them without the API, so that it works in any cluster and adds no request to it.
func (c *Cluster) followProviders() {
	p, external := &c.providers, c.topology.Autoscaler.IsExternal()
	if p.ofNodes, p.users = map[string]bool{}, map[string]bool{}; external {
		p.fleet = c.fleet
	}
	c.store.OnCommit(func(commit Commit) {
		for i := range commit.Changes {
			change := &commit.Changes[i]
			if change.Resource == api.Nodes && (change.Old == nil || change.New == nil) {
				c.nodeCameOrWent(change, commit.Author)
			}
			if external {
				c.noteProviderChange(change, commit.Author)
			}
		}
	})
}

func (c *Cluster) nodeCameOrWent(change *Change, by *api.Author) {
	p, world := &c.providers, c.simulation.World()
	switch {
	case change.New == nil && p.ofNodes[change.Key]:
		delete(p.ofNodes, change.Key)
		world.After(0, func() { p.fleet.Terminate(change.Key) })
	case change.New != nil && c.isRegisteredController(by) && (c.nodes[change.Key] == nil && (p.fleet == nil || p.fleet.Instance(change.Key) == nil)):
		p.ofNodes[change.Key], p.users[by.User.Name] = true, true
		c.providerFleet()
		world.After(0, func() { c.launchFor(change.New.(*corev1.Node)) })
	}
}

// isRegisteredController reports whether the author of a new Node is one. No simulated controller creates Nodes.
func (c *Cluster) isRegisteredController(by *api.Author) bool {
	return by != nil && by.User != nil && strings.HasPrefix(by.User.Name, "system:serviceaccount:") && c.containers.HasStarted()
}

// noteProviderChange counts the evictions of providers, and notes what may make them act.
func (c *Cluster) noteProviderChange(change *Change, by *api.Author) {
	p, user := &c.providers, ""
	if by != nil && by.User != nil {
		user = by.User.Name
	}
	switch old, now := change.Old, change.New; {
	case change.Resource == api.ConfigMaps && now != nil && now.GetNamespace() == provider.Namespace && user != "":
		p.users[user], p.changed = true, c.simulation.Now()
	case change.Resource != api.Pods && change.Resource != api.Nodes && !karpenter.IsNodePool(change.Resource):
	case old == nil || now == nil || old.GetGeneration() != now.GetGeneration() || hasEnded(now) != hasEnded(old):
		p.changed = c.simulation.Now()
	}
	if pod, ok := change.Old.(*corev1.Pod); ok && p.users[user] && pod.DeletionTimestamp == nil && (change.New == nil || change.New.GetDeletionTimestamp() != nil) {
		if owner := metav1.GetControllerOfNoCopy(pod); owner == nil || owner.Kind != api.DaemonSets.Kind {
			c.metrics.Counter(autoscaler.Evicted).Inc()
		}
	}
}

func hasEnded(o api.Object) bool {
	pod, ok := o.(*corev1.Pod)
	return ok && api.IsPodTerminal(pod)
}

func (c *Cluster) providerFleet() *fleet.Fleet {
	p := &c.providers
	if p.fleet == nil {
		if p.fleet = fleet.New(c.simulation, c.metrics, c.removeNode); c.fleet != nil {
			p.fleet.Bill = c.fleet.Bill
		}
	}
	return p.fleet
}

// launchFor launches the machine that a Node describes.
func (c *Cluster) launchFor(n *corev1.Node) {
	pool := c.topology.providedPool(cmp.Or(n.Labels[karpenter.NodePoolLabel], n.Labels["pool"], "provided"))
	pool.Labels, pool.Taints, pool.WithoutPoolLabel = n.Labels, n.Spec.Taints, true
	pool.Region = cmp.Or(n.Labels[corev1.LabelTopologyRegion], pool.Region)
	pool.Capacity, pool.Allocatable = corev1.ResourceList{}, n.Status.Allocatable
	maps.Copy(pool.Capacity, n.Status.Capacity)
	for name, q := range n.Status.Allocatable { //sim:unordered finds maxima
		if q.Cmp(pool.Capacity[name]) > 0 { // Karpenter's provider for KWOK gives the pods' requests as the capacity.
			pool.Capacity[name] = q
		}
	}
	capacity := pool.FullCapacity()
	g := &fleet.Group{
		Pool: &fleet.Pool{Name: pool.Name, Scaling: fleet.Scaling{
			Max: math.MaxInt32, Provisioning: provisioningTime(n), Spot: n.Labels[karpenter.CapacityTypeLabel] == string(provider.Spot),
		}},
		Zone: cmp.Or(n.Labels[corev1.LabelTopologyZone], pool.zone(0)), Template: n,
		SoldOut: len(c.providerFleet().Instances()) >= maxProvidedNodes || capacity.Cpu().CmpInt64(maxProvidedCores) > 0,
	}
	if a := c.topology.Autoscaler; a != nil && a.PriceOf != nil {
		price, assumed := a.PriceOf(n.Labels, capacity)
		g.Pool.Price, c.providers.assumedPrices = price, c.providers.assumedPrices || assumed
	}
	_, err := c.providerFleet().LaunchAs(g, n.Name, func(name, zone string) {
		c.addNode(&Node{Name: name, Pool: pool.Name, zone: zone, pool: &pool, providerID: n.Spec.ProviderID})
		c.nodes[name].start(c, pool)
	})
	if err == nil { // Without an instance, the cloud's controllers would delete the Node while its machine boots.
		c.addInstance(&cloud.Instance{Name: n.Name, Zone: g.Zone, Region: pool.region(), ProviderID: n.Spec.ProviderID, Running: func() bool { return true }})
	}
}

// provisioningTime returns nil for the fleet's default. Providers for KWOK wait before they create a Node, and expect it to be ready at once.
func provisioningTime(n *corev1.Node) sim.Distribution {
	if d, err := time.ParseDuration(n.Annotations[provider.ProvisioningTimeAnnotation]); err == nil && d >= 0 {
		return sim.Fixed(min(d, 24*time.Hour))
	}
	if n.Annotations["kwok.x-k8s.io/node"] != "" {
		return sim.Fixed(0)
	}
	return nil
}

// providedPool returns a pool with the region of the cluster's first one, and with its settings of kubelet and kube-proxy.
func (t *Topology) providedPool(name string) NodePool {
	p := NodePool{Name: name}
	if len(t.NodePools) > 0 {
		p.Region, p.KubeProxy = t.NodePools[0].Region, t.NodePools[0].KubeProxy
	}
	p.Kubelet, _ = t.launchedKubelet(nil) // Only changes can be wrong.
	return p
}

// HasAssumedProviderPrices reports whether the price of a Node that a provider has created was estimated from its size.
func (c *Cluster) HasAssumedProviderPrices() bool { return c.providers.assumedPrices }

// providersOutlook is the outlook of the machines of providers, and of a real Karpenter, which cannot be asked.
func (c *Cluster) providersOutlook(visit func(outlook.Due)) {
	p := &c.providers
	if p.fleet == nil {
		return
	}
	const registration = 15 * time.Minute // Karpenter gives up on a machine after that long.
	for _, i := range p.fleet.Instances() {
		_, registered := c.store.Get(api.Nodes, i.Name)
		switch {
		case i.Interrupted():
			visit(outlook.Due{Repeats: true, What: "node " + i.Name + " is removed"})
		case c.nodes[i.Name] == nil || !registered && p.fleet.Age(i) < registration:
			visit(outlook.Due{Repeats: true, What: "node " + i.Name + " becomes ready"})
		}
	}
	// Karpenter repeats a search that found nothing after five minutes, polls every 10 s, and validates for 15 s. By then, it also tries
	// offerings without capacity again.
	const deliberation = 5*time.Minute + 25*time.Second
	pools := c.store.resources.ForName("nodepools.karpenter.sh")
	if pools == nil || !c.topology.Autoscaler.IsExternal() {
		return
	}
	var due sim.Time
	for _, o := range c.store.List(pools, "", nil) {
		text, _, _ := unstructured.NestedString(o.(*api.Custom).Fields, "spec", "disruption", "consolidateAfter")
		after, _ := time.ParseDuration(text) // Never is nothing to wait for.
		due = max(due, p.changed.Add(min(after, 365*24*time.Hour)+time.Minute), p.changed.Add(deliberation))
	}
	if wait := due.Sub(c.simulation.Now()); wait > 0 {
		visit(outlook.Due{In: wait, What: "Karpenter decides whether to launch or consolidate nodes"})
	}
}
