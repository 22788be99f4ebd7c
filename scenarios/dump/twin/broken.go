package twin

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// stuckFinalizer stands for whatever has kept an object from being deleted in the real cluster.
const stuckFinalizer = "fauxkube.dev/stuck-at-import"

// findBroken lists what did not work. It needs the statuses of the dump, so it comes before recount.
func (b *builder) findBroken() {
	for _, n := range b.Nodes {
		if !api.IsNodeReady(n) {
			b.broken(n, NodeNotReady, api.NodeCondition(n, corev1.NodeReady).Reason)
		}
	}
	for _, o := range b.workloads() {
		if job, ok := o.(*batchv1.Job); ok && ending(job) != nil && ending(job).Type == batchv1.JobFailed {
			b.broken(o, JobFailed, ending(job).Reason)
		} else if b.topOf(o) == o {
			b.checkReplicas(o)
		}
	}
	for _, pod := range b.Pods {
		b.checkPod(pod)
	}
	for _, claim := range all[*corev1.PersistentVolumeClaim](b, api.PersistentVolumeClaims) {
		class := get[*storagev1.StorageClass](b, api.StorageClasses, "", claims.Class(claim))
		waitsForPod := class != nil && api.Deref(class.VolumeBindingMode, "") == storagev1.VolumeBindingWaitForFirstConsumer || !claims.HasClass(claim) && !b.complete(api.StorageClasses, "")
		if claim.Status.Phase != corev1.ClaimBound && (!waitsForPod || claim.Spec.VolumeName != "" || b.complete(api.Pods, claim.Namespace)) {
			b.broken(claim, ClaimUnbound, "")
		}
	}
	b.checkServices()
	for _, n := range all[*corev1.Namespace](b, api.Namespaces) {
		if b.overdue(n.DeletionTimestamp) {
			n.Finalizers = api.Append(n.Finalizers, stuckFinalizer)
			b.broken(n, StuckTerminating, "")
		}
	}
}

func (b *builder) broken(o api.Object, reason reports.Reason, detail string) *Broken {
	b.Broken = append(b.Broken, Broken{Object: refs.Of(o), Reason: reason, Detail: detail})
	return &b.Broken[len(b.Broken)-1]
}

// checkReplicas compares the pods that a workload wants with those that were ready.
func (b *builder) checkReplicas(o api.Object) {
	var desired, claimed, claimedReady int32
	var observed int64
	switch o := o.(type) {
	case *appsv1.Deployment:
		desired, claimed, claimedReady, observed = *o.Spec.Replicas, o.Status.Replicas, o.Status.ReadyReplicas, o.Status.ObservedGeneration
	case *appsv1.ReplicaSet:
		desired, claimed, claimedReady, observed = *o.Spec.Replicas, o.Status.Replicas, o.Status.ReadyReplicas, o.Status.ObservedGeneration
	case *corev1.ReplicationController:
		desired, claimed, claimedReady, observed = *o.Spec.Replicas, o.Status.Replicas, o.Status.ReadyReplicas, o.Status.ObservedGeneration
	case *appsv1.StatefulSet:
		desired, claimed, claimedReady, observed = *o.Spec.Replicas, o.Status.Replicas, o.Status.ReadyReplicas, o.Status.ObservedGeneration
	case *appsv1.DaemonSet:
		desired, claimed, claimedReady, observed = o.Status.DesiredNumberScheduled, o.Status.CurrentNumberScheduled, o.Status.NumberReady, o.Status.ObservedGeneration
	default:
		return
	}
	pods := b.podsOf(o)
	ready, hasStatus := count(pods, 0, b.Time).ready, observed != 0 || claimed != 0
	for _, pod := range pods {
		if pod.Status.Phase == "" { // It starts with the twin.
			ready++
		}
	}
	if have := int32(len(pods)); have < min(desired, claimed) || have < desired && !hasStatus {
		b.note(podsNotDumped, o)
		if ready = max(ready, claimedReady); !hasStatus {
			ready += desired - have
		}
	}
	if api.ResourceOf(o) == api.DaemonSets && !hasStatus {
		desired = int32(len(active(pods)))
	}
	if ready < desired && o.GetDeletionTimestamp() == nil {
		short := b.broken(o, ShortOfReplicas, "")
		short.Ready, short.Desired = ready, desired
	}
}

