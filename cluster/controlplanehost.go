package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// controlPlaneHost is a machine of the control plane with its processes.
type controlPlaneHost struct {
	cluster *Cluster
	index   int
	machine *host.Machine

	member            *member // nil on a host without one
	apiServer         *View   // nil on a host without one
	scheduler         *host.Process
	schedulerModel    *scheduler.Scheduler // of the latest incarnation; nil for a real program
	controllerManager *host.Process
	managerModel      *manager.Manager // like schedulerModel
	kubelet           *kubelet.Node    // nil if the hosts are headless, like proxy
	proxy             *kubeproxy.Proxy // of the running incarnation
}

func newControlPlaneHost(c *Cluster, i int) *controlPlaneHost {
	plane := c.topology.ControlPlane
	config := host.Config{
		Name: c.topology.hostName(i), Zone: plane.zone(i), Region: plane.Region, Cores: plane.Cores,
		Disk: c.topology.Disk,
	}
	config.Disk.Name, config.Disk.Wait = "", c.topology.fsyncWait()
	if latency := c.topology.fsyncLatency(); latency != nil {
		config.Disk.SyncLatency = latency
	}
	if i < len(plane.Hosts) {
		e := c.topology.Existing.node(plane.Hosts[i])
		config.Name, config.Zone, config.Region = e.Object.Name, cmp.Or(e.Zone(), config.Zone), cmp.Or(e.Region(), config.Region)
	}
	machine := host.NewMachine(c.simulation, config)
	if c.topology.Costs[wakeRow].Fixed > 0 {
		machine.ChargeWakeUps(host.Costs(c.simulation).Op(wakeRow))
	}
	return &controlPlaneHost{cluster: c, index: i, machine: machine}
}

func (h *controlPlaneHost) ip() string {
	if e := h.cluster.topology.Existing.node(h.machine.Name()); e != nil {
		return e.IP
	}
	return fmt.Sprintf("192.168.0.%d", 10+h.index)
}

// startAPIServer returns the address at which the server listens.
func (h *controlPlaneHost) startAPIServer() network.Address {
	c, name := h.cluster, h.machine.Name()
	at, registry := address(name, 6443), c.metrics.With("apiserver", name)
	view := &View{heartbeats: c.store.heartbeats}
	h.apiServer = view
	view.process = h.machine.Spawn("kube-apiserver", func(p *host.Process) {
		c.startBackground(p)
		view.server = apiserver.Start(p, apiserver.Config{
			Network: c.network, Address: at, Etcd: h.etcdEndpoints(), AdvertiseIP: h.ip(), Gates: c.topology.Gates,
			Metrics: registry, Audit: c.topology.Audit, Detector: c.detector, WatchChecker: c.store.watchChecker, Settings: c.topology.APIServer,
			MetricsAPI: c.metricsAddress(), Webhooks: &c.webhooks,
			ImportedAt: c.importedAt(), Origin: c.origin(), Runs: h.runs, OnRefusal: c.refused,
			OnPolicy: c.observePolicy, OnObjectCondition: c.noteJudged,
			OnResponse: c.topology.OnResponse, OnSkippedWatch: func() { c.steady.total.Watches++ },
			OnChange: func(_ *apiserver.Server, r *api.Resource, key string) { view.changed(r, key) },
		})
	})
	return at
}

// runs reports whether the scheduler or the controller manager of the host answers.
func (h *controlPlaneHost) runs(program string) bool {
	return slices.ContainsFunc([]*host.Process{h.scheduler, h.controllerManager}, func(p *host.Process) bool {
		return p != nil && p.Program() == program && p.IsUp() && !p.Paused()
	})
}

// etcdEndpoints lists the members of the store for the host's API server: like kubeadm's stacked etcd, the host's own first, but
// with the others to fail over to.
func (h *controlPlaneHost) etcdEndpoints() []network.Address {
	all := h.cluster.EtcdAddresses()
	first := h.index % len(all)
	return slices.Concat(all[first:], all[:first])
}

func (h *controlPlaneHost) startScheduler() {
	c, name := h.cluster, h.machine.Name()
	if program := c.containers.Program("kube-scheduler"); program != nil {
		h.scheduler = c.containers.SpawnProgram(program, h.machine, h.ip())
		return
	}
	h.scheduler = h.machine.Spawn("kube-scheduler", func(p *host.Process) {
		c.startBackground(p)
		config := scheduler.Config{
			Network: c.network, Server: apiAddress, Host: name, Identity: identity(p), Metrics: c.metrics.With("instance", name),
			Explain: c.topology.Explain, Explained: c.topology.Explained, Stopwatch: c.topology.Stopwatch, OnAttempt: c.topology.OnSchedulingAttempt,
		}
		if c.topology.Scheduler != nil {
			c.topology.Scheduler.Apply(&config)
		}
		h.schedulerModel = scheduler.Start(p, config)
	})
}

func (h *controlPlaneHost) startControllerManager() {
	c := h.cluster
	if program := c.containers.Program("kube-controller-manager"); program != nil {
		h.controllerManager = c.containers.SpawnProgram(program, h.machine, h.ip())
		return
	}
	h.controllerManager = h.machine.Spawn("kube-controller-manager", func(p *host.Process) {
		c.startBackground(p)
		h.managerModel = manager.Start(p, manager.Config{
			Network: c.network, Server: apiAddress, Metrics: c.metrics.With("instance", h.machine.Name()), Identity: identity(p), Gates: c.topology.Gates,
			Settings: *c.topology.ControllerManager, Cloud: c.cloud,
		})
	})
}

// identity is what a process calls itself in the leases that it holds: the host's name and something that differs between
// incarnations.
func identity(p *host.Process) string {
	return fmt.Sprintf("%s_%08x-%04x", p.Machine().Name(), uint32(p.Stream("identity/"+p.Name()).Uint64(0)), p.Incarnation())
}

// startKubelet makes the host a node that runs its processes as static pods, with a kube-proxy like all nodes.
func (h *controlPlaneHost) startKubelet() {
	c, m := h.cluster, h.machine
	settings := runtime.Config{Catalogue: c.catalogue, Demand: c.loads}
	if c.topology.HasDNS() { // The network plugin is installed with the control plane, before other nodes join: CoreDNS runs here.
		settings.NetworkReadyAfter = -1
	}
	for _, pod := range h.staticPods() {
		settings.Hosted = append(settings.Hosted, api.KeyOf(pod)+"-"+m.Name())
	}
	config := c.topology.hostConfig(h.index)
	config.Network, config.Server, config.Metrics, config.NodeIP = c.network, apiAddress, c.metrics, h.ip()
	config.Disks, config.StaticPods, config.Runtime = c.disks, h.staticPods(), settings
	c.addInstance(machineInstance(m, h.ip(), config.Labels, config.Capacity))
	resumeKubelet(c, &config)
	h.kubelet = kubelet.Spawn(m, config)
	c.joinPods(h.kubelet, h.ip(), func() *kubeproxy.Proxy { return h.proxy })
	m.Spawn("kube-proxy", func(p *host.Process) {
		h.proxy = kubeproxy.Start(p, kubeproxy.Config{
			NodeName: m.Name(), Network: c.network, Server: apiAddress, Metrics: c.metrics, Settings: c.topology.ControlPlane.KubeProxy,
		})
	})
	if c.topology.HasDNS() {
		h.kubelet.Runtime.Preload(coredns.Image) // kubeadm pulls it in advance.
	}
}
