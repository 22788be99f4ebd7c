package manager

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/controller/cloudnode"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/cluster/controller/daemonset"
	"github.com/fauxkube/fauxkube/cluster/controller/endpointslice"
	"github.com/fauxkube/fauxkube/cluster/controller/endpointslicemirroring"
	"github.com/fauxkube/fauxkube/cluster/controller/ephemeral"
	"github.com/fauxkube/fauxkube/cluster/controller/internal/podranges"
	"github.com/fauxkube/fauxkube/cluster/controller/internal/policystatus"
	"github.com/fauxkube/fauxkube/cluster/controller/job"
	"github.com/fauxkube/fauxkube/cluster/controller/nodelifecycle"
	"github.com/fauxkube/fauxkube/cluster/controller/persistentvolume"
	"github.com/fauxkube/fauxkube/cluster/controller/podautoscaler"
	"github.com/fauxkube/fauxkube/cluster/controller/resourceclaim"
	"github.com/fauxkube/fauxkube/cluster/controller/serviceaccount"
	"github.com/fauxkube/fauxkube/cluster/controller/ttlafterfinished"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Settings are the arguments of kube-controller-manager, those of its controllers included.
type Settings struct {
	// Client limits each controller's client.
	Client         settings.ClientRate
	LeaderElection settings.LeaderElection
	// Controllers says which controllers run: * is all, NAME one, -NAME all but one.
	Controllers []string
	// Replaced are controllers that another program runs in place of the controller manager. Always-on checks expect their work.
	Replaced []string

	Cloud         CloudSettings
	NodeLifecycle nodelifecycle.Settings
	EndpointSlice endpointslice.Settings
	PodAutoscaler podautoscaler.Settings
	// ClusterCIDR is where nodes get their pod ranges from, each one of NodeCIDRMaskSize.
	ClusterCIDR      netip.Prefix
	NodeCIDRMaskSize int
	// TerminatedPodGCThreshold is how many ended pods are kept; 0 keeps all.
	TerminatedPodGCThreshold int
	EndpointsBatchPeriod     time.Duration
	NamespaceSyncPeriod      time.Duration
	ResourceQuotaSyncPeriod  time.Duration
	ClaimBinderSyncPeriod    time.Duration

	// How many objects each controller works on at a time.
	ConcurrentDeploymentSyncs, ConcurrentReplicaSetSyncs, ConcurrentRCSyncs, ConcurrentEndpointSyncs, ConcurrentNamespaceSyncs,
	ConcurrentGCSyncs, ConcurrentResourceQuotaSyncs, ConcurrentServiceSyncs, ConcurrentStatefulSetSyncs int
	// Pools has the same for the controllers that declare a controller.Pool.
	Pools controller.PoolSizes
}

// DefaultSettings are those of v1.37, with a cluster range that has room for 16384 nodes of 254 pods.
// Further nodes get their ranges from 240.0.0.0/6, unless ClusterCIDR or NodeCIDRMaskSize is changed.
func DefaultSettings() Settings {
	return Settings{
		Client: settings.ClientRate{QPSMilli: 20_000, Burst: 30}, LeaderElection: settings.DefaultLeaderElection(), Controllers: []string{"*"},
		Cloud: defaultCloudSettings(), NodeLifecycle: nodelifecycle.DefaultSettings(), EndpointSlice: endpointslice.DefaultSettings(), PodAutoscaler: podautoscaler.DefaultSettings(),
		ClusterCIDR: podranges.Default, NodeCIDRMaskSize: podranges.NodeBits,
		TerminatedPodGCThreshold: 12500, NamespaceSyncPeriod: 5 * time.Minute, ResourceQuotaSyncPeriod: 5 * time.Minute,
		ClaimBinderSyncPeriod:     persistentvolume.DefaultSyncPeriod,
		ConcurrentDeploymentSyncs: 5, ConcurrentReplicaSetSyncs: 5, ConcurrentRCSyncs: 5, ConcurrentEndpointSyncs: 5, ConcurrentNamespaceSyncs: 10,
		ConcurrentGCSyncs: 20, ConcurrentResourceQuotaSyncs: 5, ConcurrentServiceSyncs: 1, ConcurrentStatefulSetSyncs: 5,
	}
}

