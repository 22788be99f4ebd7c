package knownbugs

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

func (r *Record) followPod(change *cluster.Change) {
	old, _ := change.Old.(*corev1.Pod)
	pod, _ := change.New.(*corev1.Pod)
	if old != nil && pod != nil && old.Spec.NodeName == "" && pod.Spec.NodeName != "" && r.lacksClaim(pod) {
		r.met[StaleClaim] = true
	}
	if place, is := failedDaemon(old); is {
		r.failed[place]--
	}
	if place, is := failedDaemon(pod); is {
		r.failed[place]++
		r.met[DaemonSetFlood] = r.met[DaemonSetFlood] || r.failed[place] >= floodPods && r.surges(pod)
	}
}

// lacksClaim reports whether a pod was placed for a claim that has been deleted. A scheduler waits until the present claim is bound.
func (r *Record) lacksClaim(pod *corev1.Pod) bool {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		key := api.Key(pod.Namespace, name)
		found, _ := r.cluster.Store().Get(api.PersistentVolumeClaims, key)
		claim, exists := found.(*corev1.PersistentVolumeClaim)
		_, wasDeleted := r.deleted[object{api.PersistentVolumeClaims, key}]
		if exists && claim.DeletionTimestamp != nil || wasDeleted && (!exists || claim.Spec.VolumeName == "") {
			return true
		}
	}
	return false
}

// floodPods is how many failed pods of a node take over two minutes to delete, because the back-off doubles from 1 s.
const floodPods = 8

type daemonsOfNode struct {
	set  types.UID
	node string
}

func failedDaemon(pod *corev1.Pod) (place daemonsOfNode, is bool) {
	if pod == nil || pod.Status.Phase != corev1.PodFailed {
		return place, false
	}
	owner := api.ControllerOf(&pod.ObjectMeta)
	if owner == nil || owner.Kind != api.DaemonSets.Kind {
		return place, false
	}
	return daemonsOfNode{owner.UID, pod.Spec.NodeName}, true
}

// surges reports whether the DaemonSet of a pod has maxSurge.
func (r *Record) surges(pod *corev1.Pod) bool {
	found, _ := r.cluster.Store().Get(api.DaemonSets, api.Key(pod.Namespace, api.ControllerOf(&pod.ObjectMeta).Name))
	set, exists := found.(*appsv1.DaemonSet)
	if !exists || set.Spec.UpdateStrategy.RollingUpdate == nil {
		return false
	}
	surge, err := intstr.GetScaledValueFromIntOrPercent(set.Spec.UpdateStrategy.RollingUpdate.MaxSurge, 1, true)
	return err == nil && surge > 0
}
