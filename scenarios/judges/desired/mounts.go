package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// mounts has the key of a pod that has used a claim, by the key of the claim.
type mounts map[string]string

// isMounted reports whether a pod uses a claim. It searches all pods only if the last known user is none any more.
func (t *Tracker) isMounted(claim *corev1.PersistentVolumeClaim) bool {
	store, key := t.Cluster.Store(), api.KeyOf(claim)
	if pod, exists := store.Get(api.Pods, t.mounts[key]); exists && api.UsesClaim(api.PodSpecOf(pod), claim.Name) {
		return true
	}
	for _, pod := range store.List(api.Pods, claim.Namespace, nil) {
		if api.UsesClaim(api.PodSpecOf(pod), claim.Name) {
			t.mounts.note(pod.(*corev1.Pod))
			return true
		}
	}
	return false
}

// note records the claims of a pod.
func (m mounts) note(pod *corev1.Pod) {
	for i := range pod.Spec.Volumes {
		if name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i]); name != "" {
			m[api.Key(pod.Namespace, name)] = api.KeyOf(pod)
		}
	}
}
