package drill

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// findWorkloads lists what keeps a number of pods available, and pods that stand alone, in all namespaces. The cluster's own
// components are static pods, which belong to their nodes.
func (r *Result) findWorkloads(c *cluster.Cluster) {
	store := c.Store()
	for _, resource := range api.Resources() {
		if resource != api.Pods && !resource.HasPodTemplate() {
			continue
		}
		for _, o := range store.List(resource, "", nil) {
			by := api.ControllerOf(api.Meta(o))
			if by != nil && !r.follows(c, resource, by) {
				continue
			}
			name := nameOf(refs.Of(o))
			replicas, counts := api.ReplicasOf(o)
			if resource == api.Pods {
				replicas.Desired, counts = 1, true
			}
			pod, alone := o.(*corev1.Pod)
			switch {
			case alone && api.IsPodTerminal(pod):
				r.leaveOut(name, "it has ended")
			case !counts:
				r.leaveOut(name, "it keeps no fixed number of pods available")
			case replicas.Desired == 0:
				r.leaveOut(name, "it wants no pods")
			default:
				w := &Workload{
					Name: name, Replicas: int(replicas.Desired), object: o, ref: refs.Of(o),
					operated: by != nil, singleNode: singleNodeVolume(store, o), hasNodePools: slices.ContainsFunc(store.Resources(), karpenter.IsNodePool),
				}
				if pods := podsOf(store, o); len(pods) > 0 {
					w.budgets, w.service = budgetsOf(store, pods[0]), serviceOf(store, pods[0])
				}
				w.autoscaler, w.scaledObject = autoscalerOf(store, o)
				r.Workloads = append(r.Workloads, w)
				if w.autoscaler != "" {
					r.leaveOut(name+" under load", fmt.Sprintf("the HorizontalPodAutoscaler %s had set its replicas to %d while it was idle", w.autoscaler, w.Replicas))
				}
			}
		}
	}
}

// follows reports whether an object that another one controls is a workload of its own, because a real controller has made it for a
// custom object. It notes what else custom objects control.
func (r *Result) follows(c *cluster.Cluster, resource *api.Resource, by *metav1.OwnerReference) bool {
	isOwner := func(custom *api.Resource) bool {
		return custom.Kind == by.Kind && strings.HasPrefix(by.APIVersion, custom.GroupResource().Group+"/")
	}
	switch {
	case api.ForKind(by.APIVersion, by.Kind) != nil:
	case !slices.ContainsFunc(c.ControllerActivities(), func(a *cluster.ControllerActivity) bool { return slices.ContainsFunc(a.Handles(), isOwner) }):
		r.leaveOut("the workloads of each "+by.Kind, "the drill does not follow what a custom object controls")
	case resource == api.Pods:
		r.leaveOut("the pods of each "+by.Kind, "the drill cannot tell how many its operator wants")
	default:
		return true
	}
	return false
}

func (w *Workload) isDaemonSet() bool { return api.ResourceOf(w.object) == api.DaemonSets }

// singleNodeVolume names a volume of a workload's pod template whose claim only one node can use at a time.
func singleNodeVolume(store *cluster.Store, workload api.Object) string {
	for _, v := range api.PodSpecOf(workload).Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		o, ok := store.Get(api.PersistentVolumeClaims, api.Key(workload.GetNamespace(), v.PersistentVolumeClaim.ClaimName))
		if ok && !slices.ContainsFunc(o.(*corev1.PersistentVolumeClaim).Spec.AccessModes, func(m corev1.PersistentVolumeAccessMode) bool {
			return m == corev1.ReadWriteMany || m == corev1.ReadOnlyMany
		}) {
			return v.Name
		}
	}
	return ""
}

