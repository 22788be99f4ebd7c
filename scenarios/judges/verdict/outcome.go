package verdict

import (
	"fmt"
	"maps"
	"slices"
	"unsafe"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Outcome hashes what the run came to: the final objects and Events, and the verdicts. Unlike the digest it says nothing
// about how, so that it survives a change of the simulator that changes nothing which users see: uids, resource versions
// and Leases, which are renewed all the time, are left out.
func (r *Result) Outcome(report *reports.Report) uint64 {
	h := sim.HashString("outcome")
	var e encoder
	for _, resource := range r.Stored {
		if resource == api.Leases {
			continue
		}
		prefix := resource.String() + " "
		for _, o := range r.Cluster.Store().List(resource, "", nil) {
			h = sim.Mix(h, e.hash(prefix, o))
		}
	}
	return sim.Mix(h, sim.HashString(string(releasedVerdicts(report))))
}

// encoder hashes objects. It uses the same memory for each.
type encoder struct {
	pod    corev1.Pod
	event  corev1.Event
	owners []metav1.OwnerReference
	data   []byte
}

// hash covers a prefix and an object's encoding in the store, without what only tells it from others of its kind.
func (e *encoder) hash(prefix string, o api.Object) uint64 {
	bare := e.copy(o)
	meta := api.Meta(bare)
	meta.UID, meta.ResourceVersion = "", ""
	e.owners = append(e.owners[:0], meta.OwnerReferences...)
	for i := range e.owners {
		e.owners[i].UID = ""
	}
	meta.OwnerReferences = e.owners
	if _, isDriver := bare.(*storagev1.CSIDriver); isDriver {
		meta.Generation++ // Earlier releases counted from 1, and every cluster has a driver.
	}
	dropReferencedVersions(bare)
	message, ok := bare.(api.Message)
	if !ok {
		panic(fmt.Sprintf("verdict: %T has no encoding", bare))
	}
	size := len(prefix) + message.Size()
	e.data = slices.Grow(e.data[:0], size)[:size]
	n, err := message.MarshalToSizedBuffer(e.data[len(prefix):])
	if err != nil {
		panic(fmt.Sprintf("verdict: %T cannot be encoded: %v", bare, err))
	}
	text := e.data[size-n-len(prefix):]
	copy(text, prefix)
	return sim.HashString(unsafe.String(unsafe.SliceData(text), len(text)))
}

func (e *encoder) copy(o api.Object) api.Object {
	switch o := o.(type) {
	case *corev1.Pod:
		e.pod = *o
		return &e.pod
	case *corev1.Event:
		e.event = *o
		return &e.event
	}
	return api.ShallowCopy(o)
}

// dropReferencedVersions removes the resource versions from the references in a shallow copy of an object.
func dropReferencedVersions(o api.Object) {
	without := func(r *corev1.ObjectReference) *corev1.ObjectReference {
		if r != nil {
			r = new(*r)
			r.ResourceVersion = ""
		}
		return r
	}
	switch o := o.(type) {
	case *corev1.Event:
		o.InvolvedObject.ResourceVersion, o.Related = "", without(o.Related)
	case *corev1.PersistentVolume:
		o.Spec.ClaimRef = without(o.Spec.ClaimRef)
	case *batchv1.CronJob:
		o.Status.Active = slices.Clone(o.Status.Active)
		for i := range o.Status.Active {
			o.Status.Active[i].ResourceVersion = ""
		}
	}
}

// pairs lists a map as alternating names and values, sorted.
func pairs(m map[string]string) []string {
	var all []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		all = append(all, k, m[k])
	}
	return all
}
