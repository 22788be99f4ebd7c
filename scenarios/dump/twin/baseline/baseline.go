// Package baseline says what an imported cluster was like before any step, so that a run is judged by what it makes worse.
package baseline

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Baseline is immutable. A nil one is that of a cluster that begins empty.
type Baseline struct {
	byUID map[types.UID]api.Object
	byRef objects
	all   []api.Object
	// broken are the objects that did not work.
	broken map[types.UID]bool
	// ready counts the ready pods of each topmost controller that lacked a pod or had a broken one.
	ready map[types.UID]int32
	// Unreplaced are the active pods that nothing in the simulation replaces. In a replay, the history says what becomes of them.
	Unreplaced []*corev1.Pod
}

// Of returns the baseline of a model and of further objects that runs begin with.
func Of(m *twin.Model, more []api.Object) *Baseline {
	b := &Baseline{
		byUID: make(map[types.UID]api.Object, len(m.Objects)), byRef: make(map[reports.Ref]api.Object, len(m.Objects)),
		broken: map[types.UID]bool{}, ready: map[types.UID]int32{}, all: slices.Concat(m.Objects, more),
	}
	for _, o := range b.all {
		b.byUID[o.GetUID()], b.byRef[refs.Of(o)] = o, o
	}
	for _, entry := range m.Broken {
		o := b.byRef[entry.Object]
		if o == nil {
			continue
		}
		b.broken[o.GetUID()] = true
		if top := b.top(o); api.ResourceOf(top).HasPodTemplate() && entry.Reason != twin.StuckTerminating {
			b.ready[top.GetUID()] = 0
		}
	}
	for _, pod := range m.Pods {
		if api.IsPodTerminal(pod) || pod.DeletionTimestamp != nil {
			continue
		}
		top := b.top(pod)
		if _, short := b.ready[top.GetUID()]; short && api.IsPodReady(pod) {
			b.ready[top.GetUID()]++
		}
		owner := api.ControllerOf(&pod.ObjectMeta)
		if m.Replay == nil && top == api.Object(pod) && (owner == nil || owner.Kind != api.Nodes.Kind) {
			b.Unreplaced = append(b.Unreplaced, pod)
		}
	}
	return b
}

// top returns the topmost simulated controller of an object, or the object.
func (b *Baseline) top(o api.Object) api.Object {
	return cmp.Or(health.OwnerOf(b.byRef, o).Object, o)
}

type objects map[reports.Ref]api.Object

func (all objects) Get(r *api.Resource, key string) (api.Object, bool) {
	o, exists := all[refs.To(r, key)]
	return o, exists
}

// Original returns an object as it was imported, or nil.
func (b *Baseline) Original(uid types.UID) api.Object {
	if b == nil {
		return nil
	}
	return b.byUID[uid]
}

// Named returns the imported object that has the kind and the name of another, or nil.
func (b *Baseline) Named(ref reports.Ref) api.Object {
	if b == nil {
		return nil
	}
	return b.byRef[ref]
}

// Objects returns a new list of the imported objects.
func (b *Baseline) Objects() []api.Object { return slices.Clone(b.all) }

// NamespacesOf returns the namespaces that have an imported object with the kind and the name of another, sorted.
func (b *Baseline) NamespacesOf(ref reports.Ref) (namespaces []string) {
	for other := range b.byRef { //sim:unordered sorted below
		if other.Name == ref.Name && other.Kind == ref.Kind && other.Group == ref.Group {
			namespaces = append(namespaces, other.Namespace)
		}
	}
	slices.Sort(namespaces)
	return namespaces
}

// Broken reports whether an object did not work at import, or has pods that did not.
func (b *Baseline) Broken(uid types.UID) bool { return b != nil && (b.broken[uid] || b.Short(uid)) }

// Short reports whether a topmost controller lacked a pod at import, or had one that did not work.
func (b *Baseline) Short(uid types.UID) bool {
	if b == nil {
		return false
	}
	_, short := b.ready[uid]
	return short
}

// Required returns how many of the desired pods of a workload must be available: it may lack as many as it did, but must not have fewer
// than it had. One that had none needs none.
func (b *Baseline) Required(uid types.UID, desired int32) int32 {
	had := b.ready[uid]
	if had == 0 {
		return 0
	}
	was, _ := api.ReplicasOf(b.byUID[uid])
	return max(desired-max(was.Desired-had, 0), min(had, desired))
}

// HasNewTemplate reports whether the pod template of an imported workload has changed.
func (b *Baseline) HasNewTemplate(o api.Object) bool {
	original := b.byUID[o.GetUID()]
	return o.GetGeneration() != original.GetGeneration() && !equality.Semantic.DeepEqual(api.PodTemplate(o), api.PodTemplate(original))
}
