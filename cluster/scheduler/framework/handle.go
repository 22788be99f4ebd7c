package framework

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Handle provides plugins with access to the scheduler.
type Handle struct {
	Profile   string // schedulerName
	Symbols   *Symbols
	Listers   Listers
	Storage   Storage
	Devices   Devices
	Nominator Nominator
	Runner    Runner
	Actions   Actions
	Observe   Observer
	// Watchers are the plugins that follow pods and nodes.
	Watchers []Watcher
	// PodGroups is nil unless PodGroups are enabled.
	PodGroups PodGroups
	// Extenders contains the profile's extenders in the order in which they are called.
	Extenders []Extender
	// SynchronousPreemption makes the scheduling loop wait until victims are deleted (feature gate
	// SchedulerAsyncPreemption disabled).
	SynchronousPreemption bool
	// Minor is the minor version of Kubernetes whose behaviour the plugins have.
	Minor int
	// WithoutStorageScores disables the feature gate StorageCapacityScoring.
	WithoutStorageScores bool
	// PreemptsForResizes enables the feature gate InPlacePodVerticalScalingSchedulerPreemption.
	PreemptsForResizes bool
	// Bugs selects planted bugs of plugins.
	Bugs PluginBugs
	// Now returns the time of the machine's wall clock.
	Now func() time.Time
	// Monotonic returns the time of the machine's monotonic clock.
	Monotonic func() time.Duration
	// After calls a function after a delay, unless the scheduler has died by then.
	After func(d time.Duration, then func())
	// Noticed tells critical paths that a plugin has found the change of an object after a pause. It is nil in some tests.
	Noticed func(o api.Object, pause *sim.Wait)
	// Draw returns a random number in [0, n). Upstream uses math/rand in these places.
	Draw func(n int) int
	// Waiting has the pods that wait at Permit.
	Waiting WaitingPods
	// Attach returns a value that belongs to the whole simulation; see sim.Simulation.Attach.
	Attach func(key string, make func() any) any

	stateKeys *StateKey
	shared    map[string]any
}

// PluginBugs are bugs that can be planted in plugins.
type PluginBugs struct {
	// MissesVictims gates a pod until the API server has confirmed the deletion of its victims, even if they are gone.
	MissesVictims bool
	// ForgetsWritten takes devices for free until the informer shows their allocation.
	ForgetsWritten bool
}

// Shared returns a value that a profile's plugins share under a key. It is created on first use.
func (h *Handle) Shared(key string, make func() any) any {
	if h.shared == nil {
		h.shared = map[string]any{}
	}
	if _, made := h.shared[key]; !made {
		h.shared[key] = make()
	}
	return h.shared[key]
}

// NewHandle returns a handle for a cluster of the default version without volumes and devices.
func NewHandle(profile string, symbols *Symbols) *Handle {
	return &Handle{
		Profile: profile, Symbols: symbols, Minor: api.DefaultMinor, Storage: NoStorage{}, Devices: NoDevices{}, stateKeys: new(StateKey),
	}
}

// NewStateKey returns a new key for Cycle.Write and Cycle.Read.
func (h *Handle) NewStateKey() StateKey {
	*h.stateKeys++
	return *h.stateKeys - 1
}

// Listers reads the scheduler's informers. The results are shared and must not be modified. Lists are sorted by key.
type Listers interface {
	Pod(namespace, name string) *corev1.Pod
	NamespaceLabels(name string) map[string]string
	Namespaces() []*corev1.Namespace
	Services(namespace string) []*corev1.Service
	ReplicationController(namespace, name string) *corev1.ReplicationController
	ReplicaSet(namespace, name string) *appsv1.ReplicaSet
	StatefulSet(namespace, name string) *appsv1.StatefulSet
	PodDisruptionBudgets() []*policyv1.PodDisruptionBudget
}

// Nominator tracks the pods that are nominated to nodes.
type Nominator interface {
	// NominatedPods returns the pods nominated to a node, oldest nomination first.
	NominatedPods(node string) []*PodInfo
	// HasNominated reports whether any pod is nominated anywhere.
	HasNominated() bool
}

// Runner runs the profile's Filter plugins on nodes that a plugin has modified.
type Runner interface {
	// FilterWithNominated runs the filters twice, as in scheduling: with the nominated pods of equal or higher
	// priority, and without.
	FilterWithNominated(c *Cycle, node *NodeInfo) *Status
	AddPod(c *Cycle, added *PodInfo, node *NodeInfo) *Status
	RemovePod(c *Cycle, removed *PodInfo, node *NodeInfo) *Status
}

// Actions contains the writes that plugins can request. All methods return immediately. done is called with the API
// server's response.
type Actions interface {
	// Bind creates a binding. The API server copies its annotations to the pod.
	Bind(pod *corev1.Pod, node string, annotations map[string]string, done func(error))
	// SetCondition sets a condition in the pod's status. If the condition's status changes, its transition time is set
	// to the current time.
	SetCondition(pod *corev1.Pod, condition corev1.PodCondition, done func(error))
	// Nominate sets the pod's nominated node; "" clears it.
	Nominate(pod *corev1.Pod, node string, done func(error))
	DeletePod(pod *corev1.Pod, done func(error))
	// Event records an events.k8s.io Event.
	Event(regarding, related *corev1.Pod, eventType, reason, action, note string)
	// Activate moves pods to the active queue.
	Activate(pods ...*corev1.Pod)
	// AllowWaiting ends a plugin's wait for a pod at Permit.
	AllowWaiting(pod types.UID, plugin string)
	// PreemptWaiting returns a pod that waits at Permit or PreBind to the queue. It returns false if the pod does not wait.
	PreemptWaiting(pod types.UID, plugin string) bool
}

// Observer records metrics about events inside plugins.
type Observer interface {
	// PreemptionAttempt records that preemption was tried for a pod.
	PreemptionAttempt()
	// PreemptionVictims records the number of pods to be preempted.
	PreemptionVictims(n int)
	// BatchAttempt records whether batching provided a hint, and whether it was used.
	BatchAttempt(profile, result string)
	// BatchFlushed records that batching has discarded its node order.
	BatchFlushed(profile, reason string)
}

// NoObserver is an Observer that does nothing.
type NoObserver struct{}

func (NoObserver) PreemptionAttempt()          {}
func (NoObserver) PreemptionVictims(int)       {}
func (NoObserver) BatchAttempt(string, string) {}
func (NoObserver) BatchFlushed(string, string) {}
