package drill

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// belongsToNodes reports whether a workload's pods come and go with their nodes, as those of a DaemonSet do.
func (w *Workload) belongsToNodes() bool {
	return api.ResourceOf(w.object) == api.DaemonSets || w.behaviour.PerNode
}

// isBarePod reports whether a workload is a pod that nothing creates again.
func (w *Workload) isBarePod() bool { return api.ResourceOf(w.object) == api.Pods && !w.ofOperator }

// mayKeepState reports whether further replicas could be separate stores.
func (w *Workload) mayKeepState() bool {
	r := api.ResourceOf(w.object)
	return r != api.Deployments && !api.IsRollout(r) || slices.ContainsFunc(api.PodSpecOf(w.object).Volumes, func(v corev1.Volume) bool {
		return v.ConfigMap == nil && v.Secret == nil && v.Projected == nil && v.DownwardAPI == nil
	})
}

// servingOn counts the pods that were ready on some nodes before the trials.
func (w *Workload) servingOn(nodes []string) (n int) {
	for _, pod := range w.pods {
		if api.IsPodReady(pod) && pod.DeletionTimestamp == nil && slices.Contains(nodes, pod.Spec.NodeName) {
			n++
		}
	}
	return n
}

// findReach sets reach, offered and anywhere.
func (w *Workload) findReach(nodes []*corev1.Node) {
	selects := nodefit.Selects(&corev1.Pod{Spec: *api.PodSpecOf(w.object)})
	tolerated := slices.DeleteFunc(slices.Clone(nodes), func(n *corev1.Node) bool { return !nodefit.Tolerates(w.pods[0], n) })
	admitted := slices.DeleteFunc(slices.Clone(tolerated), func(n *corev1.Node) bool { return !selects(n) })
	w.reach, w.offered, w.anywhere = placesOf(admitted), placesOf(tolerated), len(admitted) == len(tolerated)
}

func placesOf(nodes []*corev1.Node) map[TrialKind]int {
	zones := map[string]bool{}
	for _, n := range nodes {
		zones[zoneOf(n)] = true
	}
	return map[TrialKind]int{NodeLoss: len(nodes), ZoneLoss: len(zones)}
}

// zoneOf returns the zone of a node, or "".
func zoneOf(n *corev1.Node) string {
	zone, _ := repair.ZoneOf(n)
	return zone
}

// singleNodeVolume names a volume of a workload's pod template whose claim only one node can use at a time.
func singleNodeVolume(store *cluster.Store, workload api.Object) string {
	for _, v := range api.PodSpecOf(workload).Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		o, ok := store.Get(api.PersistentVolumeClaims, api.Key(workload.GetNamespace(), v.PersistentVolumeClaim.ClaimName))
		if ok && isForOneNode(o.(*corev1.PersistentVolumeClaim).Spec.AccessModes) {
			return v.Name
		}
	}
	return ""
}

func isForOneNode(modes []corev1.PersistentVolumeAccessMode) bool {
	return !slices.Contains(modes, corev1.ReadWriteMany) && !slices.Contains(modes, corev1.ReadOnlyMany)
}

// budgetsOf lists the disruption budgets that select any of the pods of a workload.
func budgetsOf(store *cluster.Store, pods []*corev1.Pod) []*policyv1.PodDisruptionBudget {
	all := slices.Clone(api.Items[*policyv1.PodDisruptionBudget](store.List(api.PodDisruptionBudgets, pods[0].Namespace, nil)))
	return slices.DeleteFunc(all, func(b *policyv1.PodDisruptionBudget) bool { return selected(b.Spec.Selector, pods) == 0 })
}

// selected counts the pods that a selector matches.
func selected(s *metav1.LabelSelector, pods []*corev1.Pod) (n int) {
	selector := api.Selector(s)
	for _, pod := range pods {
		if selector.Matches(labels.Set(pod.Labels)) {
			n++
		}
	}
	return n
}

// autoscalerOf names the HorizontalPodAutoscaler that scales a workload.
func autoscalerOf(store *cluster.Store, workload api.Object) string {
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, workload.GetNamespace(), nil)) {
		if target := h.Spec.ScaleTargetRef; target.Kind == api.ResourceOf(workload).Kind && target.Name == workload.GetName() {
			return h.Name
		}
	}
	return ""
}

// heldBack says why a restart would not replace all pods of a workload by itself.
func heldBack(workload api.Object) string {
	switch o := workload.(type) {
	case *appsv1.Deployment:
		if o.Spec.Paused {
			return "it is paused"
		}
	case *api.Custom:
		if rollouts.View(o).Spec.Paused {
			return "it is paused"
		}
	case *appsv1.StatefulSet:
		if o.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
			return "its strategy is OnDelete"
		}
		if u := o.Spec.UpdateStrategy.RollingUpdate; u != nil && api.Deref(u.Partition, 0) > 0 {
			return "its partition excludes pods"
		}
	case *appsv1.DaemonSet:
		if o.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
			return "its strategy is OnDelete"
		}
	default:
		return "its kind has none"
	}
	return ""
}

// wanted is the number of pods that a workload had before the trial, or fewer if an autoscaler has since scaled it down.
func (w *Workload) wanted(store *cluster.Store) int {
	if w.autoscaler != "" {
		if o, ok := w.in(store); ok {
			replicas, _ := api.ReplicasOf(o)
			return min(w.Replicas, int(replicas.Desired))
		}
	}
	return w.Replicas
}

// serving counts the pods of a workload that serve in a run.
func (w *Workload) serving(record *health.Record) int {
	if known := record.Workload(w.ref); known != nil {
		return known.Serving
	}
	return 0
}

// isReady reports whether a workload's own status says that all its pods are updated and available.
func (w *Workload) isReady(store *cluster.Store) bool {
	o, ok := w.in(store)
	return ok && api.ResourceOf(o).IsReady(o)
}

// in returns the workload's object in a run. Each run has its own resources for custom kinds.
func (w *Workload) in(store *cluster.Store) (api.Object, bool) {
	if r := api.ResourceOf(w.object); !r.Custom {
		return store.Get(r, api.KeyOf(w.object))
	}
	_, o, exists := refs.Get(store, w.ref)
	return o, exists
}

// pinnedBy is the field that limits the nodes to which pods can go, if there is one.
func (w *Workload) pinnedBy() string {
	switch spec := api.PodSpecOf(w.object); {
	case spec.NodeName != "" && api.ResourceOf(w.object) != api.Pods:
		return "nodeName"
	case len(spec.NodeSelector) > 0 && !w.anywhere:
		return "nodeSelector"
	case spec.Affinity != nil && spec.Affinity.NodeAffinity != nil && !w.anywhere:
		return "nodeAffinity"
	}
	return ""
}

// isPassive reports whether a workload has no availability to lose. It can still block an upgrade.
func (w *Workload) isPassive() bool {
	return w.finite || w.Replicas == 0 || w.object != nil && refs.IsStub(w.object)
}