func (b *builder) checkPod(pod *corev1.Pod) {
	var found *Broken
	switch node := b.nodeOf(pod); {
	case b.overdue(pod.DeletionTimestamp):
		if len(pod.Finalizers) == 0 && node != nil && api.IsNodeReady(node) {
			pod.Finalizers = []string{stuckFinalizer}
		}
		found = b.broken(pod, StuckTerminating, "")
	case pod.Status.Phase == corev1.PodFailed && api.ControllerOf(&pod.ObjectMeta) == nil:
		found = b.broken(pod, PodNotReady, cmp.Or(pod.Status.Reason, string(corev1.PodFailed)))
	case !api.IsPodActive(pod) || pod.Status.Phase == "":
	case pod.Spec.NodeName == "":
		if c := api.PodCondition(pod, corev1.PodScheduled); c != nil {
			found = b.broken(pod, PodPending, c.Reason)
		} else if !b.statusless[pod.UID] {
			found = b.broken(pod, PodPending, "")
		}
	case !api.IsPodReady(pod):
		found = b.broken(pod, PodNotReady, waitingReason(pod))
	case node != nil && !api.IsNodeReady(node):
		found = b.broken(pod, PodNotReady, string(NodeNotReady))
	}
	if owner := b.controllerOf(pod); found != nil && owner != nil && createsPods(api.ResourceOf(owner)) {
		found.Workload = refs.Of(b.topOf(owner))
	}
}

func waitingReason(pod *corev1.Pod) string {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if s.State.Waiting != nil {
			return s.State.Waiting.Reason
		}
	}
	return ""
}

// checkServices finds the Services that selected no ready pod.
func (b *builder) checkServices() {
	type label struct{ namespace, key, value string }
	ready := map[label][]map[string]string{} // the labels of pods that are ready, or will be
	index := func(namespace string, labels map[string]string) {
		for key, value := range labels { //sim:unordered builds an index
			if l := (label{namespace, key, value}); b.selectingKeys[[2]string{namespace, key}] {
				ready[l] = append(ready[l], labels)
			}
		}
	}
	b.selectingKeys = b.findSelectingKeys()
	for _, pod := range b.Pods {
		if api.IsPodActive(pod) && (api.IsPodReady(pod) || pod.Status.Phase == "" || b.statusless[pod.UID]) {
			index(pod.Namespace, pod.Labels)
		}
	}
	for _, ref := range b.noted[podsNotDumped] {
		index(ref.Namespace, api.PodTemplate(get[api.Object](b, api.ForName(ref.Kind), ref.Namespace, ref.Name)).Labels)
	}
	for _, s := range all[*corev1.Service](b, api.Services) {
		if len(s.Spec.Selector) == 0 || s.Spec.Type == corev1.ServiceTypeExternalName || !b.knowsEndpoints(s) {
			continue
		}
		var fewest []map[string]string
		for i, key := range api.SortedKeys(s.Spec.Selector) {
			if with := ready[label{s.Namespace, key, s.Spec.Selector[key]}]; i == 0 || len(with) < len(fewest) {
				fewest = with
			}
		}
		if !slices.ContainsFunc(fewest, func(labels map[string]string) bool { return api.MatchesSet(s.Spec.Selector, labels) }) {
			b.broken(s, WithoutEndpoints, "")
		}
	}
}

// knowsEndpoints reports whether the dump would have the pods of a Service.
func (b *builder) knowsEndpoints(s *corev1.Service) bool {
	return b.dump.Covers(api.Pods.GroupKind()) || b.complete(api.Pods, s.Namespace)
}
