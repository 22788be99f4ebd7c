package needs

import (
	"cmp"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	resourcev1 "k8s.io/api/resource/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Need is an object that does not exist, and without which others cannot work.
type Need struct {
	// Object has just enough for all users.
	Object api.Object
	// Volume is nil unless Object is a claim that comes with its volume.
	Volume *corev1.PersistentVolume
	Users  []reports.Ref
}

// Objects returns the objects that meet the need.
func (n *Need) Objects() []api.Object {
	if n.Volume == nil {
		return []api.Object{n.Object}
	}
	return []api.Object{n.Object, n.Volume}
}

// Keys returns the sorted keys that the users read, if the object is a Secret or a ConfigMap.
func (n *Need) Keys() []string {
	if data := dataOf(n.Object); data != nil {
		return api.SortedKeys(*data)
	}
	return nil
}

// DropKeysOf removes the keys that an existing Secret or ConfigMap has.
func (n *Need) DropKeysOf(existing api.Object) {
	var keys []string
	switch o := existing.(type) {
	case *corev1.Secret:
		keys = append(api.SortedKeys(o.Data), api.SortedKeys(o.StringData)...)
	case *corev1.ConfigMap:
		keys = append(api.SortedKeys(o.Data), api.SortedKeys(o.BinaryData)...)
	}
	for _, key := range keys {
		delete(*dataOf(n.Object), key)
	}
}

func dataOf(o api.Object) *map[string]string {
	switch o := o.(type) {
	case *corev1.Secret:
		return &o.StringData
	case *corev1.ConfigMap:
		return &o.Data
	}
	return nil
}

// List collects needs.
type List struct {
	// Has reports whether an object exists or will exist.
	Has func(reports.Ref) bool
	// All is in the order of first use.
	All []*Need

	// sharesClaims gives each claim a volume that all nodes can use at once.
	sharesClaims bool
	byRef        map[reports.Ref]*Need
}

// need records that a user needs an object with the name of o. It returns the need's object, which is o the first time. If the object
// exists, it records nothing and returns o.
func need[T api.Object](l *List, user api.Object, o T) T {
	ref := refs.Of(o)
	n := l.byRef[ref]
	if n == nil {
		if ref.Name == "" || l.Has(ref) {
			return o
		}
		if l.byRef == nil {
			l.byRef = map[reports.Ref]*Need{}
		}
		n = &Need{Object: o}
		l.byRef[ref] = n
		l.All = append(l.All, n)
	}
	n.Users = withUser(n.Users, user)
	return n.Object.(T)
}

// withUser adds a user to a list. The needs of one user are added in a row.
func withUser(users []reports.Ref, user api.Object) []reports.Ref {
	if user == nil || len(users) > 0 && users[len(users)-1] == refs.Of(user) {
		return users
	}
	return append(users, refs.Of(user))
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }

func beside(user api.Object, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: user.GetNamespace(), Name: name}
}

// AddNamespace adds a namespace. user may be nil.
func (l *List) AddNamespace(user api.Object, name string) {
	need(l, user, &corev1.Namespace{ObjectMeta: named(name)})
}

// Add adds what a claim or the pods of an object need.
func (l *List) Add(user api.Object) {
	switch o := user.(type) {
	case *corev1.PersistentVolumeClaim:
		l.addStorage(user, o)
	case *appsv1.StatefulSet:
		for i := range o.Spec.VolumeClaimTemplates {
			l.addStorage(user, &o.Spec.VolumeClaimTemplates[i])
		}
	}
	spec := api.PodSpecOf(user)
	if spec == nil {
		return
	}
	l.addAdmitted(user, spec)
	l.addData(user, spec)
	l.addClaims(user, spec)
	for _, c := range spec.ResourceClaims {
		need(l, user, &resourcev1.ResourceClaim{ObjectMeta: beside(user, api.Deref(c.ResourceClaimName, ""))})
		need(l, user, &resourcev1.ResourceClaimTemplate{ObjectMeta: beside(user, api.Deref(c.ResourceClaimTemplateName, ""))})
	}
}

// addAdmitted adds the objects without which the API server refuses a pod.
func (l *List) addAdmitted(user api.Object, spec *corev1.PodSpec) {
	if name := cmp.Or(spec.ServiceAccountName, spec.DeprecatedServiceAccount); name != "default" {
		need(l, user, &corev1.ServiceAccount{ObjectMeta: beside(user, name)})
	}
	if name := spec.PriorityClassName; !strings.HasPrefix(name, "system-") {
		need(l, user, &schedulingv1.PriorityClass{
			ObjectMeta: named(name), Value: api.Deref(spec.Priority, 0), PreemptionPolicy: spec.PreemptionPolicy,
		})
	}
	class := need(l, user, &nodev1.RuntimeClass{ObjectMeta: named(api.Deref(spec.RuntimeClassName, "")), Handler: "assumed"})
	if len(spec.Overhead) > 0 {
		class.Overhead = &nodev1.Overhead{PodFixed: spec.Overhead}
	}
}

// addData adds Secrets and ConfigMaps. Their values are empty.
func (l *List) addData(user api.Object, spec *corev1.PodSpec) {
	for _, d := range refs.NeededData(spec) {
		var o api.Object
		switch {
		case d.Resource == api.Secrets:
			o = need(l, user, &corev1.Secret{ObjectMeta: beside(user, d.Name)})
		case d.Name != "kube-root-ca.crt":
			o = need(l, user, &corev1.ConfigMap{ObjectMeta: beside(user, d.Name)})
		default:
			continue
		}
		keys, data := d.Keys, dataOf(o)
		if len(keys) == 0 {
			keys = mountedKeys(spec, d)
		}
		for _, key := range keys {
			*data = api.With(*data, key, "")
		}
	}
}

// mountedKeys returns the keys that containers mount one by one, with subPath.
func mountedKeys(spec *corev1.PodSpec, d refs.Data) (keys []string) {
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, m := range c.VolumeMounts {
			key := path.Clean(m.SubPath)
			if m.Name == d.Volume && len(validation.IsConfigMapKey(key)) == 0 {
				keys = append(keys, key)
			}
		}
	}
	return keys
}
