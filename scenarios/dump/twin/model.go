package twin

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// Model is a cluster as a simulation begins with it. It is immutable, and so are its objects: any number of runs can share it.
type Model struct {
	// HasRollouts is true if Objects has Rollouts of Argo.
	HasRollouts bool
	// Source is the path of the dump, and ServerVersion the version of the real API server, if it is known.
	Source, ServerVersion string
	// Minor is the version of the API server, or else of the newest kubelet. It is 0 if the dump has neither.
	Minor versions.Minor
	// FullVersion is the text that Minor comes from.
	FullVersion string
	// Time is the wall-clock time at which the simulation must begin. It is never zero.
	Time time.Time

	// Objects are for cluster.NewExisting. They are in the order of api.Resources, then by namespace and name; custom objects are last.
	Objects []api.Object
	// Nodes and Pods are those of Objects.
	Nodes []*corev1.Node
	Pods  []*corev1.Pod
	// Custom are the custom objects of the dump. They are not among Objects, which has only stand-ins for the owners of pods.
	Custom []*unstructured.Unstructured
	// Measured is what containers used, by namespace/pod/container. Usage is the same, but at most the targets of their autoscalers.
	Measured, Usage map[string]corev1.ResourceList

	// CSIDrivers are for Topology.CSIDrivers, together with WithoutStorage: Objects has all StorageClasses. They are sorted.
	CSIDrivers []string
	// Images are for Topology.Images. They say how long the containers of the dump took to become ready.
	Images map[string]runtime.Image

	// Broken is what did not work when the dump was taken.
	Broken []Broken
	// Unmanaged are the pods that nothing in the simulation replaces, although an operator may do so in reality.
	Unmanaged []Unmanaged
	// PodWebhooks are the webhooks without whose answer no pod is created.
	PodWebhooks []PodWebhook
	// AllBudgets is false if the dump may lack PodDisruptionBudgets.
	AllBudgets bool
	// Notes say what was assumed or left out, and what was broken. They include those of the dump.
	Notes []reports.Note
	// RolesNotDumped are the kinds of roles and bindings that the dump lacks, or has only in part.
	RolesNotDumped []string
	// Injected has the names of the containers that a workload's template got from its pods. The real template lacks them.
	Injected map[types.UID][]string

	// Replay is nil unless the model is a result of BuildForReplay.
	Replay *Replay

	// policies are the admission policies and their bindings, which are not among Objects.
	policies []api.Object
	// workloadsOf has the workloads that each pod belongs to.
	workloadsOf map[types.UID][]types.UID
}

// Broken is an object that did not work when the dump was taken.
type Broken struct {
	Object reports.Ref
	Reason reports.Reason
	// Workload is the topmost simulated controller of a pod, such as its Deployment. It is zero for other objects and for pods without one.
	Workload reports.Ref
	// Ready and Desired are numbers of pods, for ShortOfReplicas.
	Ready, Desired int32
	// Detail is the cluster's own word for the problem, such as CrashLoopBackOff. It may be empty.
	Detail string
}

// Values of Broken.Reason.
const (
	NodeNotReady     reports.Reason = "NodeNotReady"
	PodPending       reports.Reason = "PodPending"  // it has no node
	PodNotReady      reports.Reason = "PodNotReady" // it has a node
	ShortOfReplicas  reports.Reason = "ShortOfReplicas"
	ClaimUnbound     reports.Reason = "ClaimUnbound"
	WithoutEndpoints reports.Reason = "WithoutEndpoints" // a Service
	JobFailed        reports.Reason = "JobFailed"
	StuckTerminating reports.Reason = "StuckTerminating"
)

// Unmanaged are the active pods of one controller that is not simulated, such as a StrimziPodSet. Pods without any controller and mirror
// pods are not among them.
type Unmanaged struct {
	Owner reports.Ref
	Pods  []reports.Ref
}

// Change says how the objects of a run differ from those of the model.
type Change struct {
	// PlaceAfresh takes all pods off their nodes, except those of DaemonSets and mirror pods.
	PlaceAfresh bool
	// WithoutNodes are the names of nodes to remove. The pods of DaemonSets and the mirror pods go with them, and the others are taken off.
	WithoutNodes []string
}
