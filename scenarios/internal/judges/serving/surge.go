package serving

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// surgeWouldKeep reports whether maxUnavailable 0 is possible, and would have kept a pod that does not share the node of another replica.
func (w *workload) surgeWouldKeep(store *cluster.Store, pod *corev1.Pod) bool {
	if w.Resource != api.Deployments && !api.IsRollout(w.Resource) || w.Desired < w.size || rollOutTakes(w.Object, w.size) == 0 || hasVolumeForOneNode(store, pod) {
		return false
	}
	used := map[string]bool{}
	for _, p := range w.Replicas {
		if p.Pod.UID != pod.UID && p.Pod.DeletionTimestamp == nil && api.IsPodReady(p.Pod) {
			used[p.Pod.Spec.NodeName] = true
		}
	}
	if used[pod.Spec.NodeName] {
		return false
	}
	used[pod.Spec.NodeName] = true
	var occupied, admitting []*corev1.Node
	for _, node := range api.Items[*corev1.Node](store.List(api.Nodes, "", nil)) {
		if used[node.Name] {
			occupied = append(occupied, node)
		}
		if admits(node, pod) {
			admitting = append(admitting, node)
		}
	}
	return slices.ContainsFunc(admitting, func(node *corev1.Node) bool {
		return !slices.ContainsFunc(occupied, func(other *corev1.Node) bool { return conflict(pod, node, other) })
	})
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

// admits reports whether the labels and taints of a node allow a pod.
func admits(node *corev1.Node, pod *corev1.Pod) bool {
	_, repels := scheduling.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, pod.Spec.Tolerations,
		func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }, false)
	allowed, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node)
	return allowed && err == nil && !repels
}

// conflict reports whether a host port or anti-affinity keeps two copies of a pod from running on a and b.
func conflict(pod *corev1.Pod, a, b *corev1.Node) bool {
	if a == b && slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort != 0 })
	}) {
		return true
	}
	anti := api.Deref(api.Deref(pod.Spec.Affinity, corev1.Affinity{}).PodAntiAffinity, corev1.PodAntiAffinity{})
	return slices.ContainsFunc(anti.RequiredDuringSchedulingIgnoredDuringExecution, func(t corev1.PodAffinityTerm) bool {
		domain, has := a.Labels[t.TopologyKey]
		return has && domain == b.Labels[t.TopologyKey] && api.Selector(t.LabelSelector).Matches(labels.Set(pod.Labels))
	})
}
