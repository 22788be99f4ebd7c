package reach

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// This file leads from a changed object to the workloads that use it.

// edit has the two versions of an object. One of them may be nil.
type edit struct{ old, present api.Object }

func editsBetween(before, after []api.Object) (all []edit) {
	old := map[reports.Ref]api.Object{}
	for _, o := range before {
		old[refs.Of(o)] = o
	}
	for _, o := range after {
		if was := old[refs.Of(o)]; was == nil || !isSame(was, o) {
			all = append(all, edit{was, o})
		}
		delete(old, refs.Of(o))
	}
	for _, o := range before {
		if old[refs.Of(o)] != nil {
			all = append(all, edit{old: o})
		}
	}
	return all
}

// isSame ignores what kubectl apply records, and every status but the usage of a quota.
func isSame(a, b api.Object) bool {
	if a.GetResourceVersion() == b.GetResourceVersion() {
		return true
	}
	hasSameMeta := a.GetUID() == b.GetUID() && maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(annotationsOf(a), annotationsOf(b))
	return hasSameMeta && reflect.DeepEqual(contentOf(a), contentOf(b))
}

func annotationsOf(o api.Object) map[string]string {
	all := maps.Clone(o.GetAnnotations())
	delete(all, corev1.LastAppliedConfigAnnotation)
	return all
}

func contentOf(o api.Object) (fields map[string]json.RawMessage) {
	_ = json.Unmarshal(encode(o), &fields) // It is an object.
	delete(fields, "metadata")
	if api.ResourceOf(o) != api.ResourceQuotas {
		delete(fields, "status")
	}
	return fields
}

func encode[T any](value T) []byte {
	data, _ := json.Marshal(value) // Every stored object can be encoded.
	return data
}

// addEdit returns false if the edit can affect everything.
func (s *search) addEdit(e edit) bool {
	o := cmp.Or(e.present, e.old)
	if isBookkeeping(o) || e.old == nil && api.ResourceOf(o) == api.Namespaces {
		return true
	}
	if e.mayTakeRoom() || api.PodSpecOf(o) == nil && slices.ContainsFunc(s.objects, hasParameters) {
		return false
	}
	return (e.old == nil || s.addUsers(e.old)) && (e.present == nil || s.addUsers(e.present))
}

// isBookkeeping reports whether controllers write an object only as a result of others.
func isBookkeeping(o api.Object) bool {
	switch api.ResourceOf(o) {
	case api.ReplicaSets, api.Jobs:
		return api.ControllerOf(api.Meta(o)) != nil
	case api.ConfigMaps:
		return o.GetName() == "cluster-autoscaler-status"
	}
	return slices.Contains([]string{"ControllerRevision", "VolumeAttachment", "IPAddress"}, api.ResourceOf(o).Kind)
}

// hasParameters reports whether an object lets a policy refuse pods for the contents of other objects.
func hasParameters(o api.Object) bool {
	if api.ResourceOf(o).Group != admissionv1.GroupName {
		return false
	}
	return bytes.Contains(encode(o), []byte(`"paramKind"`))
}

// localGroups are those of add-ons whose objects have no simulated effect outside of their namespaces.
var localGroups = []string{"bitnami.com", "cert-manager.io", "external-secrets.io", "monitoring.coreos.com"}

// isLocal reports whether the objects of a kind can affect all workloads of their namespace, and no others.
func isLocal(r *api.Resource) bool {
	isOfAddOn := r.Namespaced && slices.Contains(localGroups, r.Group)
	return isOfAddOn || slices.Contains([]*api.Resource{api.Ingresses, api.NetworkPolicies, api.ResourceQuotas}, r)
}

// addUsers returns false if there is no rule for an object.
func (s *search) addUsers(o api.Object) bool {
	r := api.ResourceOf(o)
	target, _ := needs.ScaleTarget(o)
	switch {
	case r == api.Pods:
		s.add(s.matching(func(w Workload) bool { return w.hasPod(o) })...)
		s.addSelectedWith(o)
	case api.PodSpecOf(o) != nil || api.IsRollout(r):
		s.add(refs.Of(o))
	case target.Name != "": // An autoscaler can add pods during a trial.
		return false
	case selectorOf(o) != nil:
		s.add(s.selectedBy(o)...)
	case r == api.ConfigMaps && o.GetNamespace() == metav1.NamespaceSystem: // Components read these.
		return false
	case slices.Contains([]*api.Resource{api.ConfigMaps, api.Secrets, api.ServiceAccounts, api.PersistentVolumeClaims}, r):
		s.add(s.matching(func(w Workload) bool { return w.names(o) })...)
	case isLocal(r):
		s.add(s.matching(func(w Workload) bool { return w.Ref.Namespace == o.GetNamespace() })...)
	default:
		return r.Group == rbacv1.GroupName && o.GetLabels()["kubernetes.io/bootstrapping"] == "" // No program runs that needs them.
	}
	return true
}

func (w Workload) hasPod(o api.Object) bool {
	return slices.ContainsFunc(w.Pods, func(pod *corev1.Pod) bool { return pod.Name == o.GetName() && pod.Namespace == o.GetNamespace() })
}

// names reports whether any field of a workload's pods has the name of an object.
func (w Workload) names(o api.Object) bool {
	name := []byte(`"` + o.GetName() + `"`)
	return w.Ref.Namespace == o.GetNamespace() && slices.ContainsFunc(w.specs(), func(spec *corev1.PodSpec) bool {
		return bytes.Contains(encode(spec), name)
	})
}

// specs returns that of the template, and those of the pods.
func (w Workload) specs() []*corev1.PodSpec {
	all := []*corev1.PodSpec{api.PodSpecOf(w.Object)}
	for _, pod := range w.Pods {
		all = append(all, &pod.Spec)
	}
	return all
}
