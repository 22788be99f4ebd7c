package rewind

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history/audit"
)

type key struct {
	kind            *api.Resource
	namespace, name string
}

func keyOf(o api.Object) key {
	return key{kind: api.ResourceOf(o), namespace: o.GetNamespace(), name: o.GetName()}
}

// track is what the writes after the time show of the object that had a name then.
type track struct {
	// first is its first whole version, and edit the write that led to it, if that was one of the object itself.
	first   api.Object
	firstAt time.Time
	edit    *edit
	// observed is the first version in which the controller has seen the edit.
	observed api.Object
	// blind says that the object was changed before first, by a write of which the log has no body.
	blind bool
	// These say what was done to the object up to first. confirmed is a kubelet's deletion, which only ends one that was asked for.
	scaled, bound, started, ended, deleted, confirmed bool
	// ready is the condition Ready in the first patch of the status that has one.
	ready *metav1.Condition
	// replaced says that an object of this name was created, which has the UID successor. Later writes are about that one.
	replaced  bool
	successor types.UID
}

// scan is what is kept of a log. Of an object that was created after the time, that is only its name.
type scan struct {
	// since is the time, and until that of the later dump.
	since, until time.Time
	// begin and end are the times of the first and the last write.
	begin, end time.Time
	// state follows the writes before the time, and before has their result.
	state  *audit.State
	before map[key]api.Object
	tracks map[key]*track
	// unlisted has the deletecollections of replayed kinds whose responses the log lacks. Their keys have no name.
	unlisted map[key][]audit.Write
}

// isLate reports whether a timestamp of an object is not before the time.
func (s *scan) isLate(t metav1.Time) bool { return !t.Time.Before(s.since) }

// mayBeLate is isLate for something that an entry after the time has written. Timestamps have whole seconds.
func (s *scan) mayBeLate(t metav1.Time) bool { return !t.Time.Before(s.since.Truncate(time.Second)) }

// isDerived reports whether the objects of a kind only follow from others, so that a twin needs no earlier version of them.
func isDerived(r *api.Resource) bool {
	switch r {
	case api.Events, api.EventsV1, api.Leases, api.Endpoints, api.EndpointSlices, api.ControllerRevisions, api.CSINodes,
		api.VolumeAttachments, api.CSIStorageCapacities, api.IPAddresses, api.CertificateSigningRequests:
		return true
	}
	return !r.IsStored()
}

func (s *scan) see(w audit.Write) error {
	if s.end = w.At; s.begin.IsZero() {
		s.begin = w.At
	}
	switch {
	case w.Resource == nil || isDerived(w.Resource):
		return nil
	case w.At.Before(s.since):
		return s.seeEarlier(w)
	case w.At.After(s.until) && !slices.Contains(history.Kinds(), w.Resource):
		return nil
	}
	if s.state = nil; w.Verb == "deletecollection" {
		s.seeCollection(w)
		return nil
	}
	k := key{kind: w.Resource, namespace: w.Namespace, name: w.Name}
	if t := s.tracks[k]; t != nil && !t.needsBody(w) {
		s.note(k, w, nil)
		return nil
	}
	// A state that knows no objects gives only the versions that the entry has in whole.
	versions, err := audit.NewState(nil).Apply(w)
	for _, v := range versions {
		s.note(keyOf(v.Object), w, v.Object)
	}
	if len(versions) == 0 && w.Name != "" {
		s.note(k, w, nil)
	}
	return err
}

func (s *scan) seeEarlier(w audit.Write) error {
	versions, err := s.state.Apply(w)
	for _, v := range versions {
		if s.before[keyOf(v.Object)] = v.Object; v.Removed {
			delete(s.before, keyOf(v.Object))
		}
	}
	return err
}

// seeCollection takes the deletion of many objects, as of those in a namespace. Its response lists them.
func (s *scan) seeCollection(w audit.Write) {
	if k := (key{kind: w.Resource, namespace: w.Namespace}); w.Response == nil && slices.Contains(history.Kinds(), w.Resource) {
		s.unlisted[k] = append(s.unlisted[k], w)
	}
	var list struct{ Items []json.RawMessage }
	_ = json.Unmarshal(w.Response, &list) // audit.State reports a malformed list when the history is recorded.
	for _, item := range list.Items {
		o := w.Resource.New()
		if err := json.Unmarshal(item, o); err != nil {
			s.note(keyOf(o), w, nil)
			continue
		}
		o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		o.SetManagedFields(nil)
		api.NormaliseTimes(o)
		s.note(keyOf(o), w, o)
	}
}

func (t *track) needsBody(w audit.Write) bool {
	awaitsController := t.edit != nil && t.observed == nil && (w.Resource == api.Deployments || w.Resource == api.StatefulSets)
	return !t.replaced && (t.first == nil || awaitsController || w.Verb == "create" || t.precedesFirst(w))
}