const (
	// leastPeriod is the shortest period of work that is done again and again.
	leastPeriod = 100 * time.Millisecond
	maxCount    = 1_000_000_000
)

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(flags *pflag.FlagSet) {
	s.Client.AddFlags(flags, "kube-api-qps", "kube-api-burst", "each controller")
	s.LeaderElection.AddFlags(flags)
	flags.StringSliceVar(&s.Controllers, "controllers", s.Controllers, "controllers that run: * for all, NAME, or -NAME for all but one")
	s.Cloud.addFlags(flags)
	s.addNodeFlags(flags)
	s.addAutoscalerFlags(flags)

	settings.Int(flags, &s.TerminatedPodGCThreshold, "terminated-pod-gc-threshold", 0, maxCount, "ended pods that are kept; 0 keeps all")
	settings.Duration(flags, &s.NamespaceSyncPeriod, "namespace-sync-period", leastPeriod, "time between two looks at every namespace")
	settings.Duration(flags, &s.ResourceQuotaSyncPeriod, "resource-quota-sync-period", leastPeriod, "time between two counts of every quota")
	settings.Duration(flags, &s.EndpointsBatchPeriod, "endpoint-updates-batch-period", 0, "delay of Endpoints after the change of a pod")
	settings.Duration(flags, &s.EndpointSlice.BatchPeriod, "endpointslice-updates-batch-period", 0, "delay of EndpointSlices after the change of a pod")
	settings.Int(flags, &s.EndpointSlice.MaxEndpointsPerSlice, "max-endpoints-per-slice", 1, 1000, "endpoints of one EndpointSlice")
	settings.Duration(flags, &s.ClaimBinderSyncPeriod, "pvclaimbinder-sync-period", leastPeriod, "time between two looks at unbound claims")
	s.Pools.AddFlags(flags, cloudnode.Pool, cronjob.Pool, daemonset.Pool, endpointslicemirroring.Pool, ephemeral.Pool, job.Pool,
		policystatus.Pool, resourceclaim.Pool, serviceaccount.TokenPool, ttlafterfinished.Pool)
	for _, workers := range []struct {
		field      *int
		name, what string
	}{
		{&s.ConcurrentDeploymentSyncs, "concurrent-deployment-syncs", "Deployments"},
		{&s.ConcurrentReplicaSetSyncs, "concurrent-replicaset-syncs", "ReplicaSets"},
		{&s.ConcurrentRCSyncs, "concurrent-rc-syncs", "ReplicationControllers"},
		{&s.ConcurrentStatefulSetSyncs, "concurrent-statefulset-syncs", "StatefulSets"},
		{&s.PodAutoscaler.ConcurrentSyncs, "concurrent-horizontal-pod-autoscaler-syncs", "HorizontalPodAutoscalers"},
		{&s.ConcurrentEndpointSyncs, "concurrent-endpoint-syncs", "Services whose Endpoints are synced"},
		{&s.EndpointSlice.ConcurrentSyncs, "concurrent-service-endpoint-syncs", "Services whose EndpointSlices are synced"},
		{&s.ConcurrentNamespaceSyncs, "concurrent-namespace-syncs", "namespaces that are emptied"},
		{&s.ConcurrentGCSyncs, "concurrent-gc-syncs", "objects that the garbage collector looks at"},
		{&s.ConcurrentResourceQuotaSyncs, "concurrent-resource-quota-syncs", "quotas that are counted"},
		{&s.ConcurrentServiceSyncs, "concurrent-service-syncs", "load balancers that are set up"},
	} {
		settings.Int(flags, workers.field, workers.name, 1, controller.MaxWorkers, workers.what+" at a time")
	}
}

