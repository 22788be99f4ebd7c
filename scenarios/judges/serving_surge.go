package judges

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
)

// surgeWouldKeep reports whether maxUnavailable 0 is possible, and would have kept a pod that does not share the node of another replica.
func (w *workload) surgeWouldKeep(store *cluster.Store, pod *corev1.Pod) bool {
	if w.Resource != api.Deployments && !api.IsRollout(w.Resource) || w.Desired < w.size || rollOutTakes(w.Object, w.size) == 0 || hasVolumeForOneNode(store, pod) {
		return false
	}
	var ready []*corev1.Pod
	for _, p := range w.Replicas {
		if p.Pod.UID != pod.UID && p.Pod.DeletionTimestamp == nil && api.IsPodReady(p.Pod) {
			ready = append(ready, p.Pod)
		}
	}
	if slices.ContainsFunc(ready, func(other *corev1.Pod) bool { return other.Spec.NodeName == pod.Spec.NodeName }) {
		return false
	}
	nodes := nodefit.NewNodes(store, api.Items[*corev1.Node](store.List(api.Nodes, "", nil)), append(ready, pod))
	return canSurge(nodes, nodefit.NewPod(store, successorOf(pod, api.PodSpecOf(w.Object))), w.roomCanGrow)
}

// canSurge reports whether a further pod fits beside the replicas. The nodes have no other pods, since those may end, move or be
// preempted. Affinity to them is therefore no obstacle.
func canSurge(nodes nodefit.Nodes, further *nodefit.Pod, roomCanGrow bool) bool {
	lasts := func(o nodefit.Obstacle) bool {
		return o.Rule != nodefit.PodAffinity && (!roomCanGrow || o.Rule != nodefit.Resources && o.Rule != nodefit.Spread)
	}
	fit := nodes.Fit(further)
	return slices.ContainsFunc(nodes, func(n nodefit.Node) bool { return !slices.ContainsFunc(fit.Obstacles(n), lasts) })
}

// successorOf returns a pod as the next revision creates it: with the template's resources, with ephemeral volumes of its own, and without
// the spread constraints that count each revision separately.
func successorOf(pod *corev1.Pod, template *corev1.PodSpec) *corev1.Pod {
	next := pod.DeepCopy()
	spec := &next.Spec
	for i := range min(len(spec.Containers), len(template.Containers)) {
		spec.Containers[i].Resources = template.Containers[i].Resources
	}
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
	spec.TopologySpreadConstraints = slices.DeleteFunc(spec.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
		return len(c.MatchLabelKeys) > 0
	})
	return next
}

func hasVolumeForOneNode(store *cluster.Store, pod *corev1.Pod) bool {
	for _, c := range api.Items[*corev1.PersistentVolumeClaim](store.List(api.PersistentVolumeClaims, pod.Namespace, nil)) {
		shared := slices.Contains(c.Spec.AccessModes, corev1.ReadWriteMany) || slices.Contains(c.Spec.AccessModes, corev1.ReadOnlyMany)
		if !shared && slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == c.Name
		}) {
			return true
		}
	}
	return false
}
