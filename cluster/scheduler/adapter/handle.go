package adapter

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/informers"
	clientset "k8s.io/client-go/kubernetes"
	restclient "k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// missingError is the panic value when a plugin uses a method that a simulated scheduler does not support.
type missingError struct{ method string }

func (e missingError) Error() string {
	return "the plugin uses Handle." + e.method + ", which a simulated scheduler does not have; see `fauxkube help schedulers`"
}

func missing(method string) { panic(missingError{method}) }

// handle implements fwk.Handle for adapted plugins. All adapted plugins of a profile share a handle and the cycle
// state.
type handle struct {
	*framework.Handle
	key      framework.StateKey
	snapshot *framework.Snapshot // of the current attempt
	cycle    *framework.Cycle
}

var _ fwk.Handle = (*handle)(nil)

func handleOf(h *framework.Handle) *handle {
	return h.Shared("adapter", func() any { return &handle{Handle: h, key: h.NewStateKey()} }).(*handle)
}

// state returns the cycle state that the adapted plugins share during an attempt.
func (h *handle) state(c *framework.Cycle) fwk.CycleState {
	h.cycle, h.snapshot = c, c.Snapshot
	s := framework.StateOf[cycleState](c, h.key)
	if s == nil {
		s = newState()
		c.Write(h.key, s)
	}
	return s
}

func (h *handle) node(n *framework.NodeInfo) fwk.NodeInfo { return &nodeInfo{n, h.Symbols} }

func (h *handle) nodes(s *framework.Snapshot, slots []int32) []fwk.NodeInfo {
	list := make([]fwk.NodeInfo, len(slots))
	for i, slot := range slots {
		list[i] = h.node(s.Nodes[slot])
	}
	return list
}

// Methods that read the snapshot.

// lister implements fwk.SharedLister.
type lister struct{ h *handle }

func (l lister) NodeInfos() fwk.NodeInfoLister           { return l.h }
func (l lister) StorageInfos() fwk.StorageInfoLister     { return l.h }
func (l lister) PodGroupStates() fwk.PodGroupStateLister { missing("PodGroupStates"); return nil }
func (l lister) PodGroups() fwk.PodGroupLister           { missing("PodGroups"); return nil }
func (l lister) CompositePodGroups() fwk.CompositePodGroupLister {
	missing("CompositePodGroups")
	return nil
}
func (l lister) CompositePodGroupStates() fwk.CompositePodGroupStateLister {
	missing("CompositePodGroupStates")
	return nil
}

func (h *handle) SnapshotSharedLister() fwk.SharedLister { return lister{h} }
func (h *handle) List() ([]fwk.NodeInfo, error)          { return h.nodes(h.snapshot, h.snapshot.Order), nil }
func (h *handle) HavePodsWithAffinityList() ([]fwk.NodeInfo, error) {
	return h.listOf(h.snapshot.WithAffinity), nil
}
func (h *handle) HavePodsWithRequiredAntiAffinityList() ([]fwk.NodeInfo, error) {
	return h.listOf(h.snapshot.WithRequiredAntiAffinity), nil
}

// HavePodsWithRequiredNonHostScopedAntiAffinityList is empty, as it is without the feature gate InterPodAffinityHostnameFastPath.
func (h *handle) HavePodsWithRequiredNonHostScopedAntiAffinityList() ([]fwk.NodeInfo, error) {
	return nil, nil
}

func (h *handle) listOf(nodes []*framework.NodeInfo) []fwk.NodeInfo {
	list := make([]fwk.NodeInfo, len(nodes))
	for i, n := range nodes {
		list[i] = h.node(n)
	}
	return list
}

func (h *handle) Get(name string) (fwk.NodeInfo, error) {
	if n := h.snapshot.Node(name); n != nil {
		return h.node(n), nil
	}
	return nil, fmt.Errorf("nodeinfo not found for node name %q", name)
}

