package twin

import (
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// completeNodes assumes the nodes that pods name, and gives all nodes the labels, resources and condition that a kubelet reports.
func (b *builder) completeNodes() error {
	if len(b.objects[api.Nodes]) == 0 { // Every answer depends on their sizes and zones.
		what := `the dump has no Nodes; use "fauxkube import" with the permission to list nodes, ` +
			`or "kubectl get nodes,all,pdb,pvc,pv -A -o yaml"`
		if len(b.dump.Skipped) > 0 {
			what += "; these files were skipped: " + format.Abridge(b.dump.Skipped)
		}
		return &format.Error{File: b.Source, What: what}
	}
	missing := map[string][]*corev1.Pod{}
	for _, pod := range b.Pods {
		// Pods that have ended stay for a minute after their node is gone.
		if name := pod.Spec.NodeName; name != "" && b.objects[api.Nodes][name] == nil && (api.IsPodActive(pod) || !b.complete(api.Nodes, "")) {
			missing[name] = append(missing[name], pod)
		}
	}
	for _, name := range api.SortedKeys(missing) {
		b.note(assumedNodes, add(b, b.nodeFor(name, missing[name])))
	}
	b.Nodes = all[*corev1.Node](b, api.Nodes)
	for _, n := range b.Nodes {
		for _, l := range [][2]string{{corev1.LabelHostname, n.Name}, {corev1.LabelOSStable, "linux"}, {corev1.LabelArchStable, "amd64"}} {
			if _, has := n.Labels[l[0]]; !has {
				n.Labels = api.With(n.Labels, l[0], l[1])
			}
		}
		if len(n.Status.Capacity) == 0 && len(n.Status.Allocatable) == 0 {
			n.Status.Capacity = cluster.NodePool{}.FullCapacity()
			b.note(assumedCapacity, n)
		}
		if len(n.Status.Allocatable) == 0 {
			n.Status.Allocatable = n.Status.Capacity
		}
		if api.NodeCondition(n, corev1.NodeReady) == nil {
			n.Status.Conditions = api.Append(n.Status.Conditions, corev1.NodeCondition{
				Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady",
				LastHeartbeatTime: api.Time(b.Time), LastTransitionTime: n.CreationTimestamp,
			})
		}
	}
	return nil
}

// nodeFor returns a node with the labels that its pods ask for, and with no room for further pods.
func (b *builder) nodeFor(name string, pods []*corev1.Pod) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{}}}
	room, count := corev1.ResourceList{}, int64(0)
	for _, pod := range pods {
		if api.IsPodTerminal(pod) {
			continue
		}
		count++
		requests := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
		for name, q := range requests { //sim:unordered sums
			q.Add(room[name])
			room[name] = q
		}
		addWantedLabels(n.Labels, &pod.Spec)
		if ref := api.ControllerOf(&pod.ObjectMeta); ref != nil && resourceOf(ref) == api.DaemonSets {
			if set := get[*appsv1.DaemonSet](b, api.DaemonSets, pod.Namespace, ref.Name); set != nil {
				addWantedLabels(n.Labels, &set.Spec.Template.Spec)
			}
		}
	}
	room[corev1.ResourcePods] = *resource.NewQuantity(count, resource.DecimalSI)
	// The number of pods keeps others off. The rest has a margin, so that the kubelet has no reason to evict.
	margin := cluster.NodePool{}.FullCapacity()
	delete(margin, corev1.ResourcePods)
	for name, q := range margin { //sim:unordered sums
		q.Add(room[name])
		room[name] = q
	}
	n.Status.Capacity = room
	return n
}

// addWantedLabels adds labels with which a node matches a pod's selector and the first term of its node affinity.
func addWantedLabels(labels map[string]string, spec *corev1.PodSpec) {
	maps.Copy(labels, spec.NodeSelector)
	a := spec.Affinity
	if a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return
	}
	terms := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
	if len(terms) == 0 {
		return
	}
	for _, e := range terms[0].MatchExpressions {
		switch _, has := labels[e.Key]; {
		case has:
		case e.Operator == corev1.NodeSelectorOpIn && len(e.Values) > 0:
			labels[e.Key] = e.Values[0]
		case e.Operator == corev1.NodeSelectorOpExists:
			labels[e.Key] = ""
		}
	}
}

func (b *builder) nodeOf(pod *corev1.Pod) *corev1.Node {
	return get[*corev1.Node](b, api.Nodes, "", pod.Spec.NodeName)
}
