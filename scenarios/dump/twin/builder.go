package twin

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// builder holds copies of the objects of a dump. It may set their fields, but what is behind pointers, slices and maps may be shared with
// the dump, and is replaced instead of changed.
type builder struct {
	*Model
	dump    *dump.Dump
	objects map[*api.Resource]map[string]api.Object
	uids    map[types.UID]api.Object
	// custom are the stand-ins for operators' objects.
	custom []api.Object
	// owned are the objects that each one controls.
	owned map[types.UID][]api.Object
	// dumped has the namespaces in which the dump has an object of a resource.
	dumped     map[*api.Resource]map[string]bool
	noted      map[*topic][]reports.Ref
	exhaustive bool // see isExhaustive
	// rebuilt are the ReplicaSets that were made from their pods.
	rebuilt map[types.UID]bool
	// filled are the Secrets and ConfigMaps whose keys were assumed, and statusless the unbound pods that were dumped without a status.
	filled, statusless map[types.UID]bool
	// leftOut are the kinds whose objects stay out of the store because they are not simulated.
	leftOut map[string]bool
	// selectingKeys is the result of findSelectingKeys, or nil.
	selectingKeys map[[2]string]bool
	// written has the templates of the workloads as the dump has them. It is nil unless the model is for a replay.
	written map[history.Ref]corev1.PodTemplateSpec
}

// Build models a dump, without changing it. An error is a *format.Error that points to the object at fault.
func Build(d *dump.Dump) (*Model, error) { return build(d, nil) }

func build(d *dump.Dump, replay *Replay) (*Model, error) {
	b := &builder{
		Model: &Model{Source: d.Source, ServerVersion: d.ServerVersion, Time: d.Time.Truncate(time.Second), Measured: d.Usage, Usage: d.Usage, Custom: d.Custom},
		dump:  d, objects: map[*api.Resource]map[string]api.Object{}, uids: make(map[types.UID]api.Object, len(d.Objects)),
		owned: map[types.UID][]api.Object{}, dumped: map[*api.Resource]map[string]bool{}, noted: map[*topic][]reports.Ref{},
		rebuilt: map[types.UID]bool{}, filled: map[types.UID]bool{}, statusless: map[types.UID]bool{}, leftOut: map[string]bool{},
	}
	b.exhaustive, b.Injected = isExhaustive(d), map[types.UID][]string{}
	b.FullVersion = versionOf(d)
	b.Minor = versions.Parse(b.FullVersion)
	if b.Time.IsZero() {
		b.Time = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC) // as in any other simulation
	}
	if err := b.takeObjects(); err != nil {
		return nil, err
	}
	if b.Replay = replay; replay != nil {
		b.beginReplay()
	}
	b.completePods()
	if err := b.completeNodes(); err != nil {
		return nil, err
	}
	b.removeFinalizers()
	b.linkOwners()
	b.alignDeployments()
	b.alignSets()
	b.alignJobs()
	if b.assumeReferences(); replay != nil {
		b.prepareChanges()
		b.refillNamespaces()
	}
	b.completeStorage()
	b.completeServices()
	b.assumeNamespaces()
	b.holdAutoscalers()
	b.removeDeadlines()
	b.learnImages()
	b.findBroken()
	b.recount()
	b.indexWorkloads()
	b.tryReplacements()
	b.completeRollouts()
	b.writeNotes()
	b.shareParts()
	for _, r := range api.Resources() {
		b.Objects = append(b.Objects, all[api.Object](b, r)...)
	}
	b.Objects = append(b.Objects, b.custom...)
	b.PodWebhooks, b.AllBudgets = podWebhooks(b.dump.Objects), b.dump.Covers(api.PodDisruptionBudgets.GroupKind())
	return b.Model, nil
}

// add stores a copy of an object with what an API server sets, and returns it.
func add[T api.Object](b *builder, original T) T {
	r := api.ResourceOf(original)
	o := registry.For(r).Defaulted(original)
	m := api.Meta(o)
	if !r.Namespaced {
		m.Namespace = ""
	} else if m.Namespace == "" {
		m.Namespace = metav1.NamespaceDefault
	}
	b.stamp(o, r.String())
	if m.Generation == 0 && (r.HasPodTemplate() || slices.Contains([]*api.Resource{api.Pods, api.PodDisruptionBudgets, api.HorizontalPodAutoscalers}, r)) {
		m.Generation = 1
	}
	if b.objects[r] == nil {
		b.objects[r] = map[string]api.Object{}
	}
	b.objects[r][api.KeyOf(o)] = o
	return o.(T)
}

// assumedAge is the age of an object without a creation time. It exceeds the usual values of minReadySeconds.
const assumedAge = time.Hour

