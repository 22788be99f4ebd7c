package twin

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// resourceOf returns the built-in resource of an owner in any version, or nil.
func resourceOf(ref *metav1.OwnerReference) *api.Resource {
	if r := api.ForKind(ref.APIVersion, ref.Kind); r != nil {
		return r
	}
	group := schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).Group
	r := api.ForName(ref.Kind)
	if r != nil && r.Kind == ref.Kind && (r.Group == group || ref.APIVersion == "" || group == "extensions") {
		return r
	}
	return nil
}

// createsPods reports whether the simulated controller of a resource creates pods.
func createsPods(r *api.Resource) bool {
	return r == api.ReplicaSets || r == api.ReplicationControllers || r == api.StatefulSets || r == api.DaemonSets || r == api.Jobs
}

func ownerRef(namespace string, ref *metav1.OwnerReference) reports.Ref {
	if r := resourceOf(ref); r != nil {
		return refs.To(r, api.Key(namespace, ref.Name))
	}
	return reports.Ref{Group: schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).Group, Kind: ref.Kind, Namespace: namespace, Name: ref.Name}
}

// group is the objects that name one owner.
type group struct {
	ref       metav1.OwnerReference
	namespace string
	members   []api.Object
}

// groupByOwner groups objects by the reference that pick returns, which may be nil. The groups are in the order of their first members.
func groupByOwner[T api.Object](objects []T, pick func(T) *metav1.OwnerReference) (groups []*group) {
	index := map[reports.Ref]*group{}
	for _, o := range objects {
		if ref := pick(o); ref != nil {
			key := ownerRef(o.GetNamespace(), ref)
			if index[key] == nil {
				index[key] = &group{ref: *ref, namespace: o.GetNamespace()}
				groups = append(groups, index[key])
			}
			index[key].members = append(index[key].members, o)
		}
	}
	return groups
}

// linkOwners makes every owner reference point to an object of the model, so that the garbage collector deletes nothing. Missing
// controllers of pods are rebuilt or get a stand-in, and references to other missing owners are removed.
func (b *builder) linkOwners() {
	b.findUnmanaged()
	b.rebuildOwners()
	if b.Replay == nil {
		b.claimForRollouts()
	}
	standIns := b.addStandIns()
	for _, r := range api.Resources() {
		for _, o := range all[api.Object](b, r) {
			b.link(o, standIns)
		}
	}
	b.cutCycles()
	b.adopt(api.ReplicaSets, api.Deployments)
	b.assumeReplicaSets()
	b.adopt(api.Pods, api.ReplicaSets, api.ReplicationControllers, api.StatefulSets, api.DaemonSets, api.Jobs)
	b.adopt(api.ControllerRevisions, api.StatefulSets, api.DaemonSets)
}

// link finds the owners of an object by their names. UIDs may be missing, or differ because a dump is not taken at one instant.
func (b *builder) link(o api.Object, standIns map[reports.Ref]api.Object) {
	m := api.Meta(o)
	var linked []metav1.OwnerReference
	for _, ref := range m.OwnerReferences {
		var owner api.Object
		if r := resourceOf(&ref); r != nil {
			owner = get[api.Object](b, r, m.Namespace, ref.Name)
		} else {
			owner = standIns[ownerRef(m.Namespace, &ref)]
		}
		if owner == nil || owner == o {
			continue
		}
		ref.APIVersion, ref.UID = api.ResourceOf(owner).APIVersion(), owner.GetUID()
		linked = append(linked, ref)
	}
	hadController := api.ControllerOf(m) != nil
	m.OwnerReferences = linked
	switch r := api.ResourceOf(o); {
	case api.ControllerOf(m) != nil:
		uid := api.ControllerOf(m).UID
		b.owned[uid] = append(b.owned[uid], o)
	case hadController && (r == api.ControllerRevisions || r == api.CSINodes):
		b.remove(o)
	case r == api.Pods:
		m.Finalizers = slices.DeleteFunc(slices.Clone(m.Finalizers), func(f string) bool { return f == batchv1.JobTrackingFinalizer })
	}
}

