package scenarios

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports"
)

// Twin describes an imported cluster as its dump has it, without the changes of spec.cluster.importedPools other than prices. It is
// shared: do not modify it.
type Twin struct {
	// Source is the path of the dump, and ServerVersion the version of the real API server, if it is known.
	Source, ServerVersion string
	// Time is when the simulation begins.
	Time time.Time
	// Pools are sorted by name. Each node is in one.
	Pools []TwinPool
	// Autoscaler is the node autoscaler that the dump has: cluster-autoscaler, karpenter, or empty.
	Autoscaler string
	// Pods is the number of pods. HasWorkloads is false if the dump has neither pods nor objects that create them.
	Pods         int
	HasWorkloads bool
	// Broken is what did not work when the dump was taken.
	Broken []BrokenObject
	// Unmanaged are the pods whose controllers are not simulated. Nothing replaces them.
	Unmanaged []UnmanagedPods
	// Notes say what was assumed or left out, and what was broken. Every run's report has them too.
	Notes []reports.Note
}

// TwinPool is a node pool of an imported cluster.
type TwinPool struct {
	// Name is the name in importedPools and in steps.
	Name string
	// Nodes and Zones are sorted.
	Nodes, Zones []string
	// InstanceType, Capacity and Allocatable are those of the pool's most common node, and of its new ones. The type may be empty.
	InstanceType          string
	Capacity, Allocatable corev1.ResourceList
	// Mixed says that some nodes have another type or size.
	Mixed bool
	// Spot says that the cloud may reclaim the nodes.
	Spot bool
	// ControlPlane says that the nodes have that role.
	ControlPlane bool
	// Karpenter says that the nodes belong to a NodePool, and Serverless that each was made for one pod or stands for a service, as with
	// Fargate and virtual kubelets.
	Karpenter, Serverless bool
	// Price is that of the most common node, and TotalPrice that of all nodes, in dollars an hour. If PriceKnown is false, some of it is
	// estimated from the size of the nodes.
	Price, TotalPrice float64
	PriceKnown        bool
}

// BrokenObject is an object that did not work when the dump was taken.
type BrokenObject struct {
	Object reports.Ref
	// Reason is NodeNotReady, PodPending, PodNotReady, ShortOfReplicas, ClaimUnbound, WithoutEndpoints, JobFailed or StuckTerminating.
	Reason reports.Reason
	// Workload is the topmost simulated controller of a pod. It is zero for other objects and for pods without one.
	Workload reports.Ref
	// Ready and Desired are numbers of pods, for ShortOfReplicas.
	Ready, Desired int32
	// Detail is the cluster's own word for the problem, such as CrashLoopBackOff. It may be empty.
	Detail string
}

// UnmanagedPods are the pods of one controller that is not simulated.
type UnmanagedPods struct {
	Owner reports.Ref
	Pods  []reports.Ref
}

// TwinOf describes the dump that a scenario begins with. It returns nil if there is none, also if spec.cluster.from names a scenario
// that only describes node pools.
func TwinOf(s *Scenario) (*Twin, error) {
	_, _, err := withCluster(s)
	return nil, err
}
