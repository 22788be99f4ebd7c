package twin

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Controllers put these two objects into every namespace. A dump that lacks one does not have all objects of its kind.
const (
	defaultAccount = "default"
	rootCA         = "kube-root-ca.crt"
)

// apiServerPort is that of the simulated API servers.
const apiServerPort = 6443

// assumeReferences adds the objects that pods and templates name and the dump lacks. An object is left missing if the dump has all of its
// kind: then new pods fail in the real cluster too.
func (b *builder) assumeReferences() {
	for _, o := range registry.SystemObjects(apiServerPort) {
		if get[api.Object](b, api.ResourceOf(o), o.GetNamespace(), o.GetName()) == nil {
			add(b, o)
		}
	}
	for r, marker := range map[*api.Resource]string{api.ServiceAccounts: defaultAccount, api.ConfigMaps: rootCA} { //sim:unordered independent sets
		for _, namespace := range api.SortedKeys(b.dumped[r]) {
			b.dumped[r][namespace] = get[api.Object](b, r, namespace, marker) != nil
		}
	}
	for _, pod := range b.Pods { // Pods come first, because they have the values of their classes.
		if !api.IsPodTerminal(pod) && !isMirror(pod) {
			b.assumeFor(pod, &pod.Spec)
		}
	}
	for _, o := range b.workloads() {
		if isIdle(o) {
			continue
		}
		b.assumeFor(o, api.PodSpecOf(o))
	}
	for _, pod := range b.Pods {
		if pod.Spec.Priority == nil {
			pod.Spec.Priority = new(int32(0))
			if class := get[*schedulingv1.PriorityClass](b, api.PriorityClasses, "", pod.Spec.PriorityClassName); class != nil {
				pod.Spec.Priority, pod.Spec.PreemptionPolicy = &class.Value, class.PreemptionPolicy
			}
		}
	}
}

func (b *builder) assumeFor(user api.Object, spec *corev1.PodSpec) {
	in := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: user.GetNamespace(), Name: name}
	}
	if name := spec.ServiceAccountName; name != "" && name != defaultAccount && b.lacks(api.ServiceAccounts, user, name) {
		assume(b, &corev1.ServiceAccount{ObjectMeta: in(name)})
	}
	if name := spec.PriorityClassName; name != "" && b.lacks(api.PriorityClasses, user, name) {
		assume(b, &schedulingv1.PriorityClass{ObjectMeta: in(name), Value: api.Deref(spec.Priority, 0), PreemptionPolicy: spec.PreemptionPolicy})
	}
	if name := api.Deref(spec.RuntimeClassName, ""); name != "" && b.lacks(api.RuntimeClasses, user, name) {
		class := &nodev1.RuntimeClass{ObjectMeta: in(name), Handler: "assumed"}
		if len(spec.Overhead) > 0 {
			class.Overhead = &nodev1.Overhead{PodFixed: spec.Overhead}
		}
		assume(b, class)
	}
	for _, s := range spec.ImagePullSecrets {
		if s.Name != "" && get[api.Object](b, api.Secrets, user.GetNamespace(), s.Name) == nil && !b.complete(api.Secrets, user.GetNamespace()) {
			assume(b, &corev1.Secret{ObjectMeta: in(s.Name), Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{corev1.DockerConfigJsonKey: []byte("{}")}})
		}
	}
	for _, d := range refs.NeededData(spec) {
		switch {
		case d.Resource == api.ConfigMaps && d.Name == rootCA:
			continue
		case !b.lacks(d.Resource, user, d.Name):
		case d.Resource == api.Secrets:
			assume(b, &corev1.Secret{ObjectMeta: in(d.Name)})
		default:
			assume(b, &corev1.ConfigMap{ObjectMeta: in(d.Name)})
		}
		b.addKeys(get[api.Object](b, d.Resource, user.GetNamespace(), d.Name), d.Keys)
	}
}

// lacks reports whether an object must be assumed. It notes a user of one that is known not to exist.
func (b *builder) lacks(r *api.Resource, user api.Object, name string) bool {
	if get[api.Object](b, r, user.GetNamespace(), name) != nil {
		return false
	}
	if b.Replay != nil { // It may have been created later. The recorded times say whether the pods have started.
		return true
	}
	// Other dumps often have just some Secrets, such as those of one type.
	if !b.complete(r, user.GetNamespace()) || !b.exhaustive && (r == api.Secrets || !r.Namespaced) {
		return true
	}
	if api.ResourceOf(user) != api.Pods {
		b.note(reallyMissing, b.topOf(user))
	}
	return false
}

// addKeys adds keys to a Secret or ConfigMap that was assumed or dumped without data, or that may have changed later. o may be nil.
func (b *builder) addKeys(o api.Object, keys []string) {
	const placeholder = "assumed"
	for _, key := range keys {
		switch o := o.(type) {
		case *corev1.Secret:
			if _, has := o.Data[key]; !has && (len(o.Data) == 0 || b.filled[o.UID] || b.Replay != nil) {
				o.Data, b.filled[o.UID] = withEntry(o.Data, key, []byte(placeholder)), true
			}
		case *corev1.ConfigMap:
			if _, has := o.Data[key]; !has && (len(o.Data)+len(o.BinaryData) == 0 || b.filled[o.UID] || b.Replay != nil) {
				o.Data, b.filled[o.UID] = api.With(o.Data, key, placeholder), true
			}
		}
	}
}

func withEntry(m map[string][]byte, key string, value []byte) map[string][]byte {
	out := map[string][]byte{key: value}
	maps.Copy(out, m)
	return out
}

// assumeNamespaces adds the namespaces that objects are in, and what controllers put into each.
func (b *builder) assumeNamespaces() {
	used := map[string]bool{}
	for _, o := range b.uids { //sim:unordered builds a set
		used[o.GetNamespace()] = true
	}
	for _, name := range api.SortedKeys(used) {
		if name != "" && b.objects[api.Namespaces][name] == nil {
			assume(b, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
		}
	}
	for _, n := range all[*corev1.Namespace](b, api.Namespaces) {
		if n.DeletionTimestamp != nil {
			n.Status.Phase = corev1.NamespaceTerminating
			continue
		}
		if n.Status.Phase = corev1.NamespaceActive; !slices.Contains(n.Spec.Finalizers, corev1.FinalizerKubernetes) {
			n.Spec.Finalizers = api.Append(n.Spec.Finalizers, corev1.FinalizerKubernetes)
		}
		if get[api.Object](b, api.ServiceAccounts, n.Name, defaultAccount) == nil {
			add(b, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: n.Name, Name: defaultAccount}})
		}
		if get[api.Object](b, api.ConfigMaps, n.Name, rootCA) == nil {
			add(b, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: n.Name, Name: rootCA}, Data: map[string]string{"ca.crt": ""}})
		}
	}
}