// deepestOwner bounds a chain of controllers. Real ones have up to five links.
const deepestOwner = 32

// cutCycles removes the controller of each object that would control itself. It begins with the kinds that are usually at the top.
func (b *builder) cutCycles() {
	for _, r := range slices.Concat([]*api.Resource{api.Deployments, api.CronJobs, api.StatefulSets, api.DaemonSets, api.ReplicaSets, api.Jobs}, api.Resources()) {
		for _, o := range all[api.Object](b, r) {
			direct := b.controllerOf(o)
			owner := direct
			for depth := 0; owner != nil && owner != o && depth < deepestOwner; depth++ {
				owner = b.controllerOf(owner)
			}
			if owner != nil {
				o.SetOwnerReferences(nil)
				b.owned[direct.GetUID()] = slices.DeleteFunc(b.owned[direct.GetUID()], func(other api.Object) bool { return other == o })
			}
		}
	}
}

// adopt gives objects without a controller to the first owner whose selector matches, as the controllers would.
func (b *builder) adopt(r *api.Resource, owners ...*api.Resource) {
	orphans := map[string][]api.Object{}
	for _, o := range all[api.Object](b, r) {
		if pod, ok := o.(*corev1.Pod); api.ControllerOf(api.Meta(o)) == nil && o.GetDeletionTimestamp() == nil && (!ok || api.IsPodActive(pod) && !isMirror(pod)) {
			orphans[o.GetNamespace()] = append(orphans[o.GetNamespace()], o)
		}
	}
	for _, kind := range owners {
		for _, owner := range all[api.Object](b, kind) {
			if len(orphans[owner.GetNamespace()]) == 0 || owner.GetDeletionTimestamp() != nil {
				continue
			}
			selector := selectorOf(owner)
			orphans[owner.GetNamespace()] = slices.DeleteFunc(orphans[owner.GetNamespace()], func(o api.Object) bool {
				isForeign := r == api.Pods && kind == api.StatefulSets && ordinalOf(owner.GetName(), o.GetName()) < 0
				if isForeign || !selector.Matches(labels.Set(o.GetLabels())) {
					return false
				}
				b.own(owner, o)
				return true
			})
		}
	}
}

func selectorOf(workload api.Object) labels.Selector {
	if rc, ok := workload.(*corev1.ReplicationController); ok {
		return api.SelectorOf(rc.Spec.Selector)
	}
	return api.Selector(api.PodSelector(workload))
}

// findUnmanaged lists the pods whose owners no simulated controller acts for.
func (b *builder) findUnmanaged() {
	operator := func(pod *corev1.Pod) *metav1.OwnerReference {
		ref := health.ManagerOf(pod)
		if ref == nil || !api.IsPodActive(pod) || isMirror(pod) {
			return nil
		}
		if r := resourceOf(ref); createsPods(r) && (r != api.Jobs || !isManagedElsewhere(get[*batchv1.Job](b, r, pod.Namespace, ref.Name))) {
			return nil
		}
		return ref
	}
	for _, g := range groupByOwner(b.Pods, operator) {
		u := Unmanaged{Owner: ownerRef(g.namespace, &g.ref)}
		for _, pod := range g.members {
			u.Pods = append(u.Pods, refs.Of(pod))
		}
		if b.Unmanaged = append(b.Unmanaged, u); b.Replay == nil {
			b.noted[unmanagedPods] = append(b.noted[unmanagedPods], u.Owner)
		}
	}
}

func isManagedElsewhere(job *batchv1.Job) bool {
	return job != nil && api.Deref(job.Spec.ManagedBy, batchv1.JobControllerName) != batchv1.JobControllerName
}

// deploymentOf returns the Deployment that a ReplicaSet is named after, or nil.
func (b *builder) deploymentOf(namespace, replicaSet string) *appsv1.Deployment {
	return get[*appsv1.Deployment](b, api.Deployments, namespace, replicaSet[:max(strings.LastIndexByte(replicaSet, '-'), 0)])
}