func (h *handle) IsPVCUsedByPods(key string) bool {
	for _, slot := range h.snapshot.Order {
		if h.snapshot.Nodes[slot].Claims[key] > 0 {
			return true
		}
	}
	return false
}

// Methods that access the queue.

func (h *handle) NominatedPodsForNode(node string) []fwk.PodInfo {
	var list []fwk.PodInfo
	for _, p := range h.Nominator.NominatedPods(node) {
		list = append(list, podInfo{p, h.Symbols})
	}
	return list
}

func (h *handle) Activate(_ klog.Logger, pods map[string]*corev1.Pod) {
	for _, name := range sets.List(sets.KeySet(pods)) {
		h.Actions.Activate(pods[name])
	}
}

func (h *handle) AddNominatedPod(klog.Logger, fwk.PodInfo, *fwk.NominatingInfo) {
	missing("AddNominatedPod")
}
func (h *handle) DeleteNominatedPodIfExists(*corev1.Pod) { missing("DeleteNominatedPodIfExists") }
func (h *handle) UpdateNominatedPod(klog.Logger, *corev1.Pod, fwk.PodInfo) {
	missing("UpdateNominatedPod")
}

// Methods that run the profile's plugins for the pod of the current attempt.

func (h *handle) RunFilterPluginsWithNominatedPods(_ context.Context, _ fwk.CycleState, _ *corev1.Pod, n fwk.NodeInfo) *fwk.Status {
	return back(h.Runner.FilterWithNominated(h.cycle, n.(*nodeInfo).NodeInfo))
}

func (h *handle) RunPreFilterExtensionAddPod(_ context.Context, _ fwk.CycleState, _ *corev1.Pod, p fwk.PodInfo, n fwk.NodeInfo) *fwk.Status {
	return back(h.Runner.AddPod(h.cycle, p.(podInfo).PodInfo, n.(*nodeInfo).NodeInfo))
}

func (h *handle) RunPreFilterExtensionRemovePod(_ context.Context, _ fwk.CycleState, _ *corev1.Pod, p fwk.PodInfo, n fwk.NodeInfo) *fwk.Status {
	return back(h.Runner.RemovePod(h.cycle, p.(podInfo).PodInfo, n.(*nodeInfo).NodeInfo))
}

func (h *handle) RunFilterPlugins(context.Context, fwk.CycleState, *corev1.Pod, fwk.NodeInfo) *fwk.Status {
	missing("RunFilterPlugins")
	return nil
}

func (h *handle) RunReservePluginsReserve(context.Context, fwk.CycleState, *corev1.Pod, string) *fwk.Status {
	missing("RunReservePluginsReserve")
	return nil
}

func (h *handle) RunReservePluginsUnreserve(context.Context, fwk.CycleState, *corev1.Pod, string) {
	missing("RunReservePluginsUnreserve")
}

func (h *handle) RunPreScorePlugins(context.Context, fwk.CycleState, *corev1.Pod, []fwk.NodeInfo) *fwk.Status {
	missing("RunPreScorePlugins")
	return nil
}

func (h *handle) RunScorePlugins(context.Context, fwk.CycleState, *corev1.Pod, []fwk.NodeInfo) ([]fwk.NodePluginScores, *fwk.Status) {
	missing("RunScorePlugins")
	return nil, nil
}

// Parallelizer returns a parallelizer that runs all pieces sequentially.
func (h *handle) Parallelizer() fwk.Parallelizer { return serial{} }

type serial struct{}

func (serial) Until(ctx context.Context, pieces int, do workqueue.DoWorkPieceFunc, _ string) {
	for i := range pieces {
		if ctx.Err() != nil {
			return
		}
		do(i)
	}
}

func (h *handle) ProfileName() string       { return h.Profile }
func (h *handle) Extenders() []fwk.Extender { return nil }

// Methods for the pods that wait at Permit.

func (h *handle) IterateOverWaitingPods(visit func(fwk.WaitingPod)) {
	for _, w := range h.Waiting.List() {
		visit(w)
	}
}

