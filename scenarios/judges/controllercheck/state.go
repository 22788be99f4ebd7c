package controllercheck

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/routine"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Writes learns what real controllers are responsible for: the objects that they write. Of a custom object that is all of it, and
// of other kinds the fields that they set or change.
type Writes struct {
	store *cluster.Store
	flattener
	// objects has names such as pod/default/web, and paths has kinds and fields in the form of Exemptions.
	objects, paths map[string]bool
	// joined has the Nodes that were created during the run.
	joined map[string]bool
	// created and deleted are what Record has seen.
	created map[types.UID]moment
	deleted lives
	// removed has what controllers have deleted, directly or through owners.
	removed map[types.UID]bool

	lostPods, failedAttempts int

	generated generated
}

// NewWrites returns an observer that has seen no write.
func NewWrites(store *cluster.Store) *Writes {
	return &Writes{
		store: store, flattener: flattener{essence: true, nodes: map[string]bool{}, places: map[string]bool{}},
		objects: map[string]bool{}, paths: map[string]bool{}, joined: map[string]bool{}, created: map[types.UID]moment{}, removed: map[types.UID]bool{},
	}
}

// Change takes a change of the store, other than of Leases and Events.
func (w *Writes) Change(c *cluster.Change, byController bool) {
	if c.Resource == api.Nodes {
		for _, o := range [...]api.Object{c.Old, c.New} {
			if node, ok := o.(*corev1.Node); ok {
				w.addNode(node)
			}
		}
		w.joined[c.Key] = w.joined[c.Key] || c.Old == nil
	}
	if job, ok := c.New.(*batchv1.Job); ok && c.Old != nil {
		w.failedAttempts += int(job.Status.Failed - c.Old.(*batchv1.Job).Status.Failed)
	}
	w.generated.follow(c, byController)
	if !byController {
		if w.losesPod(c) {
			w.lostPods++
		}
		return
	}
	name := refs.To(c.Resource, c.Key).String()
	w.objects[name] = true
	kind := kindOf(name)
	switch {
	case c.Resource.Custom:
		w.paths[kind] = true
	case c.Old == nil:
		for _, path := range changed(nil, w.of(c.New)) {
			if !isWithin(path, "status") { // The API server has written it.
				w.paths[subject(kind, path)] = true
			}
		}
	case c.New != nil:
		for _, path := range changed(w.of(c.Old), w.of(c.New)) {
			w.paths[subject(kind, path)] = true
		}
	}
}

// losesPod reports whether a change ends a pod before its time, which either has no controller or counts as a failed attempt. A pod without
// a controller is also lost if it is deleted after its end, as a drain does.
func (w *Writes) losesPod(c *cluster.Change) bool {
	old, ok := c.Old.(*corev1.Pod)
	if !ok || old.DeletionTimestamp != nil {
		return false
	}
	pod, exists := c.New.(*corev1.Pod)
	deleted, owner := !exists || pod.DeletionTimestamp != nil, api.ControllerOf(&old.ObjectMeta)
	switch {
	case !api.IsPodActive(old):
		return deleted && owner == nil
	case !deleted && pod.Status.Phase != corev1.PodFailed:
		return false
	case owner != nil && owner.Kind == api.Jobs.Kind: // How many pods a suspension or a deletion meets depends on the moment.
		o, _ := w.store.Get(api.Jobs, api.Key(old.Namespace, owner.Name))
		job, found := o.(*batchv1.Job)
		return found && job.UID == owner.UID && job.DeletionTimestamp == nil && !api.Deref(job.Spec.Suspend, false)
	}
	return owner == nil || old.Spec.RestartPolicy != corev1.RestartPolicyAlways
}

// State is the cluster at one moment, with what controllers have written until then.
type State struct {
	// LostPods counts the pods of Jobs, and those without a controller, that failed or that somebody else than a controller deleted.
	LostPods int
	// FailedAttempts counts the pods that Jobs have counted as failed.
	FailedAttempts int

	*Writes
	stored []stored
}

// stored is an object with its name, such as pod/default/web.
type stored struct {
	name   string
	ref    reports.Ref
	object api.Object
}

// State returns the present state. It is valid until the next change.
func (w *Writes) State() *State {
	s := &State{LostPods: w.lostPods, FailedAttempts: w.failedAttempts, Writes: w}
	for _, r := range w.store.Resources() {
		if routine.Is(r) {
			continue
		}
		for _, o := range w.store.List(r, "", nil) {
			if ref := refs.To(r, api.KeyOf(o)); !isLeftOver(o) {
				s.stored = append(s.stored, stored{ref.String(), ref, o})
			}
			if node, ok := o.(*corev1.Node); ok {
				w.addNode(node)
			}
		}
	}
	return s
}

// isLeftOver reports whether an object is a pod that has ended, and that its ReplicaSet has replaced.
func isLeftOver(o api.Object) bool {
	pod, ok := o.(*corev1.Pod)
	if !ok || !api.IsPodTerminal(pod) {
		return false
	}
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && owner.Kind == api.ReplicaSets.Kind
}

func (s *State) fieldsOf(group []stored) fields {
	objects := make([]api.Object, len(group))
	for i := range group {
		objects[i] = group[i].object
	}
	return s.of(objects...)
}