// podsOf lists the pods of a workload that have not ended.
func podsOf(store *cluster.Store, workload api.Object) (pods []*corev1.Pod) {
	if _, alone := workload.(*corev1.Pod); alone {
		if o, ok := store.Get(api.Pods, api.KeyOf(workload)); ok {
			pods = append(pods, o.(*corev1.Pod))
		}
		return pods
	}
	selector, err := metav1.LabelSelectorAsSelector(api.PodSelector(workload))
	if err != nil {
		return nil // The API server refuses such a workload.
	}
	for _, o := range store.List(api.Pods, workload.GetNamespace(), selector) {
		if pod := o.(*corev1.Pod); health.OwnerOf(store, pod).Ref == refs.Of(workload) && !api.IsPodTerminal(pod) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// budgetsOf lists the disruption budgets that select a pod.
func budgetsOf(store *cluster.Store, pod *corev1.Pod) (budgets []*policyv1.PodDisruptionBudget) {
	for _, o := range store.List(api.PodDisruptionBudgets, pod.Namespace, nil) {
		budget := o.(*policyv1.PodDisruptionBudget)
		selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
		if err == nil && selector.Matches(labels.Set(pod.Labels)) {
			budgets = append(budgets, budget)
		}
	}
	return budgets
}

// serviceOf names the first Service that selects a pod.
func serviceOf(store *cluster.Store, pod *corev1.Pod) string {
	for _, o := range store.List(api.Services, pod.Namespace, nil) {
		selector := o.(*corev1.Service).Spec.Selector
		if len(selector) > 0 && api.MatchesSet(selector, pod.Labels) {
			return o.GetName()
		}
	}
	return ""
}

// autoscalerOf names the HorizontalPodAutoscaler that scales a workload, and the ScaledObject that it belongs to.
func autoscalerOf(store *cluster.Store, workload api.Object) (name, scaledObject string) {
	for _, o := range store.List(api.HorizontalPodAutoscalers, workload.GetNamespace(), nil) {
		h := o.(*autoscalingv2.HorizontalPodAutoscaler)
		if target := h.Spec.ScaleTargetRef; target.Kind == api.ResourceOf(workload).Kind && target.Name == workload.GetName() {
			if keda.Owns(h) {
				scaledObject = api.ControllerOf(&h.ObjectMeta).Name
			}
			return h.Name, scaledObject
		}
	}
	return "", ""
}

// plan lists the trials. external says that the provider runs the control plane.
func (r *Result) plan(c *cluster.Cluster, external bool) []trial {
	var trials []trial
	if slices.ContainsFunc(r.Workloads, func(w *Workload) bool { return !w.isDaemonSet() }) {
		trials = r.outages(c, external)
	}
	for _, s := range r.webhookServers(c, r.Workloads) {
		trials = append(trials, trial{kind: webhookLoss, target: s.target(), do: scenarios.Wait("true"), lasts: noticed, server: s})
	}
	return append(trials, r.rollOuts()...)
}

// outages lists the trials that take nodes away from where the application runs.
func (r *Result) outages(c *cluster.Cluster, external bool) []trial {
	used := map[string]bool{}
	for _, w := range r.Workloads {
		if w.isDaemonSet() {
			r.leaveOut("loss and drain of nodes for "+w.Name, "its pods belong to their nodes")
			continue
		}
		for _, pod := range podsOf(c.Store(), w.object) {
			if pod.Spec.NodeName != "" { // The pods of an accepted workload may be pending.
				used[pod.Spec.NodeName] = true
			}
		}
	}
	var trials []trial
	zones := map[string][]string{}
	for _, o := range c.Store().List(api.Nodes, "", nil) {
		if zone := zoneOf(o.(*corev1.Node)); zone != "" {
			zones[zone] = append(zones[zone], o.GetName())
		}
	}
	for _, node := range slices.Sorted(maps.Keys(used)) {
		trials = append(trials, trial{kind: nodeLoss, target: node, do: scenarios.Nodes{Crash: []string{node}}})
	}
	if len(zones) > 1 {
		for _, zone := range slices.Sorted(maps.Keys(zones)) {
			trials = append(trials, trial{kind: zoneLoss, target: zone, do: scenarios.Nodes{Crash: zones[zone]}})
		}
	} else {
		r.leaveOut(zoneLoss, "all nodes are in one")
	}
	if external {
		r.leaveOut(leaderLoss, "the control plane is external")
	} else if i := c.EtcdLeader(); i >= 0 {
		leader := c.ControlPlane()[i].Name()
		trials = append(trials, trial{kind: leaderLoss, target: leader, do: scenarios.Nodes{Crash: []string{leader}}})
	} else {
		r.leaveOut(leaderLoss, "no member led at the end of the first run")
	}
	for _, node := range slices.Sorted(maps.Keys(used)) {
		trials = append(trials, trial{kind: drain, target: node, do: scenarios.Wait("true")}) // The step marks the time: see nodeDrain.
	}
	return trials
}

func (r *Result) rollOuts() (trials []trial) {
	for _, w := range r.Workloads {
		resource := api.ResourceOf(w.object)
		reason := heldBack(w.object)
		if w.operated {
			reason = "its operator decides that"
		}
		if reason != "" {
			r.leaveOut(rollOut+" of "+w.Name, reason)
			continue
		}
		line := fmt.Sprintf("rollout restart %s/%s -n %s", strings.ToLower(resource.Kind), w.object.GetName(), w.object.GetNamespace())
		trials = append(trials, trial{kind: rollOut, target: w.Name, do: kubectl(line), only: w})
	}
	return trials
}

// heldBack says why a restart would not replace all pods of a workload by itself.
func heldBack(workload api.Object) string {
	switch o := workload.(type) {
	case *appsv1.Deployment:
		if o.Spec.Paused {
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

func kubectl(line string) scenarios.Kubectl {
	return scenarios.Kubectl{Commands: format.Commands{line}}
}

// zoneOf is the zone that a node is in.
func zoneOf(n *corev1.Node) string {
	return cmp.Or(n.Labels[corev1.LabelTopologyZone], n.Labels[corev1.LabelFailureDomainBetaZone])
}