func (h *handle) GetWaitingPod(pod types.UID) fwk.WaitingPod { return h.Waiting.Get(pod) }

func (h *handle) RejectWaitingPod(pod types.UID) bool {
	w := h.Waiting.Get(pod)
	return w != nil && w.Reject("", "removed")
}

// Unsupported methods.

func (h *handle) MutableSnapshotSharedLister() fwk.MutableSnapshotSharedLister {
	missing("MutableSnapshotSharedLister")
	return nil
}
func (h *handle) AddPodInPreBind(types.UID, context.CancelCauseFunc) { missing("AddPodInPreBind") }
func (h *handle) GetPodInPreBind(types.UID) fwk.PodInPreBind {
	missing("GetPodInPreBind")
	return nil
}
func (h *handle) RemovePodInPreBind(types.UID)   { missing("RemovePodInPreBind") }
func (h *handle) ClientSet() clientset.Interface { missing("ClientSet"); return nil }
func (h *handle) KubeConfig() *restclient.Config { missing("KubeConfig"); return nil }
func (h *handle) EventRecorder() events.EventRecorderLogger {
	missing("EventRecorder")
	return nil
}
func (h *handle) SharedInformerFactory() informers.SharedInformerFactory {
	missing("SharedInformerFactory")
	return nil
}
func (h *handle) SharedDRAManager() fwk.SharedDRAManager                { missing("SharedDRAManager"); return nil }
func (h *handle) SharedCSIManager() fwk.CSIManager                      { missing("SharedCSIManager"); return nil }
func (h *handle) APIDispatcher() fwk.APIDispatcher                      { missing("APIDispatcher"); return nil }
func (h *handle) APICacher() fwk.APICacher                              { missing("APICacher"); return nil }
func (h *handle) PodGroupManager() fwk.PodGroupManager                  { missing("PodGroupManager"); return nil }
func (h *handle) SignPod(context.Context, *corev1.Pod) fwk.PodSignature { return nil }

// queuedPod implements fwk.QueuedEntityInfo. Plugins reach the pod by asserting that it has GetPodInfo.
type queuedPod struct {
	q       *framework.QueuedPodInfo
	symbols *framework.Symbols
}

func (p *queuedPod) Type() fwk.EntityKeyType         { return fwk.PodKeyType }
func (p *queuedPod) GetPriority() int32              { return corev1helpers.PodPriority(p.q.Pod) }
func (p *queuedPod) GetPodInfo() fwk.PodInfo         { return podInfo{p.q.PodInfo, p.symbols} }
func (p *queuedPod) GetTimestamp() time.Time         { return wall(p.q.Timestamp) }
func (p *queuedPod) GetAttempts() int                { return p.q.Attempts }
func (p *queuedPod) GetBackoffExpiration() time.Time { return wall(p.q.BackoffExpiration) }
func (p *queuedPod) GetUnschedulableCount() int      { return p.q.UnschedulableCount }
func (p *queuedPod) GetConsecutiveErrorsCount() int  { return p.q.ConsecutiveErrors }
func (p *queuedPod) GetInitialAttemptTimestamp() *time.Time {
	if p.q.InitialAttempt == 0 {
		return nil
	}
	t := wall(p.q.InitialAttempt)
	return &t
}
func (p *queuedPod) GetUnschedulablePlugins() sets.Set[string] {
	missing("QueuedEntityInfo.GetUnschedulablePlugins")
	return nil
}
func (p *queuedPod) GetPendingPlugins() sets.Set[string] {
	missing("QueuedEntityInfo.GetPendingPlugins")
	return nil
}
func (p *queuedPod) GetGatingPlugin() string { missing("QueuedEntityInfo.GetGatingPlugin"); return "" }
func (p *queuedPod) GetGatingPluginEvents() []fwk.ClusterEvent {
	missing("QueuedEntityInfo.GetGatingPluginEvents")
	return nil
}

func wall(t framework.Time) time.Time {
	if t == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(t)).UTC()
}
