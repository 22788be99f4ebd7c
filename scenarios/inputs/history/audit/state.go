package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// requestTimeout is kube-apiserver's --request-timeout. An entry has the time of its response, so it is at most this much after its write.
const requestTimeout = time.Minute

// State has the latest version of each object of history.Kinds.
type State struct {
	objects map[key]api.Object
	// since has the time from which each object exists, by its name. It is more exact than a creationTimestamp.
	since map[collection]map[string]time.Time
	// recent has what happened since the time turned, and in the requestTimeout before that.
	recent [2]traces
	turned time.Time
}

type key struct {
	resource        *api.Resource
	namespace, name string
}

func keyOf(o api.Object) key {
	return key{resource: api.ResourceOf(o), namespace: o.GetNamespace(), name: o.GetName()}
}

// traces are needed while entries may still overtake each other.
type traces struct {
	removed map[types.UID]bool
	// early are the writes to objects whose creations have not been seen yet.
	early map[key][]Write
}

// NewState returns the state of a cluster with some objects, which it does not change.
func NewState(start []api.Object) *State {
	s := &State{objects: map[key]api.Object{}, since: map[collection]map[string]time.Time{}}
	for _, o := range start {
		if isReplayed(api.ResourceOf(o)) {
			s.set(Version{Object: o})
		}
	}
	return s
}

// Apply returns the versions that a write leads to. There are none if the entry is stale, or lacks a body that is needed, or if the
// object is unknown and the entry does not have the whole of it. The error is a *format.Error about a malformed body.
func (s *State) Apply(w Write) ([]Version, error) {
	if !isReplayed(w.Resource) || w.lacksBody() {
		return nil, nil
	}
	if w.At.Sub(s.turned) > requestTimeout || s.recent[0].removed == nil {
		s.recent, s.turned = [2]traces{{removed: map[types.UID]bool{}, early: map[key][]Write{}}, s.recent[0]}, w.At
	}
	versions, err := s.apply(&w)
	if err != nil {
		what := fmt.Sprintf("the entry of %s for %s has a malformed body", stamp(w.At), w.Resource.ObjectName(w.Namespace, w.Name))
		return nil, &format.Error{File: w.file, Line: w.line, What: what}
	}
	return versions, nil
}

func (s *State) apply(w *Write) ([]Version, error) {
	if w.Verb == verbDeleteAll {
		return s.deleteAll(w)
	}
	var response head
	if err := decode(w.Response, &response); err != nil {
		return nil, err
	}
	if response.Kind != w.Resource.Kind {
		return s.applyRequest(w, response.Kind)
	}
	o := w.Resource.New()
	if err := decode(w.Response, o); err != nil || o.GetName() == "" {
		return nil, errMalformed
	}
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	api.NormaliseTimes(o)
	return s.applyWhole(w, o)
}

func (s *State) applyWhole(w *Write, o api.Object) (versions []Version, err error) {
	k := keyOf(o)
	old := s.objects[k]
	if s.recent[0].removed[o.GetUID()] || s.recent[1].removed[o.GetUID()] || old != nil && isOlder(o, old) {
		return nil, nil
	}
	if old != nil && !isSame(old, o) { // The entry of its deletion is late, or missing.
		versions, old = append(versions, s.set(Version{At: w.At, Object: old, Removed: true})), nil
	}
	created := old == nil && w.Subresource == "" && (w.Verb == verbCreate || w.creates)
	removed := isGone(o, w.Verb == verbDelete)
	if removed && k.resource == api.Namespaces {
		versions = append(versions, s.removeContent(k.name, w.At)...)
	}
	versions = append(versions, s.set(Version{At: w.At, Object: o, Created: created, Removed: removed, isLogged: true}))
	if old != nil || !created && w.At.Sub(o.GetCreationTimestamp().Time) > requestTimeout {
		return versions, nil
	}
	early := slices.Concat(s.recent[1].early[k], s.recent[0].early[k])
	delete(s.recent[0].early, k)
	delete(s.recent[1].early, k)
	for _, overtaking := range early {
		more, err := s.apply(&overtaking)
		if err != nil {
			return nil, err
		}
		for _, v := range more {
			v.At = w.At
			versions = append(versions, v)
		}
	}
	return versions, nil
}

// set makes a version the latest.
func (s *State) set(v Version) Version {
	k := keyOf(v.Object)
	v.old, s.objects[k] = s.objects[k], v.Object
	c := collection{resource: k.resource, namespace: k.namespace}
	if s.since[c] == nil {
		s.since[c] = map[string]time.Time{}
	}
	if v.Created {
		s.since[c][k.name] = v.At
	} else if v.old == nil {
		s.since[c][k.name] = v.Object.GetCreationTimestamp().Time
	}
	if v.Removed {
		delete(s.objects, k)
		delete(s.since[c], k.name)
		s.recent[0].removed[v.Object.GetUID()] = v.Object.GetUID() != ""
	}
	return v
}

// isOlder compares resourceVersions, which are ordered within one resource. It is false if one is unknown.
func isOlder(a, b metav1.Object) bool {
	x, errA := strconv.ParseUint(a.GetResourceVersion(), 10, 64)
	y, errB := strconv.ParseUint(b.GetResourceVersion(), 10, 64)
	return cmp.Or(errA, errB) == nil && x < y
}

// isSame compares UIDs. It is true if one is unknown.
func isSame(a, b metav1.Object) bool {
	return a.GetUID() == b.GetUID() || a.GetUID() == "" || b.GetUID() == ""
}

// isGone reports whether an API server removes an object instead of storing this version.
func isGone(o api.Object, isDeletion bool) bool {
	if namespace, ok := o.(*corev1.Namespace); ok && len(namespace.Spec.Finalizers) > 0 {
		return false
	}
	return (isDeletion || o.GetDeletionTimestamp() != nil) && len(o.GetFinalizers()) == 0 &&
		api.Deref(o.GetDeletionGracePeriodSeconds(), 0) == 0
}
