package cluster

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubelet/stages"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/extender"
	"github.com/fauxkube/fauxkube/sim/disk"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Topology says what a cluster consists of. Zero fields mean the defaults given with them.
type Topology struct {
	ControlPlane ControlPlane
	// APIServer are the arguments of the API servers; nil means apiserver.DefaultSettings.
	APIServer *apiserver.Settings
	// Etcd are the arguments of the store's members. Zero fields mean etcd's defaults, with kubeadm's interval of progress
	// notifications, 5 s.
	Etcd etcd.Settings
	// ControllerManager are the arguments of the controller managers; nil means manager.DefaultSettings.
	ControllerManager *manager.Settings
	// AddOns take the place of those in DefaultAddOnSettings that have the same Program.
	AddOns []AddOnSettings
	// Scheduler is a KubeSchedulerConfiguration with the schedulers' arguments; nil is the default one.
	Scheduler *config.Configuration
	// Programs are real programs that take the place of the controller managers or the schedulers.
	Programs Programs
	// Minor is the minor version of Kubernetes; 0 is the default.
	// It sets the defaults of the simulated feature gates, including the scheduler's.
	Minor int
	// Gates are the control plane's feature gates that are not at their default, as far as they concern the API. The scheduler has its own.
	Gates map[string]bool
	// Extenders are services that the scheduler's configuration may name by URL.
	Extenders []extender.Config
	// Stopwatch, where it is not nil, measures what decisions take of the host on which the simulation runs.
	Stopwatch *scheduler.Stopwatch
	// OnSchedulingAttempt is called when a pod leaves a scheduler's queue, and OnResponse with the HTTP status of each
	// response of an API server, and its age. Both may be nil, and must only observe.
	OnSchedulingAttempt func(podUID string)
	OnResponse          func(code int, ago time.Duration)
	// Explain selects the pods whose scheduling is explained. Explained is called for each attempt to schedule one.
	Explain   func(namespace, name string) bool
	Explained func(scheduler.Explanation)
	NodePools []NodePool
	// Autoscaler adds and removes nodes of the pools that have Scaling, once Boot.Await has succeeded. It implies a cloud.
	Autoscaler *Autoscaler
	// AvailabilityOnly is for runs of which only the states of pods and nodes are looked at, and not latencies, files or usage. Kubelets then
	// don't update the mounted files of existing pods or sync them before something changes, and metrics-server scrapes only the pods of autoscalers.
	AvailabilityOnly bool
	// FromKind says that a configuration of kind describes the machines, so no provider replaces them.
	FromKind bool
	// SecondRun starts each real controller twice, to check that it repeats: see containers.Runner.SecondRun.
	SecondRun bool
	// Replay, if not nil, stands in for the real controllers. The registered ones do not run then.
	Replay *recording.Reader
	// WithoutStorage leaves out the CSI driver and its default StorageClass.
	WithoutStorage bool
	// DNS installs CoreDNS.
	DNS     bool
	Traffic Traffic
	// Webhooks describes the programs behind webhooks.
	Webhooks Webhooks
	// Definitions are custom kinds that the cluster serves when it has booted.
	Definitions []*apiextensionsv1.CustomResourceDefinition
	// KEDA runs a controller for ScaledObjects, once their kind is defined.
	KEDA bool
	// Rollouts runs a controller for the Rollouts of Argo, once their kind is defined.
	Rollouts bool
	// RolloutsAssume has the kinds, in lower case, whose objects Rollouts may name although they are missing. With Existing, all may be.
	RolloutsAssume []string
	// CSIDrivers are names of further CSI drivers, such as ebs.csi.aws.com. They behave like the default one, but known ones
	// have their own topology keys.
	CSIDrivers []string
	// AppliedCSIDrivers are those of CSIDrivers whose CSIDriver objects the user creates, each with its attachRequired.
	AppliedCSIDrivers map[string]bool
	// AllowedSysctls are the unsafe sysctls that all kubelets allow.
	AllowedSysctls []string
	// Images describes container images by reference; what it does not name is 100 MiB, starts in 1 s, answers every
	// probe and exits 1 s after SIGTERM.
	Images map[string]runtime.Image
	// Listers are the programs of some of those images.
	Listers map[string]Lister
	// Costs replaces rows of the cost table.
	Costs map[string]host.Cost
	// CostScale applies to the built-in rows and to Costs.
	CostScale CostScale
	Network   network.Config
	// Disk configures the disks of the control plane, except for their names. A row etcd.fsync in Costs replaces its SyncLatency.
	Disk disk.Config
	// Restore is the state that the store begins with; nil is an empty one.
	Restore *backup.Backup
	// Existing is a running cluster whose state the simulation begins with. Each of its nodes must be among the Names of a pool. It
	// excludes Restore.
	Existing *Existing
	// Checkpoint, if not nil, is the state that the simulation begins with. The other fields must be as they were when it was taken.
	Checkpoint *Checkpoint
	// MaxKubeProxies, if not 0, is the number of workers that run kube-proxy: those that are added first. The pods of the others cannot reach
	// Services. Each kube-proxy keeps all Services and EndpointSlices, which takes too much memory with thousands of both.
	MaxKubeProxies int
	// DetectMutations hashes every stored object and checks it again: for tests.
	DetectMutations bool
	// Audit is called for each completed write request.
	Audit func(apiserver.AuditRecord)
}

