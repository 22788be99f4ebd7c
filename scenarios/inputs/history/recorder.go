package history

import (
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Kinds returns those whose objects a Recorder must see. Their order is one in which they can be created.
func Kinds() []*api.Resource {
	return []*api.Resource{
		api.Namespaces, api.PriorityClasses, api.RuntimeClasses, api.StorageClasses, api.Nodes, api.ResourceQuotas, api.LimitRanges,
		api.PersistentVolumeClaims, api.Services, api.PodDisruptionBudgets, api.Deployments, api.ReplicaSets, api.ReplicationControllers,
		api.StatefulSets, api.DaemonSets, api.CronJobs, api.Jobs, api.Pods,
	}
}

// Recorder turns the versions of objects into a History. Besides that, it keeps only the latest version of each object that is replayed.
type Recorder struct {
	history  History
	observer *Observer
	// latest has the objects that no controller of Kubernetes makes, and nodes has the nodes.
	latest  map[Ref]api.Object
	nodes   map[string]*node
	omitted map[string]int
}

// NewRecorder returns a recorder for a cluster that has some objects at the start.
func NewRecorder(source Source, start []api.Object) *Recorder {
	r := &Recorder{
		history: History{Source: source}, observer: NewObserver(),
		latest: map[Ref]api.Object{}, nodes: map[string]*node{}, omitted: map[string]int{},
	}
	for _, kind := range Kinds() {
		for _, o := range start {
			if api.ResourceOf(o) == kind {
				r.See(Before, o)
			}
		}
	}
	return r
}

// See takes a version of an object of one of Kinds, which nobody may change afterwards. A moment before the last one counts as that one.
//
// A version with the generation of the one before it has no new spec. So a source can correct the values that a dump has hashed.
func (r *Recorder) See(at Moment, o api.Object) {
	at = r.advance(at)
	if n, isNode := o.(*corev1.Node); isNode {
		r.seeNode(at, n)
		return
	}
	ref := RefOf(o)
	if old := r.latest[ref]; old != nil && old.GetUID() != o.GetUID() {
		r.SeeRemoval(at, old)
	}
	wasSeen := ref.Kind == api.Pods.Kind && o.GetUID() != "" && r.observer.PodOf(o.GetUID()) != nil
	r.seeEviction(at, o)
	r.observer.See(at, o)
	if IsMadeByKubernetes(o) {
		return
	}
	switch old := r.latest[ref]; {
	case at == Before:
	case old == nil && wasSeen:
		r.Omit("releases of pods from their workloads")
	case old == nil:
		r.add(Change{At: at, Verb: Create, Object: created(o)})
		if o.GetDeletionTimestamp() != nil {
			r.addDeletion(at, o)
		}
	case old.GetDeletionTimestamp() != nil:
	case o.GetDeletionTimestamp() != nil:
		r.addDeletion(at, o)
	default:
		r.addUpdate(at, old, o)
	}
	r.latest[ref] = o
}

// SeeRemoval takes the last version of an object that is gone.
func (r *Recorder) SeeRemoval(at Moment, o api.Object) {
	at = r.advance(at)
	if n, isNode := o.(*corev1.Node); isNode {
		r.removeNode(at, n.Name)
		return
	}
	r.observer.SeeRemoval(at, o)
	ref := RefOf(o)
	if old := r.latest[ref]; old != nil && old.GetUID() == o.GetUID() {
		if delete(r.latest, ref); old.GetDeletionTimestamp() == nil {
			r.addDeletion(at, o)
		}
	}
}

// Omit counts something that happened and that a replay does not repeat; see Omission.What.
func (r *Recorder) Omit(what string) { r.omitted[what]++ }

// Finish returns the history, which ends at a moment or with the last version. The recorder must not be used afterwards.
func (r *Recorder) Finish(end Moment) *History {
	h := &r.history
	h.End, h.Outcome = max(h.End, end), r.observer.Outcome
	for _, what := range slices.Sorted(maps.Keys(r.omitted)) {
		h.Omissions = append(h.Omissions, Omission{What: what, Count: r.omitted[what]})
	}
	return h
}

func (r *Recorder) advance(at Moment) Moment {
	if at == Before {
		return at
	}
	r.history.End = max(r.history.End, at)
	return r.history.End
}

func (r *Recorder) add(c Change) { r.history.Changes = append(r.history.Changes, c) }

// IsMadeByKubernetes reports whether a controller of Kubernetes or a kubelet makes an object.
func IsMadeByKubernetes(o api.Object) bool {
	ref := api.ControllerOf(api.Meta(o))
	return ref != nil && !isStartedByHand(o) && slices.Contains(Kinds(), api.ForKind(ref.APIVersion, ref.Kind))
}

// isStartedByHand reports whether kubectl create job --from has made a Job. It names the CronJob as its controller all the same.
func isStartedByHand(o api.Object) bool {
	_, isJob := o.(*batchv1.Job)
	_, isMarked := o.GetAnnotations()["cronjob.kubernetes.io/instantiate"]
	return isJob && isMarked
}

// created returns what was sent to create an object. A pod keeps its node only if no scheduler or kubelet has written to it yet.
func created(o api.Object) api.Object {
	bare := written(o)
	if pod, isPod := o.(*corev1.Pod); isPod && len(pod.Status.Conditions) > 0 {
		bare.(*corev1.Pod).Spec.NodeName = ""
	}
	return bare
}

func (r *Recorder) addUpdate(at Moment, old, o api.Object) {
	kind := api.ResourceOf(o)
	if kind == api.Pods || kind == api.PersistentVolumeClaims { // Kubernetes itself binds them.
		if fields := changedFields(old, o); slices.Contains(fields, Labels) || slices.Contains(fields, "spec.resources") {
			r.Omit("changes of the labels or sizes of " + kind.Kind + "s")
		}
		return
	}
	fields := changedFields(old, o)
	if kind == api.Namespaces {
		fields = slices.DeleteFunc(fields, func(name string) bool { return name != Labels })
	}
	r.addFields(at, o, fields)
}

func (r *Recorder) addFields(at Moment, o api.Object, fields []string) {
	if len(fields) > 0 {
		part := named(o)
		CopyFields(part, o, fields)
		r.add(Change{At: at, Verb: Update, Object: part, Fields: fields})
	}
}

func (r *Recorder) addDeletion(at Moment, o api.Object) {
	c := Change{At: at, Verb: Delete, Object: named(o)}
	switch o := o.(type) {
	case *corev1.Pod:
		c.Finished = api.IsPodTerminal(o) && api.PodCondition(o, corev1.DisruptionTarget) == nil
	case *batchv1.Job:
		c.Finished = slices.ContainsFunc(o.Status.Conditions, func(c batchv1.JobCondition) bool {
			return c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed)
		})
		if c.Finished && o.Spec.TTLSecondsAfterFinished != nil { // Kubernetes itself deletes it.
			return
		}
	}
	r.add(c)
}

// evictionReason is that of the condition DisruptionTarget of a pod that was evicted through the API.
const evictionReason = "EvictionByEvictionAPI"

// seeEviction is called before the observer sees a version of an object.
func (r *Recorder) seeEviction(at Moment, o api.Object) {
	pod, isPod := o.(*corev1.Pod)
	if !isPod || at == Before {
		return
	}
	known, c := r.observer.PodOf(pod.UID), api.PodCondition(pod, corev1.DisruptionTarget)
	if known == nil || known.Disruption != "" || c == nil || c.Status != corev1.ConditionTrue || c.Reason != evictionReason {
		return
	}
	switch n := r.nodes[pod.Spec.NodeName]; {
	case n != nil && IsClosed(n.latest):
		if !n.drained {
			n.drained = true
			r.add(Change{At: at, Verb: Drain, Object: named(n.latest)})
		}
	case known.Owner.Kind != api.Pods.Kind: // The deletion of a pod without a workload is a change of its own.
		owner := api.ForName(known.Owner.Kind).New()
		owner.SetNamespace(known.Owner.Namespace)
		owner.SetName(known.Owner.Name)
		r.add(Change{At: at, Verb: Evict, Object: owner})
	}
}
