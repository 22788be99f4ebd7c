package cluster

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Cluster is a running Kubernetes.
type Cluster struct {
	simulation      *sim.Simulation
	topology        Topology
	network         *network.Network
	store           *Store
	metrics         *metrics.Registry
	catalogue       *runtime.Catalogue
	autoscaled      autoscaledPods
	scaledResources scaledResources
	requestRows     requestRows
	loads           *load.Loads
	keda            *keda.Operator
	rollouts        *rollouts.Controller
	disks           []*volume.Disks // by CSI driver
	detector        *storage.Detector
	violated        func(error)

	hosts       []*controlPlaneHost
	beside      []*host.Machine
	failures    memberFailures
	nodes       map[string]*Node
	sortedNodes []*Node // the same by name, or nil; see nodesByName
	onNodeStart []func(*Node)
	kubeProxies int          // of workers
	cloud       *cloud.Cloud // nil unless the cluster runs in one
	pods        *podnetwork.Network
	podHosts    map[string]*podnetwork.Host // by node
	outside     *podnetwork.Host            // nil until it is used
	hasPolicies bool                        // whether a NetworkPolicy has been created
	lastIP      int                         // of the nodes
	existingIPs map[string]bool
	resuming    *Existing // the state of the checkpoint, while New places the machines
	kwoks       []*kwok
	webhooks    webhooks
	refusals    []Refusal
	workstation *workstation
	admission   policyResults
	steady      *steadiness // nil unless heartbeats are skipped

	fleet      *fleet.Fleet
	autoscaler outlook.Component
	scalerPods *autoscalerPods // nil unless an autoscaler is simulated
	providers  providers
	// longTimers is nil until the first call of Outlook.
	longTimers *[]outlook.Due
	orders     *orders // nil unless the autoscaler is external

	containers *containers.Runner
}

// apiAddress is the load balancer's, where every client connects.
const apiAddress network.Address = "kubernetes:6443"

// New places a cluster on machines of the simulation and starts it. The error says what is impossible about the
// topology.
func New(s *sim.Simulation, t Topology) (*Cluster, error) {
	t = t.withDefaults()
	if err := t.Check(); err != nil {
		return nil, err
	}
	programs, err := t.programs()
	if err != nil {
		return nil, err
	}
	if t, err = t.withVersion(); err != nil {
		return nil, err
	}
	api.TableOf(s).SetMinor(t.Minor)
	c := &Cluster{
		simulation: s, topology: t, network: network.New(s, t.Network), store: newStore(s), metrics: metrics.NewRegistry(),
		nodes: map[string]*Node{}, podHosts: map[string]*podnetwork.Host{}, loads: load.New(s), existingIPs: t.Existing.existingIPs(),
	}
	c.pods, c.webhooks.cluster = podnetwork.New(c.network), c
	c.startCloud()
	c.catalogue = runtime.NewCatalogue(c.withOwnImages(t.Images))
	c.containers = containers.New(c.forContainers(), programs)
	if t.DetectMutations {
		c.detector = &storage.Detector{}
	}
	if err := c.registerCosts(); err != nil {
		return nil, err
	}
	c.watchTheWatches()
	c.keepPromises()
	if err := c.beginWith(&t); err != nil {
		return nil, err
	}
	c.addDisks()
	c.addExistingDisks()
	resumeDisks(c)
	c.startFleet()
	c.followProviders()
	c.startControlPlane()
	c.workstation = newWorkstation(c)
	c.startStorage()
	c.startDNS()
	c.startTraffic()
	c.installDefinitions()
	c.containers.PublishAuthentication(c.Operator(), c.Kubectl())
	c.installProviders()
	c.startKEDA()
	startRollouts(c)
	for _, pool := range t.NodePools {
		if err := c.AddPool(pool); err != nil {
			return nil, err
		}
	}
	c.resuming = nil
	return c, nil
}

// Operator is the process on a workstation outside of the cluster that runs the operator's tasks.
func (c *Cluster) Operator() *host.Process { return c.workstation.process }

// Kubectl is the operator's client; nil where there is the store alone.
func (c *Cluster) Kubectl() *client.Client { return c.workstation.kubectl }

// Etcdctl is the operator's client of the store.
func (c *Cluster) Etcdctl() *etcd.Client { return c.workstation.etcdctl }

// Store shows what is committed.
func (c *Cluster) Store() *Store { return c.store }

