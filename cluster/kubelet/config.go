package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Config configures the kubelet of a node. Zero values mean the defaults.
type Config struct {
	NodeName string
	Network  *network.Network
	Server   network.Address
	Metrics  *metrics.Registry // may be nil

	// Capacity is the node's capacity. Missing entries default to 110 pods and 100 GiB of disk.
	Capacity corev1.ResourceList
	// Allocatable replaces what the settings leave of the resources that it names.
	Allocatable corev1.ResourceList
	Labels      map[string]string
	Taints      []corev1.Taint // at registration
	NodeIP      string
	// PodCIDR is used until the node's spec contains one.
	PodCIDR    string
	ProviderID string
	// ExternalCloud is the argument --cloud-provider=external: the node gets no pods until the cloud's controllers have described it, and
	// keeps the addresses that they give it.
	ExternalCloud bool
	StaticPods    []*corev1.Pod
	// Disks are those of the CSI drivers that run on the node.
	Disks []*volume.Disks
	// DeviceDrivers are the node's drivers for dynamic resource allocation.
	DeviceDrivers []DeviceDriver

	// Existing is set if the node ran before the simulation began. Like is the existing node whose software and limits it has. Capacity
	// then gets no defaults.
	Existing, Like *existing.Node
	// KeepsExistingFiles says that the ConfigMaps, Secrets and tokens in the volumes of existing pods are not read again, nor are their pull secrets.
	// Those that are ready also keep their status as the real kubelet wrote it, until something changes for them.
	KeepsExistingFiles bool
	// Usage is what the containers of an existing cluster use.
	Usage existing.Usage

	// Settings are the kubelet's configuration; nil means DefaultSettings.
	Settings *Settings
	// AllowedSysctls is the argument --allowed-unsafe-sysctls, without patterns.
	AllowedSysctls []string
	// Gates are the result of api.GatesOf.
	Gates map[string]bool

	// OnEviction, if set, is called before a pod is evicted because the node is short of a resource. It gets all pods from which the
	// kubelet has chosen, and must not change the simulation.
	OnEviction func(victim *corev1.Pod, resource corev1.ResourceName, active []*corev1.Pod)

	// Runtime configures the node's containerd.
	Runtime runtime.Config
}

// Intervals, limits and back-offs that cannot be configured. The comments name the constant in pkg/kubelet.
const (
	relistPeriod       = time.Second      // genericPlegRelistPeriod
	syncTick           = time.Second      // syncTicker of the sync loop
	housekeepingPeriod = 2 * time.Second  // housekeepingPeriod
	runtimePeriod      = 5 * time.Second  // updateRuntimeUp
	runtimeTimeout     = 30 * time.Second // maxWaitForContainerRuntime
	reconcilePeriod    = 10 * time.Second // syncPeriod of the status manager
	fastStatusPeriod   = 100 * time.Millisecond
	fastStatusLimit    = 2 * time.Minute  // nodeReadyGracePeriod
	syncBackoff        = 10 * time.Second // backOffPeriod
	transientBackoff   = time.Second      // backOffOnTransientErrorPeriod
	crashBackoff       = 10 * time.Second // initialCrashLoopBackOff
	imageBackoff       = 10 * time.Second // imageBackOffPeriod
	imageBackoffMax    = 5 * time.Minute  // MaxImageBackOff
	minimumGrace       = 2                // minimumGracePeriodInSeconds
	statusRetries      = 5                // nodeStatusUpdateRetry
	leaseRetries       = 5                // maxUpdateRetries of component-helpers' lease controller
	restartGrace       = 10 * time.Second // kubeletRestartGracePeriod of the prober
	evictionPeriod     = 10 * time.Second // evictionMonitoringPeriod
	immediateGrace     = 1                // immediateEvictionGracePeriodSeconds
	podCleanupTimeout  = 30 * time.Second // of the eviction manager
	podCleanupPeriod   = time.Second      // podCleanupPollFreq
	imageGCPeriod      = 5 * time.Minute  // ImageGCPeriod
)

// Jitter as a fraction of the interval: wait.Jitter(period, 1/part) adds up to period/part.
const (
	heartbeatJitterPart = 25 // .04 of the lease and the node status
	workerJitterPart    = 2  // workerResyncIntervalJitterFactor, workerBackOffPeriodJitterFactor: .5
)

// Node is a machine that runs a kubelet and its container runtime.
type Node struct {
	Machine *host.Machine
	Runtime *runtime.Runtime
	Process *host.Process // the kubelet's
	boots   uint32
	current *Kubelet // nil while the kubelet is down
	// checkpoint is the device manager's file kubelet_internal_checkpoint, which records the devices of each pod. The
	// kubelet writes it before a pod starts.
	checkpoint map[types.UID]holding
	// allocations is the kubelet's file allocated_pods_state.
	allocations map[types.UID]allocation
	// prepared is the file dra_manager_state: the pods that use each claim whose devices are prepared.
	prepared map[types.UID]map[types.UID]bool
	// files are those that the kubelet has written to volumes of pods.
	files map[types.UID]*podFiles
	// stuck are the existing pods that were not ready. They keep their status until they are terminated.
	stuck map[types.UID]bool
	// used is true once a kubelet has run on the machine, and left its socket in the folder of device plugins.
	used bool
	// computesAllSyncs is for a test: see syncInputs.
	computesAllSyncs bool
}

// Spawn runs a kubelet and a container runtime on a machine. Both start again after crashes.
func Spawn(m *host.Machine, c Config) *Node {
	n := &Node{
		Machine: m, boots: 1, checkpoint: map[types.UID]holding{}, allocations: map[types.UID]allocation{},
		prepared: map[types.UID]map[types.UID]bool{}, files: map[types.UID]*podFiles{},
	}
	m.Observe((*bootCounter)(n))
	n.Runtime = runtime.New(m, c.Runtime)
	n.Process = m.Spawn("kubelet", func(p *host.Process) {
		n.current = start(p, c, n)
	})
	m.Inhibit(n.shutDown)
	return n
}

// Kubelet returns the running kubelet, or nil if it is down.
func (n *Node) Kubelet() *Kubelet {
	if !n.Process.IsUp() {
		return nil
	}
	return n.current
}

// bootCounter counts the machine's boots, for the boot ID, and notifies the kubelet when containerd stops.
type bootCounter Node

func (b *bootCounter) ProcessDown(p *host.Process) {
	if p == b.Process {
		b.current.endRests()
	}
	b.processStopped(p)
}

func (b *bootCounter) processStopped(p *host.Process) {
	n := (*Node)(b)
	if n.Runtime != nil && p == n.Runtime.Daemon() && n.Kubelet() != nil {
		n.current.runtimeChanged()
	}
}

// ProcessPaused notifies the kubelet when containerd hangs, unless the whole machine does.
func (b *bootCounter) ProcessPaused(p *host.Process) {
	if k := (*Node)(b).Kubelet(); k != nil && p == b.Process {
		k.wakeAll() // What becomes due now is delayed.
	}
	if !b.Machine.Paused() {
		b.processStopped(p)
	}
}

// ProcessResumed does nothing: the kubelet asks regularly while containerd hangs.
func (b *bootCounter) ProcessResumed(*host.Process) {}
func (b *bootCounter) MachineUp(*host.Machine)      { b.boots++ }
func (b *bootCounter) MachineDown(*host.Machine)    { b.current.endRests() }

func nodeUser(node string) *api.User {
	return api.NewComponent("system:node:"+node, "system:nodes", "system:authenticated")
}