// ControlPlane sizes the control plane.
type ControlPlane struct {
	APIServers  int // 2
	EtcdMembers int // 3; 1, 3 or 5
	// Zones over which the hosts are spread in turn; by default each stands in a zone of its own.
	Zones  []string
	Region string // region-1
	Cores  int    // 4 per host
	// Headless leaves the hosts without kubelets, so that they do not show up as nodes.
	Headless bool
	// Hosts are nodes of Topology.Existing whose machines are the first hosts, in place of cp-0 and so on. It requires Headless.
	Hosts []string
	// Kubelet are the settings of the hosts' kubelets; nil means kubelet.DefaultSettings.
	Kubelet *kubelet.Settings
	// KubeProxy are the settings of the hosts' kube-proxies; nil means kubeproxy.DefaultSettings.
	KubeProxy *kubeproxy.Settings
	// Nodes has the labels and taints of each host. The last entry also applies to the remaining hosts.
	Nodes []ControlPlaneNode
	// WithoutControllers runs neither controllers nor schedulers: objects stay as clients write them.
	WithoutControllers bool
	// StoreOnly runs the store's members and nothing else, for work on the store itself.
	StoreOnly bool
}

// ControlPlaneNode says how a host of the control plane registers as a node.
type ControlPlaneNode struct {
	// Labels are added to the usual ones.
	Labels map[string]string
	// Taints replace kubeadm's taint, unless they are nil.
	Taints []corev1.Taint
}

// NodePool is a number of equal nodes, named <pool>-<number> and labelled pool=<pool>.
type NodePool struct {
	Name   string
	Count  int
	Zones  []string // over which the nodes are spread in turn; one zone, "a", unless given
	Region string   // region-1
	// Capacity of each node: 4 CPUs, 16Gi, 110 pods, 100Gi ephemeral storage, where it names nothing else.
	Capacity corev1.ResourceList
	// Allocatable, if not nil, replaces what the kubelet's settings leave of the resources that it names.
	Allocatable corev1.ResourceList
	Labels      map[string]string
	// WithoutPoolLabel leaves out the label pool.
	WithoutPoolLabel bool
	Taints           []corev1.Taint
	// DeviceDrivers are the drivers for dynamic resource allocation on each node, with the node's devices.
	DeviceDrivers []kubelet.DeviceDriver
	// Kubelet and KubeProxy are the settings of those processes; nil means their DefaultSettings.
	Kubelet   *kubelet.Settings
	KubeProxy *kubeproxy.Settings
	// Stages simulates the nodes with KWOK stages instead of kubelets.
	Stages *stages.Set
	// Names are the nodes', in place of <pool>-<number>: as many as Count. With Topology.Existing there may be fewer.
	Names []string
	// NamePrefix replaces <pool>- in the nodes' names, e.g. to repeat a recording.
	NamePrefix string
	// Scaling lets the autoscaler change the number of nodes. It excludes Stages and NamePrefix, and Names other than those of existing nodes.
	Scaling *fleet.Scaling
	// MicroDollarsPerHour is the price of a node in a cluster with an autoscaler.
	MicroDollarsPerHour int64
	// Prices replace it for the first nodes, in a pool without Scaling.
	Prices []int64

	// hasNetwork skips the wait for the network plugin of a new machine.
	hasNetwork bool
}

const defaultRegion = "region-1"

// withDefaults fills in what is not given.
func (t Topology) withDefaults() Topology {
	c := &t.ControlPlane
	if !c.StoreOnly {
		c.APIServers = orDefault(c.APIServers, 2)
	}
	c.EtcdMembers = orDefault(c.EtcdMembers, 3)
	c.Cores = orDefault(c.Cores, 4)
	if c.Region == "" {
		c.Region = defaultRegion
	}
	if t.APIServer == nil {
		t.APIServer = new(apiserver.DefaultSettings())
	}
	t.Etcd = etcdDefaults(t.Etcd)
	t.ControllerManager = t.managerSettings(api.Deref(t.ControllerManager, manager.DefaultSettings()))
	return t
}