// Simulation is the world that the cluster lives in.
func (c *Cluster) Simulation() *sim.Simulation { return c.simulation }

// Network is what connects the machines.
func (c *Cluster) Network() *network.Network { return c.network }

// Metrics holds every component's metrics under Kubernetes' names.
func (c *Cluster) Metrics() *metrics.Registry { return c.metrics }

// Costs is the cost table with what has been charged.
func (c *Cluster) Costs() []host.OpShare { return host.Costs(c.simulation).Report() }

// Topology is what the cluster was made from, defaults filled in.
func (c *Cluster) Topology() Topology { return c.topology }

// Nodes are the cluster's machines that run pods, sorted by name; control-plane machines are not among them.
func (c *Cluster) Nodes() []*Node { return slices.Clone(c.nodesByName()) }

// nodesByName returns a list that never changes: a new one is made after nodes have come or gone.
func (c *Cluster) nodesByName() []*Node {
	if c.sortedNodes == nil {
		c.sortedNodes = make([]*Node, 0, len(c.nodes))
		for _, n := range c.nodes { //sim:unordered sorted below
			c.sortedNodes = append(c.sortedNodes, n)
		}
		slices.SortFunc(c.sortedNodes, func(a, b *Node) int { return cmp.Compare(a.Name, b.Name) })
	}
	return c.sortedNodes
}

func (c *Cluster) addNode(n *Node) { c.nodes[n.Name], c.sortedNodes = n, nil }

// Node returns a node by name, nil if there is none.
func (c *Cluster) Node(name string) *Node { return c.nodes[name] }

// DefaultImages names the images of which nothing was known, so that the defaults were assumed.
func (c *Cluster) DefaultImages() []string {
	return c.imagesWith(func(use runtime.Use) bool { return !use.Described && !use.Application })
}

// UnknownEnds names the images of which nothing says when or how their containers end.
func (c *Cluster) UnknownEnds() []string {
	return c.imagesWith(func(use runtime.Use) bool { return !use.Application && !c.Image(use.Image).DescribesEnd() })
}

// AssumedExits names the images whose containers were assumed to exit soon, because their pods waited for it and nothing says
// how long they run.
func (c *Cluster) AssumedExits() []string {
	return c.imagesWith(func(use runtime.Use) bool { return use.Exits > 0 })
}

// AssumedUsage names the images whose containers were assumed to use little, although something depended on it, because
// nothing says how much they use.
func (c *Cluster) AssumedUsage() []string {
	return c.imagesWith(func(use runtime.Use) bool { return use.AssumedUsage })
}

func (c *Cluster) imagesWith(property func(runtime.Use) bool) []string {
	var names []string
	for _, use := range c.catalogue.Uses() {
		if property(use) {
			names = append(names, use.Image)
		}
	}
	return names
}

// AssumedPorts names the images whose containers were assumed to listen at a port, with the port, because their pods declare none.
func (c *Cluster) AssumedPorts() []string {
	var names []string
	for _, use := range c.catalogue.Uses() {
		if use.AssumedPort != 0 {
			names = append(names, fmt.Sprintf("%s (%d)", use.Image, use.AssumedPort))
		}
	}
	return names
}

// AssumedHooks names the images whose lifecycle hooks have run, and are neither plain commands nor described.
func (c *Cluster) AssumedHooks() []string {
	return c.imagesWith(func(use runtime.Use) bool { return use.AssumedHook })
}

// Ineffective returns the parts of images' descriptions that had no effect.
func (c *Cluster) Ineffective() []string { return c.catalogue.Ineffective() }

// UnusedImages names the images that the topology describes and no container has used.
func (c *Cluster) UnusedImages() []string {
	return slices.DeleteFunc(c.catalogue.Unused(), func(name string) bool {
		_, given := c.topology.Images[name]
		return !given
	})
}

// Image returns how containers of an image behave.
func (c *Cluster) Image(name string) *runtime.Image {
	image, _ := c.catalogue.Lookup(name)
	return image
}

// Container returns how a container of a pod behaves, given its image and its command.
func (c *Cluster) Container(pod *corev1.Pod, container *corev1.Container) *runtime.Image {
	return c.catalogue.Behaviour(container.Image, runtime.WorkloadOf(pod), runtime.CommandOf(&pod.Spec, container))
}

// CheckMutations panics, naming it, at a stored object that somebody has changed since it was stored. It does nothing
// unless the topology asked for the detector.
func (c *Cluster) CheckMutations() { c.detector.Verify() }
