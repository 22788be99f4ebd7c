// Package usage finds the changed objects on which a run has depended. It only reads the commits of the store.
//
// A pod counts once it has become ready or has succeeded. It uses its owners and the objects that it names. Other objects are used if
// they select, limit or lead to such pods. A kind without a rule is never used, and so never judged.
package usage

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// Record is what has happened since Watch.
type Record struct {
	cluster *cluster.Cluster
	// pods have worked, and known has their UIDs.
	pods  []*corev1.Pod
	known map[types.UID]bool
	used  map[reports.Ref]bool
	// keys are those of Secrets and ConfigMaps that pods name.
	keys map[reports.Ref][]string
	// started has the owners of pods that began to work after Watch. old has the owners of each pod that worked before.
	started map[reports.Ref]bool
	old     map[types.UID][]reports.Ref
	// stopped has the owners that have lost one of the old pods.
	stopped map[reports.Ref]bool
	deleted map[reports.Ref]api.Object
	// clients is nil until a row needs it, after the run.
	clients *clients.Map
}

// Watch begins to record, just before a change is deployed.
func Watch(c *cluster.Cluster) *Record {
	r := &Record{
		cluster: c, known: map[types.UID]bool{}, used: map[reports.Ref]bool{}, keys: map[reports.Ref][]string{},
		started: map[reports.Ref]bool{}, old: map[types.UID][]reports.Ref{}, stopped: map[reports.Ref]bool{},
		deleted: map[reports.Ref]api.Object{},
	}
	for _, pod := range api.Items[*corev1.Pod](c.Store().List(api.Pods, "", nil)) {
		if owners := r.addPod(pod); api.IsPodReady(pod) {
			r.old[pod.UID] = owners
		}
	}
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](c.Store().List(api.EndpointSlices, "", nil)) {
		r.addSlice(slice)
	}
	c.Store().OnCommit(r.follow)
	return r
}

func (r *Record) follow(commit cluster.Commit) {
	for _, c := range commit.Changes {
		switch o := c.New.(type) {
		case nil:
			r.deleted[refs.Of(c.Old)] = c.Old
			mark(r.stopped, r.old[c.Old.GetUID()])
		case *corev1.Pod:
			mark(r.started, r.addPod(o))
		case *discoveryv1.EndpointSlice:
			r.addSlice(o)
		}
	}
}

func mark(set map[reports.Ref]bool, all []reports.Ref) {
	for _, ref := range all {
		set[ref] = true
	}
}

// addPod returns the pod and its owners, if the pod works for the first time.
func (r *Record) addPod(pod *corev1.Pod) []reports.Ref {
	if r.known[pod.UID] || !api.IsPodReady(pod) && pod.Status.Phase != corev1.PodSucceeded {
		return nil
	}
	r.known[pod.UID] = true
	r.pods = append(r.pods, pod)
	r.used[refs.To(api.Namespaces, pod.Namespace)] = true
	for _, n := range needs.OfOne(pod) {
		ref := refs.Of(n.Object)
		r.used[ref] = true
		r.keys[ref] = append(r.keys[ref], n.Keys()...)
		if claim, isClaim := r.object(ref).(*corev1.PersistentVolumeClaim); isClaim {
			r.used[refs.To(api.PersistentVolumes, claim.Spec.VolumeName)] = true
			r.used[refs.To(api.StorageClasses, api.Deref(claim.Spec.StorageClassName, ""))] = true
		}
	}
	owners := r.withOwners(pod)
	mark(r.used, owners)
	return owners
}

func (r *Record) withOwners(o api.Object) (all []reports.Ref) {
	const most = 8 // It ends a cycle.
	for o != nil && len(all) < most {
		all = append(all, refs.Of(o))
		if template, least := needs.ScaleTarget(o); least > 0 {
			all = append(all, template)
		}
		owners := api.Meta(o).OwnerReferences
		if len(owners) == 0 {
			break
		}
		owner := cmp.Or(api.ControllerOf(api.Meta(o)), &owners[0])
		group := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).Group
		o = r.object(reports.Ref{Group: group, Kind: owner.Kind, Namespace: o.GetNamespace(), Name: owner.Name})
	}
	return all
}

func (r *Record) addSlice(slice *discoveryv1.EndpointSlice) {
	for _, e := range slice.Endpoints {
		if e.TargetRef != nil && api.Deref(e.Conditions.Ready, true) {
			r.used[refs.To(api.Services, api.Key(slice.Namespace, slice.Labels[discoveryv1.LabelServiceName]))] = true
		}
	}
}

// object returns the last version of an object, or nil.
func (r *Record) object(ref reports.Ref) api.Object {
	if _, o, exists := refs.Get(r.cluster.Store(), ref); exists {
		return o
	}
	return r.deleted[ref]
}
