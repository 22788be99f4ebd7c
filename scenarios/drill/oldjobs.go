package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// A Job that shares a volume for one node with another workload runs only if it comes to that node. Any change can move it elsewhere.

const needsNodeOfVolume = "it runs only on the node where another workload has its volume, as in the old version"

// jobsWaitingForOldVolumes returns the Jobs and CronJobs that wait for a volume which they have shared in the same way before a change.
func jobsWaitingForOldVolumes(store *cluster.Store, before []api.Object) (all []reports.Ref) {
	isAsBefore := func(pod *corev1.Pod) bool {
		owner := health.TopOf(store, pod)
		return slices.ContainsFunc(before, func(old api.Object) bool { return refs.Of(old) == refs.Of(owner) && isPlacedAlike(old, owner) })
	}
	pods := api.Items[*corev1.Pod](store.List(api.Pods, "", nil))
	for _, pod := range pods {
		owner := health.OwnerOf(store, pod).Ref
		if owner.Kind != api.Jobs.Kind && owner.Kind != api.CronJobs.Kind {
			continue
		}
		blocks := func(holder *corev1.Pod) bool { return waitsForVolumeOf(store, pod, holder) && isAsBefore(holder) }
		if slices.ContainsFunc(pods, blocks) && isAsBefore(pod) {
			all = appendNew(all, owner)
		}
	}
	return all
}

func waitsForVolumeOf(store *cluster.Store, pod, holder *corev1.Pod) bool {
	isElsewhere := pod.Spec.NodeName != "" && pod.Spec.NodeName != holder.Spec.NodeName
	if pod.Status.Phase != corev1.PodPending || holder.Status.Phase != corev1.PodRunning || !isElsewhere {
		return false
	}
	return slices.ContainsFunc(claimsOf(pod), func(claim string) bool {
		volume := volumeOf(store, claim)
		return volume != nil && isForOneNode(volume.Spec.AccessModes) && slices.Contains(claimsOf(holder), claim)
	})
}

// isPlacedAlike reports whether two versions of a workload use the same claims, and have the same rules for their nodes.
func isPlacedAlike(old, present api.Object) bool {
	a, b := api.PodSpecOf(old), api.PodSpecOf(present)
	if a == nil || b == nil {
		return false
	}
	rules := func(s *corev1.PodSpec) corev1.PodSpec {
		return corev1.PodSpec{
			NodeName: s.NodeName, NodeSelector: s.NodeSelector, Affinity: s.Affinity, Tolerations: s.Tolerations,
			TopologySpreadConstraints: s.TopologySpreadConstraints,
			Volumes:                   usedClaims(s),
		}
	}
	return equality.Semantic.DeepEqual(rules(a), rules(b))
}

// usedClaims leaves out those that no container uses. A kubelet does not wait for them.
func usedClaims(s *corev1.PodSpec) []corev1.Volume {
	used := map[string]bool{}
	for _, c := range slices.Concat(s.InitContainers, s.Containers) {
		for _, mount := range c.VolumeMounts {
			used[mount.Name] = true
		}
		for _, device := range c.VolumeDevices {
			used[device.Name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(s.Volumes), func(v corev1.Volume) bool { return v.PersistentVolumeClaim == nil || !used[v.Name] })
}
