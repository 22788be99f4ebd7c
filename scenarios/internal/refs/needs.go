package refs

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// UnboundClaim returns the first claim of a pod that has no volume yet, or nil.
func UnboundClaim(store *cluster.Store, pod *corev1.Pod) api.Object {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		if o, ok := store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name)); ok && !api.PersistentVolumeClaims.IsReady(o) {
			return o
		}
	}
	return nil
}

// MissingVariables returns the first missing Secret or ConfigMap from which a container needs environment variables.
func MissingVariables(store *cluster.Store, pod *corev1.Pod) (first reports.Ref) {
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range list {
			for _, from := range list[i].EnvFrom {
				if s := from.SecretRef; s != nil {
					first = cmp.Or(first, missing(store, api.Secrets, pod, s.Name, s.Optional))
				}
				if m := from.ConfigMapRef; m != nil {
					first = cmp.Or(first, missing(store, api.ConfigMaps, pod, m.Name, m.Optional))
				}
			}
			for _, variable := range list[i].Env {
				from := api.Deref(variable.ValueFrom, corev1.EnvVarSource{})
				if s := from.SecretKeyRef; s != nil {
					first = cmp.Or(first, missing(store, api.Secrets, pod, s.Name, s.Optional))
				}
				if m := from.ConfigMapKeyRef; m != nil {
					first = cmp.Or(first, missing(store, api.ConfigMaps, pod, m.Name, m.Optional))
				}
			}
		}
	}
	return first
}

// MissingFiles returns the first missing Secret or ConfigMap that a volume of a pod needs.
func MissingFiles(store *cluster.Store, pod *corev1.Pod) (first reports.Ref) {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if s := v.Secret; s != nil {
			first = cmp.Or(first, missing(store, api.Secrets, pod, s.SecretName, s.Optional))
		}
		if m := v.ConfigMap; m != nil {
			first = cmp.Or(first, missing(store, api.ConfigMaps, pod, m.Name, m.Optional))
		}
		for _, source := range api.Deref(v.Projected, corev1.ProjectedVolumeSource{}).Sources {
			if s := source.Secret; s != nil {
				first = cmp.Or(first, missing(store, api.Secrets, pod, s.Name, s.Optional))
			}
			if m := source.ConfigMap; m != nil {
				first = cmp.Or(first, missing(store, api.ConfigMaps, pod, m.Name, m.Optional))
			}
		}
	}
	return first
}

// missing returns an object that a pod requires if it does not exist, and otherwise the zero value.
func missing(store *cluster.Store, r *api.Resource, pod *corev1.Pod, name string, optional *bool) reports.Ref {
	if _, exists := store.Get(r, api.Key(pod.Namespace, name)); exists || api.Deref(optional, false) {
		return reports.Ref{}
	}
	return To(r, api.Key(pod.Namespace, name))
}