func (s *Settings) addNodeFlags(flags *pflag.FlagSet) {
	n := &s.NodeLifecycle
	settings.Duration(flags, &n.MonitorPeriod, "node-monitor-period", leastPeriod, "time between two looks at all nodes")
	settings.Duration(flags, &n.MonitorGracePeriod, "node-monitor-grace-period", time.Second, "how long a node may be silent before it counts as unreachable")
	settings.Duration(flags, &n.StartupGracePeriod, "node-startup-grace-period", time.Second, "how long a new node may be silent")
	settings.Thousandths(flags, &n.EvictionRateMilli, "node-eviction-rate", 0, 1000, "silent nodes of a zone that lose their pods, a second")
	settings.Thousandths(flags, &n.SecondaryEvictionRateMilli, "secondary-node-eviction-rate", 0, 1000, "the same in an unhealthy zone that is large")
	settings.Int(flags, &n.LargeClusterSize, "large-cluster-size-threshold", 0, maxCount, "nodes up to which an unhealthy zone loses no pods")
	settings.Thousandths(flags, &n.UnhealthyZoneMilli, "unhealthy-zone-threshold", 0, 1, "part of a zone's nodes, at least three, that makes it unhealthy when they are not ready")
	settings.Prefix(flags, &s.ClusterCIDR, "cluster-cidr", "range of the pods' addresses")
	settings.Int(flags, &s.NodeCIDRMaskSize, "node-cidr-mask-size", 1, 30, "size of the part of it that each node gets")
}

func (s *Settings) addAutoscalerFlags(flags *pflag.FlagSet) {
	const prefix = "horizontal-pod-autoscaler-"
	a := &s.PodAutoscaler
	settings.Duration(flags, &a.SyncPeriod, prefix+"sync-period", time.Second, "time between two looks at an autoscaler's metrics")
	settings.Duration(flags, &a.DownscaleStabilization, prefix+"downscale-stabilization", 0, "how long a high recommendation prevents a scale-down")
	settings.Duration(flags, &a.CPUInitializationPeriod, prefix+"cpu-initialization-period", 0, "age up to which a pod's CPU use counts only while it is ready")
	settings.Duration(flags, &a.InitialReadinessDelay, prefix+"initial-readiness-delay", 0, "age up to which a change to not ready means that the pod has never been ready")
	settings.Thousandths(flags, &a.ToleranceMilli, prefix+"tolerance", 0, 1, "relative difference from the target that changes nothing")
}

// maxNodeRanges is the binary logarithm of how many ranges nodes can have (pkg/controller/nodeipam/ipam/cidrset).
const maxNodeRanges = 16

// Validate implements settings.Component.
func (s *Settings) Validate() error {
	if err := s.LeaderElection.Validate(); err != nil {
		return err
	}
	if bits := s.ClusterCIDR.Bits(); s.NodeCIDRMaskSize < bits || s.NodeCIDRMaskSize > bits+maxNodeRanges {
		return settings.Errorf("node-cidr-mask-size", "%d is out of range: want %d to %d with cluster-cidr %s", s.NodeCIDRMaskSize, bits, bits+maxNodeRanges, s.ClusterCIDR)
	}
	var names []string
	for _, row := range Table() {
		names = append(names, row.Name)
	}
	for _, name := range s.Controllers {
		if name != "*" && !slices.Contains(names, strings.TrimPrefix(name, "-")) {
			return settings.Errorf("controllers", "%q is not a simulated controller: want one of %s", strings.TrimPrefix(name, "-"), strings.Join(names, ", "))
		}
	}
	return nil
}

// Runs reports whether a controller runs, which is called by its name in Table (k8s.io/controller-manager/app IsControllerEnabled).
func (s *Settings) Runs(name string) bool {
	if !s.Cloud.allow(name) {
		return false
	}
	if slices.Contains(s.Controllers, name) {
		return true
	}
	return slices.Contains(s.Controllers, "*") && !slices.Contains(s.Controllers, "-"+name)
}
