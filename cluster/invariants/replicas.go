package invariants

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// replicas counts the pods of each ReplicaSet, and checks the number of pods that the controller creates and deletes.
//
// The controller creates or deletes the difference between its count and spec.replicas, and waits until its informer
// shows the result. It may use an earlier value of spec.replicas, back to the generation in status.observedGeneration.
// Exceptions: a new leader does not know the pods that its predecessor has just created, and a creation without a
// response is repeated. Pods created by users or adopted by a ReplicaSet are counted, but are not violations. When the
// controller deletes pods, its count may include pods that have just terminated or that somebody else is deleting.
type replicas struct {
	*Checker
	broken report
	sets   map[types.UID]*replicaSet
	// remembers guards creations and deletions, unsteady only deletions.
	remembers, unsteady func() bool
}

type replicaSet struct {
	active int32 // pods that have not terminated and are not being deleted
	// least and most are the bounds of spec.replicas over all generations that the controller may be using.
	least, most int32
	// left is the last time at which a pod stopped counting for a reason other than the controller.
	left  sim.Time
	known bool // whether the ReplicaSet exists
}

func checkReplicas(c *Checker, broken report) {
	r := &replicas{Checker: c, broken: broken, sets: map[types.UID]*replicaSet{}}
	r.remembers, r.unsteady = c.remembers(replicaSetController), c.pausedBy(c.unsteady(&c.managers, steadyAfter))
	on(c, api.ReplicaSets, r.replicaSetChanged)
	on(c, api.Pods, r.podChanged)
}

func (r *replicas) of(uid types.UID) *replicaSet {
	s := r.sets[uid]
	if s == nil {
		s = &replicaSet{}
		r.sets[uid] = s
	}
	return s
}

func (r *replicas) drop(uid types.UID, s *replicaSet) {
	if !s.known && s.active == 0 {
		delete(r.sets, uid)
	}
}

func (r *replicas) replicaSetChanged(old, new *appsv1.ReplicaSet) {
	switch {
	case new == nil:
		s := r.of(old.UID)
		s.known = false
		r.drop(old.UID, s)
	case old == nil || old.Generation != new.Generation || old.Status.ObservedGeneration != new.Status.ObservedGeneration:
		s := r.of(new.UID)
		s.known = true
		size := *new.Spec.Replicas
		if s.least, s.most = min(s.least, size), max(s.most, size); old == nil || new.Status.ObservedGeneration >= new.Generation {
			s.least, s.most = size, size
		}
	}
}

func (r *replicas) podChanged(old, new *corev1.Pod) {
	was, is := activeFor(old, api.ReplicaSets), activeFor(new, api.ReplicaSets)
	if was == is {
		return
	}
	if is != "" {
		s := r.of(is)
		if old == nil && s.known && s.active >= s.most && r.remembers() {
			r.broken(new, "it was created when there were already %d of %d pods", s.active, s.most)
		}
		s.active++
	}
	if was != "" {
		s := r.of(was)
		switch {
		case !r.by(replicaSetController) || new != nil && api.IsPodActive(new): // It was released because its labels had changed.
			s.left = r.now
		case s.known && s.active <= s.least && (s.left == 0 || r.now.Sub(s.left) > staleness) && r.remembers() && !r.unsteady():
			r.broken(old, "it was deleted when there were only %d of %d pods", s.active, s.least)
		}
		s.active--
		r.drop(was, s)
	}
}

// activeFor returns the UID of the pod's controller if the pod is active and the controller is of a kind, or "".
func activeFor(pod *corev1.Pod, kind *api.Resource) types.UID {
	if pod == nil || !api.IsPodActive(pod) {
		return ""
	}
	if ref := controllerOf(&pod.ObjectMeta, kind.Kind); ref != nil {
		return ref.UID
	}
	return ""
}

// controllerOf returns the reference to an object's controller if it has the given kind, or nil.
func controllerOf(m *metav1.ObjectMeta, kind string) *metav1.OwnerReference {
	if ref := api.ControllerOf(m); ref != nil && ref.Kind == kind {
		return ref
	}
	return nil
}
