package refs

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// UnboundClaim returns the first claim of a pod that has no volume yet, or nil.
func UnboundClaim(store Store, pod *corev1.Pod) api.Object {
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

// Data is a Secret or a ConfigMap without which a pod does not start.
type Data struct {
	Resource *api.Resource
	Name     string
	// Keys are those that it must have.
	Keys []string
	// Volume is the name of a volume that consists of this object alone, or empty.
	Volume string
}

// NeededData returns the Secrets and ConfigMaps that a pod names and that are not optional.
func NeededData(spec *corev1.PodSpec) []Data {
	all := filesOf(spec)
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		all = slices.Concat(all, variablesOf(&c), environmentsOf(&c))
	}
	return all
}

type dataList []Data

func (l *dataList) add(d Data, optional *bool, items ...corev1.KeyToPath) {
	for _, item := range items {
		d.Keys = append(d.Keys, item.Key)
	}
	if d.Name != "" && !api.Deref(optional, false) {
		*l = append(*l, d)
	}
}

func filesOf(spec *corev1.PodSpec) (all dataList) {
	for i := range spec.Volumes {
		v := &spec.Volumes[i]
		if s := v.Secret; s != nil {
			all.add(Data{Resource: api.Secrets, Name: s.SecretName, Volume: v.Name}, s.Optional, s.Items...)
		}
		if m := v.ConfigMap; m != nil {
			all.add(Data{Resource: api.ConfigMaps, Name: m.Name, Volume: v.Name}, m.Optional, m.Items...)
		}
		for _, source := range api.Deref(v.Projected, corev1.ProjectedVolumeSource{}).Sources {
			if s := source.Secret; s != nil {
				all.add(Data{Resource: api.Secrets, Name: s.Name}, s.Optional, s.Items...)
			}
			if m := source.ConfigMap; m != nil {
				all.add(Data{Resource: api.ConfigMaps, Name: m.Name}, m.Optional, m.Items...)
			}
		}
	}
	return all
}

// variablesOf returns the sources of a container's env.
func variablesOf(c *corev1.Container) (all dataList) {
	for _, variable := range c.Env {
		from := api.Deref(variable.ValueFrom, corev1.EnvVarSource{})
		if s := from.SecretKeyRef; s != nil {
			all.add(Data{Resource: api.Secrets, Name: s.Name, Keys: []string{s.Key}}, s.Optional)
		}
		if m := from.ConfigMapKeyRef; m != nil {
			all.add(Data{Resource: api.ConfigMaps, Name: m.Name, Keys: []string{m.Key}}, m.Optional)
		}
	}
	return all
}

// environmentsOf returns the sources of a container's envFrom.
func environmentsOf(c *corev1.Container) (all dataList) {
	for _, from := range c.EnvFrom {
		if s := from.SecretRef; s != nil {
			all.add(Data{Resource: api.Secrets, Name: s.Name}, s.Optional)
		}
		if m := from.ConfigMapRef; m != nil {
			all.add(Data{Resource: api.ConfigMaps, Name: m.Name}, m.Optional)
		}
	}
	return all
}

// MissingVariables returns the first missing Secret or ConfigMap from which a container needs environment variables.
func MissingVariables(store Store, pod *corev1.Pod) reports.Ref {
	var all dataList
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		all = slices.Concat(all, environmentsOf(&c), variablesOf(&c)) // in the kubelet's order
	}
	return firstMissing(store, pod, all)
}

// MissingFiles returns the first missing Secret or ConfigMap that a volume of a pod needs.
func MissingFiles(store Store, pod *corev1.Pod) reports.Ref {
	return firstMissing(store, pod, filesOf(&pod.Spec))
}

// firstMissing returns the zero value if all objects exist.
func firstMissing(store Store, pod *corev1.Pod, all []Data) reports.Ref {
	for _, d := range all {
		key := api.Key(pod.Namespace, d.Name)
		if _, exists := store.Get(d.Resource, key); !exists {
			return To(d.Resource, key)
		}
	}
	return reports.Ref{}
}

// StubAnnotation marks an object that stands for one outside of the user's manifests. Its value is "true".
const StubAnnotation = "fauxkube.dev/stub"

// IsStub reports whether an object has StubAnnotation. Such objects are not judged.
func IsStub(o api.Object) bool { return o.GetAnnotations()[StubAnnotation] == "true" }