// stamp gives an object a UID of its own and a creation time.
func (b *builder) stamp(o api.Object, kind string) {
	m := api.Meta(o)
	for m.UID == "" || b.uids[m.UID] != nil {
		h := sha256.Sum256([]byte(kind + "/" + api.KeyOf(o) + string(m.UID)))
		m.UID = types.UID(fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16]))
	}
	b.uids[m.UID] = o
	if m.CreationTimestamp.IsZero() {
		m.CreationTimestamp = api.Time(b.Time.Add(-assumedAge))
	}
	m.ResourceVersion = ""
}

// assume adds an object that the dump lacks, and lists it in a note.
func assume[T api.Object](b *builder, o T) T {
	o = add(b, o)
	b.note(assumedObjects, o)
	return o
}

func (b *builder) remove(o api.Object) {
	delete(b.objects[api.ResourceOf(o)], api.KeyOf(o))
	delete(b.uids, o.GetUID())
}

// all returns the objects of a resource, sorted by key.
func all[T api.Object](b *builder, r *api.Resource) []T {
	out := make([]T, 0, len(b.objects[r]))
	for _, key := range api.SortedKeys(b.objects[r]) {
		out = append(out, b.objects[r][key].(T))
	}
	return out
}

// get returns an object, or nil.
func get[T api.Object](b *builder, r *api.Resource, namespace, name string) T {
	if !r.Namespaced {
		namespace = ""
	}
	o, _ := b.objects[r][api.Key(namespace, name)].(T)
	return o
}

// ownedBy returns the objects of one type that an object controls.
func ownedBy[T api.Object](b *builder, owner api.Object) (out []T) {
	for _, o := range b.owned[owner.GetUID()] {
		if typed, ok := o.(T); ok {
			out = append(out, typed)
		}
	}
	return out
}

// own makes owner the controller of an object that has none.
func (b *builder) own(owner, o api.Object) {
	o.SetOwnerReferences(api.Append(o.GetOwnerReferences(), api.ControllerRef(owner)))
	b.owned[owner.GetUID()] = append(b.owned[owner.GetUID()], o)
}

// workloads returns the objects that have a pod template.
func (b *builder) workloads() (out []api.Object) {
	for _, r := range api.Resources() {
		if r.HasPodTemplate() {
			out = append(out, all[api.Object](b, r)...)
		}
	}
	return out
}

// podsOf returns the pods of a workload, also those of its ReplicaSets or Jobs.
func (b *builder) podsOf(workload api.Object) (pods []*corev1.Pod) {
	for _, o := range b.owned[workload.GetUID()] {
		if pod, ok := o.(*corev1.Pod); ok {
			pods = append(pods, pod)
		} else {
			pods = append(pods, ownedBy[*corev1.Pod](b, o)...)
		}
	}
	return pods
}

// controllerOf returns the object that controls another one, or nil.
func (b *builder) controllerOf(o api.Object) api.Object {
	if ref := api.ControllerOf(api.Meta(o)); ref != nil {
		return b.uids[ref.UID]
	}
	return nil
}

// topOf returns the topmost simulated controller of a workload, or the workload itself.
func (b *builder) topOf(workload api.Object) api.Object {
	return cmp.Or(health.OwnerOf(b, workload).Object, workload)
}

// Get implements health.Objects.
func (b *builder) Get(r *api.Resource, key string) (api.Object, bool) {
	o, exists := b.objects[r][key]
	return o, exists
}

func (b *builder) note(t *topic, o api.Object) { b.noted[t] = append(b.noted[t], refs.Of(o)) }

// complete reports whether the dump has all objects of a resource in a namespace, so that one that is not there does not exist.
func (b *builder) complete(r *api.Resource, namespace string) bool {
	if !r.Namespaced {
		namespace = ""
	}
	isGap := func(g dump.Gap) bool {
		return g.GroupKind() == r.GroupKind() && (g.Namespace == "" || g.Namespace == namespace)
	}
	asked := b.dumped[r][namespace] || b.exhaustive && slices.Contains(b.dump.Listed, r.GroupKind())
	return asked && !slices.ContainsFunc(b.dump.Gaps, isGap)
}

// isExhaustive reports whether a dump was made by asking for every kind in every namespace, as "fauxkube import" does. Other tools and
// people leave out some of these kinds, and often have just some objects of the others.
func isExhaustive(d *dump.Dump) bool {
	rare := []*api.Resource{api.RuntimeClasses, api.ControllerRevisions, api.ReplicationControllers, api.CSINodes}
	return !d.Partial && !slices.ContainsFunc(rare, func(r *api.Resource) bool {
		return !slices.Contains(d.Listed, r.GroupKind()) && !slices.ContainsFunc(d.Gaps, func(g dump.Gap) bool { return g.GroupKind() == r.GroupKind() })
	})
}

func active(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return !api.IsPodActive(p) })
}

// newest returns the pod that was created last, or nil.
func newest(pods []*corev1.Pod) *corev1.Pod {
	if len(pods) == 0 {
		return nil
	}
	return slices.MaxFunc(pods, func(x, y *corev1.Pod) int { return x.CreationTimestamp.Compare(y.CreationTimestamp.Time) })
}
