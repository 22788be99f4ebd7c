package audit

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// collection names the objects of one kind in one namespace.
type collection struct {
	resource  *api.Resource
	namespace string
}

// Selector returns a test for the objects that a deletecollection covers, among those of its kind and namespace.
// It returns nil if the entry does not show which they are.
func (w *Write) Selector() func(api.Object) bool {
	// Cloud Logging omits the address. The namespace controller never sends a selector.
	if w.lacksAddress && !strings.HasSuffix(w.User, ":kube-system:namespace-controller") || w.query.Has("limit") {
		return nil
	}
	byLabel, errLabels := labels.Parse(w.query.Get("labelSelector"))
	byField, errFields := fields.ParseSelector(w.query.Get("fieldSelector"))
	if cmp.Or(errLabels, errFields) != nil {
		return nil
	}
	known := fieldsOf(w.Resource.New())
	if slices.ContainsFunc(byField.Requirements(), func(r fields.Requirement) bool { return !known.Has(r.Field) }) {
		return nil
	}
	return func(o api.Object) bool {
		return byLabel.Matches(labels.Set(o.GetLabels())) && byField.Matches(fieldsOf(o))
	}
}

// fieldsOf returns the fields by which deletions usually select.
func fieldsOf(o api.Object) fields.Set {
	set := fields.Set{"metadata.name": o.GetName(), "metadata.namespace": o.GetNamespace()}
	if pod, isPod := o.(*corev1.Pod); isPod {
		set["spec.nodeName"], set["status.phase"] = pod.Spec.NodeName, string(pod.Status.Phase)
	}
	return set
}

// deleteAll applies a deletecollection. Its response lists the objects as they were before. Without a response, it deletes those that
// match its selectors and existed when the request arrived.
func (s *State) deleteAll(w *Write) (versions []Version, _ error) {
	var list metav1.PartialObjectMetadataList
	if err := decode(w.Response, &list); err != nil {
		return nil, err
	}
	var deleted []api.Object
	for _, item := range list.Items {
		if old := s.objects[key{resource: w.Resource, namespace: item.Namespace, name: item.Name}]; old != nil && isSame(old, &item) {
			deleted = append(deleted, old)
		}
	}
	if w.Response == nil {
		selects, all := w.Selector(), s.existing(collection{resource: w.Resource, namespace: w.Namespace}, cmp.Or(w.received, w.At))
		deleted = slices.DeleteFunc(all, func(o api.Object) bool { return !selects(o) })
	}
	for _, old := range deleted {
		o := api.ShallowCopy(old)
		markDeleted(o, w)
		versions = append(versions, s.set(Version{At: w.At, Object: o, Removed: isGone(o, true)}))
	}
	return versions, nil
}

// removeContent removes the objects of a namespace that is gone.
func (s *State) removeContent(namespace string, at time.Time) (versions []Version) {
	for _, r := range slices.Backward(replayed) {
		for _, o := range s.existing(collection{resource: r, namespace: namespace}, at) {
			versions = append(versions, s.set(Version{At: at, Object: o, Removed: true}))
		}
	}
	return versions
}

// existing returns the objects of a collection that already existed at a time, in the order of their names.
func (s *State) existing(c collection, at time.Time) (objects []api.Object) {
	for _, name := range api.SortedKeys(s.since[c]) {
		if !s.since[c][name].After(at) {
			objects = append(objects, s.objects[key{resource: c.resource, namespace: c.namespace, name: name}])
		}
	}
	return objects
}