func orDefault(n, otherwise int) int {
	if n == 0 {
		return otherwise
	}
	return n
}

// Check refuses topologies that cannot be. New does so too; a caller that wants to know before anything runs asks here.
func (t Topology) Check() error {
	t = t.withDefaults()
	if err := checkCosts(t.Costs); err != nil {
		return err
	}
	c := t.ControlPlane
	if c.EtcdMembers != 1 && c.EtcdMembers != 3 && c.EtcdMembers != 5 {
		return fmt.Errorf("cluster: %d store members: want 1, 3 or 5", c.EtcdMembers)
	}
	if c.StoreOnly {
		return t.checkStoreOnly()
	}
	if c.APIServers < 1 {
		return fmt.Errorf("cluster: %d API servers: want at least 1", c.APIServers)
	}
	if err := t.checkExtenders(); err != nil {
		return err
	}
	if err := t.checkSettings(); err != nil {
		return err
	}
	if err := t.checkVersion(); err != nil {
		return err
	}
	seen := map[string]bool{}
	for _, p := range t.NodePools {
		if p.Name == "" || seen[p.Name] {
			return fmt.Errorf("cluster: node pool %q: want a name of its own", p.Name)
		}
		seen[p.Name] = true
		if p.Count < 0 {
			return fmt.Errorf("cluster: node pool %s: %d nodes", p.Name, p.Count)
		}
		if len(p.Names) != 0 && len(p.Names) != p.Count && (t.Existing == nil || len(p.Names) > p.Count) {
			return fmt.Errorf("cluster: node pool %s: %d names for %d nodes", p.Name, len(p.Names), p.Count)
		}
	}
	return t.checkExisting()
}

func (t Topology) checkStoreOnly() error {
	if t.ControlPlane.APIServers != 0 || len(t.NodePools) > 0 {
		return fmt.Errorf("cluster: %d API servers and %d node pools beside the store alone: want none", t.ControlPlane.APIServers, len(t.NodePools))
	}
	return nil
}

// hosts is the number of control-plane machines: enough for the members and the API servers.
func (c ControlPlane) hosts() int { return max(c.APIServers, c.EtcdMembers) }

func (c ControlPlane) zone(i int) string {
	if len(c.Zones) > 0 {
		return c.Zones[i%len(c.Zones)]
	}
	return string(rune('a' + i%26))
}

func (p NodePool) zone(i int) string {
	if len(p.Zones) > 0 {
		return p.Zones[i%len(p.Zones)]
	}
	return "a"
}

func (p NodePool) region() string {
	if p.Region == "" {
		return defaultRegion
	}
	return p.Region
}

func (p NodePool) labels() map[string]string {
	labels := map[string]string{}
	if !p.WithoutPoolLabel {
		labels["pool"] = p.Name
	}
	for k, v := range p.Labels { //sim:unordered builds another map
		labels[k] = v
	}
	return labels
}

func (p NodePool) nodeName(i int) string {
	if i < len(p.Names) {
		return p.Names[i]
	}
	prefix := p.NamePrefix
	if prefix == "" {
		prefix = p.Name + "-"
	}
	return fmt.Sprintf("%s%d", prefix, i)
}

// defaultCapacity is that of the recorded nodes.
var defaultCapacity = corev1.ResourceList{
	corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("16Gi"),
	corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceEphemeralStorage: resource.MustParse("100Gi"),
}

// FullCapacity returns the capacity of a node, with the defaults filled in.
func (p NodePool) FullCapacity() corev1.ResourceList {
	all := corev1.ResourceList{}
	for name, quantity := range defaultCapacity { //sim:unordered builds another map
		all[name] = quantity
	}
	for name, quantity := range p.Capacity { //sim:unordered builds another map
		all[name] = quantity
	}
	return withMaxPods(all, p.Kubelet)
}

// withMaxPods applies the kubelet's maxPods unless it is at its default.
func withMaxPods(capacity corev1.ResourceList, s *kubelet.Settings) corev1.ResourceList {
	if s != nil && s.MaxPods != kubelet.DefaultSettings().MaxPods {
		capacity[corev1.ResourcePods] = *resource.NewQuantity(int64(s.MaxPods), resource.DecimalSI)
	}
	return capacity
}
