package verdict

import (
	"reflect"
	"slices"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func TestTheOutcomeIgnoresOnlyUIDsAndResourceVersions(t *testing.T) {
	pod := func(meta metav1.ObjectMeta) api.Object { return &corev1.Pod{ObjectMeta: meta} }
	owned := func(owner metav1.OwnerReference) api.Object {
		return pod(metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{owner}})
	}
	event := func(r corev1.ObjectReference) api.Object { return &corev1.Event{InvolvedObject: r, Related: &r} }
	volume := func(r corev1.ObjectReference) api.Object {
		return &corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{ClaimRef: &r}}
	}
	cronJob := func(r corev1.ObjectReference) api.Object {
		return &batchv1.CronJob{Status: batchv1.CronJobStatus{Active: []corev1.ObjectReference{r}}}
	}
	none, versioned, named := corev1.ObjectReference{}, corev1.ObjectReference{ResourceVersion: "7"}, corev1.ObjectReference{Name: "x"}
	for _, c := range []struct {
		name  string
		a, b  api.Object
		equal bool
	}{
		{name: "UID", a: pod(metav1.ObjectMeta{UID: "x"}), b: &corev1.Pod{}, equal: true},
		{name: "resource version", a: pod(metav1.ObjectMeta{ResourceVersion: "7"}), b: &corev1.Pod{}, equal: true},
		{name: "name", a: pod(metav1.ObjectMeta{Name: "x"}), b: &corev1.Pod{}},
		{name: "status", a: &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodFailed}}, b: &corev1.Pod{}},
		{name: "owner's UID", a: owned(metav1.OwnerReference{UID: "x"}), b: owned(metav1.OwnerReference{}), equal: true},
		{name: "owner's name", a: owned(metav1.OwnerReference{Name: "x"}), b: owned(metav1.OwnerReference{})},
		{name: "version in an Event", a: event(versioned), b: event(none), equal: true},
		{name: "name in an Event", a: event(named), b: event(none)},
		{name: "version of a claim", a: volume(versioned), b: volume(none), equal: true},
		{name: "name of a claim", a: volume(named), b: volume(none)},
		{name: "version of a Job", a: cronJob(versioned), b: cronJob(none), equal: true},
		{name: "name of a Job", a: cronJob(named), b: cronJob(none)},
	} {
		var e encoder
		before := c.a.DeepCopyObject()
		if equal := e.hash("", c.a) == e.hash("", c.b); equal != c.equal {
			t.Errorf("%s: the hashes are equal: %v, want %v", c.name, equal, c.equal)
		}
		if !reflect.DeepEqual(before, c.a) {
			t.Errorf("%s: the stored object was changed", c.name)
		}
	}
}

func TestTheOutcomeCoversVerdictsAndObjectsButNoLeases(t *testing.T) {
	r := newResult(t, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "x"}})
	held := reports.Measure{ID: "m", Verdict: reports.Held}
	plain := r.Outcome(&reports.Report{Measures: []reports.Measure{held}})
	for _, c := range []struct {
		name    string
		stored  []*api.Resource
		measure reports.Measure
		equal   bool
	}{
		{name: "Leases", stored: []*api.Resource{api.Leases}, measure: held, equal: true},
		{name: "other objects", stored: []*api.Resource{api.ConfigMaps}, measure: held},
		{name: "a verdict", measure: reports.Measure{ID: "m", Verdict: reports.Failed}},
		{name: "a value", measure: reports.Measure{ID: "m", Verdict: reports.Held, Value: new(1.0)}},
		{name: "a new key", measure: reports.Measure{ID: "m", Verdict: reports.Held, Problem: &reports.Problem{Revision: 1}}, equal: true},
	} {
		r.Stored = c.stored
		if equal := r.Outcome(&reports.Report{Measures: []reports.Measure{c.measure}}) == plain; equal != c.equal {
			t.Errorf("%s: the outcomes are equal: %v, want %v", c.name, equal, c.equal)
		}
	}
}

func TestEventsAreSummedWithWarningsFirst(t *testing.T) {
	event := func(name, eventType, reason string, count int32) *corev1.Event {
		return &corev1.Event{
			ObjectMeta:     metav1.ObjectMeta{Namespace: "default", Name: name},
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: "default", Name: name},
			Type:           eventType,
			Reason:         reason,
			Count:          count,
		}
	}
	r := newResult(t,
		event("a", "Normal", "Often", 1000), event("b", "Warning", "Once", 0),
		event("c", "Warning", "Summed", 2), event("d", "Warning", "Summed", 3))
	type row struct {
		reason string
		count  int64
	}
	want := []row{{reason: "Summed", count: 5}, {reason: "Once", count: 1}, {reason: "Often", count: 1000}}
	var got []row
	for _, e := range r.Events() {
		if slices.ContainsFunc(want, func(w row) bool { return w.reason == e.Reason }) { // The boot has Events too.
			got = append(got, row{reason: e.Reason, count: e.Count})
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