// precedesFirst reports whether the entry of a write was overtaken by that of the first body. An entry has the time of its response, which
// is at most kube-apiserver's --request-timeout after the write.
func (t *track) precedesFirst(w audit.Write) bool {
	var response struct {
		Metadata struct{ ResourceVersion string }
	}
	if w.At.Sub(t.firstAt) > time.Minute || json.Unmarshal(w.Response, &response) != nil {
		return false
	}
	version := api.ParseRV(response.Metadata.ResourceVersion)
	return version > 0 && version < api.ParseRV(t.first.GetResourceVersion())
}

// note adds a write to a track. body is the version that it led to, or nil.
func (s *scan) note(k key, w audit.Write, body api.Object) {
	t := s.tracks[k]
	if t == nil {
		t = &track{}
		s.tracks[k] = t
	}
	switch {
	case t.replaced:
	case w.Verb == "create" && w.Subresource == "", body != nil && s.isLate(body.GetCreationTimestamp()):
		if t.replaced = true; body != nil {
			t.successor = body.GetUID()
		}
	case t.first == nil || t.precedesFirst(w):
		t.noteFirst(w, body)
	case body != nil && t.observed == nil:
		if seen := observedGeneration(body); seen != nil && *seen >= t.first.GetGeneration() {
			t.observed = body
		}
	}
}

// noteFirst takes the writes up to the first whole version.
func (t *track) noteFirst(w audit.Write, body api.Object) {
	if body != nil {
		t.first, t.firstAt, t.edit = body, w.At, nil
	}
	switch {
	case w.Verb == "delete" && w.Resource == api.Pods && strings.HasPrefix(w.User, "system:node:"):
		t.confirmed = true
	case w.Verb == "delete", w.Verb == "deletecollection", w.Subresource == "eviction":
		t.deleted = true
	case w.Subresource == "scale":
		t.scaled = true
	case w.Subresource == "binding":
		t.bound = true
	case w.Subresource == "status":
		t.noteStatus(w)
	case w.Subresource != "" && w.Subresource != "resize":
	case body != nil:
		t.edit = newEdit(w, body)
	default:
		t.blind = true
	}
}

// noteStatus reads the patch of a pod's or a node's status, since the usual policies log no response to a kubelet.
func (t *track) noteStatus(w audit.Write) {
	var patch struct {
		Status struct {
			Phase      corev1.PodPhase    `json:"phase"`
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	if w.Verb != "patch" || json.Unmarshal(w.Request, &patch) != nil {
		return
	}
	t.started = t.started || patch.Status.Phase == corev1.PodRunning
	t.ended = t.ended || patch.Status.Phase == corev1.PodSucceeded || patch.Status.Phase == corev1.PodFailed
	for _, c := range patch.Status.Conditions {
		if t.ready == nil && c.Type == string(corev1.PodReady) && c.Status != "" {
			t.ready = &c
		}
	}
}

// edit is an update or a patch. Its methods accept nil.
type edit struct {
	// fields are those that a patch names and that are not undone yet, as in history.Change.
	fields []string
	// whole says that the request may have changed any field of the spec, and explained that one of them was found and undone.
	whole, explained bool
	user             string
}

func newEdit(w audit.Write, result api.Object) *edit {
	e := &edit{user: w.User}
	var operations []struct{ Path string }
	var patch struct {
		Kind           string
		Metadata, Spec map[string]json.RawMessage
	}
	switch {
	case w.Verb == "patch" && json.Unmarshal(w.Request, &operations) == nil:
		for _, op := range operations {
			path := strings.Split(op.Path, "/")
			e.fields = append(e.fields, strings.Join(path[1:min(len(path), 3)], "."))
		}
	case w.Verb == "patch" && json.Unmarshal(w.Request, &patch) == nil && patch.Kind == "": // A server-side apply states the kind.
		for _, name := range api.SortedKeys(patch.Spec) {
			e.fields = append(e.fields, "spec."+strings.TrimPrefix(name, "$setElementOrder/"))
		}
		if patch.Metadata["labels"] != nil {
			e.fields = append(e.fields, history.Labels)
		}
	default:
		e.whole = true
	}
	generation := result.GetGeneration()
	sameSpec := generation == 1 || generation > 0 && generation == api.Deref(observedGeneration(result), 0)
	e.whole = (e.whole || slices.Contains(e.fields, "spec")) && !sameSpec
	e.fields = slices.DeleteFunc(e.fields, func(f string) bool {
		return f != history.Labels && (sameSpec || !strings.HasPrefix(f, "spec."))
	})
	return e
}

// names reports whether a patch has named a field.
func (e *edit) names(field string) bool { return e != nil && slices.Contains(e.fields, field) }

func (e *edit) mayChange(field string) bool { return e != nil && e.whole || e.names(field) }

// undone notes that a field has its earlier value, and whether that differs.
func (e *edit) undone(field string, differs bool) {
	if e != nil {
		e.fields, e.explained = slices.DeleteFunc(e.fields, func(f string) bool { return f == field }), e.explained || differs
	}
}

// remains reports whether the edit may have changed something that is not undone.
func (e *edit) remains() bool { return e != nil && (len(e.fields) > 0 || e.whole && !e.explained) }
