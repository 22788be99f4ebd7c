package twin

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/api/quota"
)

// change applies a Change.
type change struct {
	*Model
	afresh  bool
	removed map[string]bool
	// moved are the pods that leave their nodes, each with its unbound copy, or nil if it is left out.
	moved map[types.UID]*corev1.Pod
	// remaining are the pods of each workload that has lost some.
	remaining map[types.UID][]*corev1.Pod
	// left has the pods that are left out, and touched all moved ones, by namespace.
	left, touched map[string][]*corev1.Pod
}

// Changed returns Objects with a change. A pod that is taken off its node is left out if a simulated controller replaces it. Otherwise
// it is there without a node, for the scheduler. The objects that the change does not concern are shared with the model.
func (m *Model) Changed(c Change) []api.Object {
	if !c.PlaceAfresh && len(c.WithoutNodes) == 0 {
		return m.Objects
	}
	x := &change{
		Model: m, afresh: c.PlaceAfresh, removed: map[string]bool{}, moved: map[types.UID]*corev1.Pod{},
		remaining: map[types.UID][]*corev1.Pod{}, left: map[string][]*corev1.Pod{}, touched: map[string][]*corev1.Pod{},
	}
	for _, name := range c.WithoutNodes {
		x.removed[name] = true
	}
	for _, pod := range m.Pods {
		x.move(pod)
	}
	for _, pod := range m.Pods {
		if other, moved := x.moved[pod.UID]; !moved || other != nil {
			for _, uid := range m.workloadsOf[pod.UID] {
				if pods, lost := x.remaining[uid]; lost && moved {
					x.remaining[uid] = append(pods, other)
				} else if lost {
					x.remaining[uid] = append(pods, pod)
				}
			}
		}
	}
	out := make([]api.Object, 0, len(m.Objects))
	for _, o := range m.Objects {
		if o = x.apply(o); o != nil {
			out = append(out, o)
		}
	}
	return out
}

// move decides what becomes of a pod.
func (x *change) move(pod *corev1.Pod) {
	var controller *api.Resource
	if ref := api.ControllerOf(&pod.ObjectMeta); ref != nil {
		controller = resourceOf(ref)
	}
	belongsToNode := controller == api.DaemonSets || isMirror(pod)
	if !x.removed[api.TargetNode(pod)] && (!x.afresh || belongsToNode || pod.Spec.NodeName == "" || api.IsPodTerminal(pod)) {
		return
	}
	x.moved[pod.UID], x.touched[pod.Namespace] = nil, append(x.touched[pod.Namespace], pod)
	// The pod of a Job stays the same pod, because the Job has yet to count it.
	if !belongsToNode && api.IsPodActive(pod) && (!createsPods(controller) || controller == api.Jobs) {
		x.moved[pod.UID] = unbound(pod)
	} else {
		x.left[pod.Namespace] = append(x.left[pod.Namespace], pod)
	}
	for _, uid := range x.workloadsOf[pod.UID] {
		x.remaining[uid] = nil
	}
}

// unbound returns a pod as it was before it was scheduled.
func unbound(pod *corev1.Pod) *corev1.Pod {
	pod = api.Shallow(pod)
	pod.Spec.NodeName, pod.Spec.SchedulerName, pod.Spec.ReadinessGates, pod.Spec.EphemeralContainers = "", corev1.DefaultSchedulerName, nil, nil
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, QOSClass: pod.Status.QOSClass}
	return pod
}

// apply returns an object as it is after the change, or nil.
func (x *change) apply(o api.Object) api.Object {
	for _, ref := range o.GetOwnerReferences() { // such as the claim of an ephemeral volume
		if pod, moved := x.moved[ref.UID]; moved && pod == nil && api.ResourceOf(o) != api.PersistentVolumeClaims && api.ResourceOf(o) != api.Pods {
			return nil
		}
	}
	switch o := o.(type) {
	case *corev1.Node, *storagev1.CSINode:
		if x.removed[o.GetName()] {
			return nil
		}
	case *coordinationv1.Lease:
		if o.Namespace == corev1.NamespaceNodeLease && x.removed[o.Name] {
			return nil
		}
	case *corev1.Pod:
		if other, moved := x.moved[o.UID]; moved && other == nil {
			return nil
		} else if moved {
			return other
		}
	case *corev1.PersistentVolumeClaim:
		if o.Status.Phase == corev1.ClaimPending && x.removed[o.Annotations[claims.SelectedNode]] {
			o = api.Shallow(o)
			o.Annotations = api.Without(o.Annotations, claims.SelectedNode)
		}
		return o
	case *appsv1.Deployment, *appsv1.ReplicaSet, *appsv1.StatefulSet, *appsv1.DaemonSet, *corev1.ReplicationController, *batchv1.Job:
		if pods, lost := x.remaining[o.GetUID()]; lost {
			o = api.ShallowCopy(o)
			setCounts(o, pods, x.Time)
		}
		return o
	}
	if len(x.touched[o.GetNamespace()]) == 0 {
		return o
	}
	return x.withoutMovedPods(o)
}

// withoutMovedPods returns an object that no longer counts or lists the pods that have moved.
func (x *change) withoutMovedPods(o api.Object) api.Object {
	hasMoved := func(ref *corev1.ObjectReference) bool {
		if ref == nil {
			return false
		}
		_, moved := x.moved[ref.UID]
		return moved
	}
	switch o := o.(type) {
	case *policyv1.PodDisruptionBudget: // It allows no eviction until its controller has counted.
		o = api.Shallow(o)
		o.Status = policyv1.PodDisruptionBudgetStatus{}
		return o
	case *corev1.ResourceQuota:
		o = o.DeepCopy()
		for _, pod := range x.left[o.Namespace] {
			if quota.InScope(o, pod) {
				release(o.Status.Used, quota.Usage(pod, x.Time))
			}
		}
		return o
	case *discoveryv1.EndpointSlice:
		o = api.Shallow(o)
		o.Endpoints = slices.DeleteFunc(slices.Clone(o.Endpoints), func(e discoveryv1.Endpoint) bool { return hasMoved(e.TargetRef) })
		return o
	}
	return o
}

func release(used, amounts corev1.ResourceList) {
	for name, q := range used { //sim:unordered each by itself
		if q.Sub(amounts[name]); q.Sign() >= 0 {
			used[name] = q
		}
	}
}

// indexWorkloads records the controller of each pod, and the Deployment above it.
func (b *builder) indexWorkloads() {
	b.workloadsOf = make(map[types.UID][]types.UID, len(b.Pods))
	for _, o := range b.workloads() {
		for _, pod := range b.podsOf(o) {
			b.workloadsOf[pod.UID] = append(b.workloadsOf[pod.UID], o.GetUID())
		}
	}
}
