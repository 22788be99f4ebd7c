package importer

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// sighting is a version of an object that a watch or a new list has shown.
type sighting struct {
	object   api.Object
	removed  bool
	revision uint64
	// previous is the revision that its stream had reached before it.
	previous uint64
	// at is the best guess of when it was written. It was not written after arrived.
	at, arrived time.Time
	// stages stand for earlier versions that no watch has shown. They have no revision.
	stages []sighting
}

// newSighting has the time of the object's last timestamp. It removes the managedFields.
func newSighting(o api.Object, removed bool) sighting {
	v := sighting{object: o, removed: removed, revision: revisionOf(o.GetResourceVersion()), at: lastTimestamp(o)}
	o.SetManagedFields(nil)
	return v
}

// revisionOf returns the revision of etcd, which counts the writes of all kinds that it stores.
func revisionOf(resourceVersion string) uint64 {
	n, _ := strconv.ParseUint(resourceVersion, 10, 64) // Versions without a number stay in the order of their arrival.
	return n
}

func (v *sighting) notBefore(t time.Time) {
	v.at = later(v.at, t)
	for i := range v.stages {
		v.stages[i].notBefore(t)
	}
}

func earlier(a, b time.Time) time.Time { return slices.MinFunc([]time.Time{a, b}, time.Time.Compare) }
func later(a, b time.Time) time.Time   { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// inOrder returns the versions that were written up to a time, with their stages, and the rest.
//
// Kinds may be stored in different etcds, whose revisions have no common order. So the revisions of two kinds are compared only if the
// ranges overlap through which their streams have advanced in the buffer. Other versions keep the order of their times.
func inOrder(buffer []sighting, until time.Time) (due, rest []sighting) {
	slices.SortStableFunc(buffer, func(a, b sighting) int { return cmp.Compare(a.revision, b.revision) })
	floors := map[*api.Resource]uint64{}
	for _, v := range slices.Backward(buffer) {
		kind := api.ResourceOf(v.object)
		if floor, known := floors[kind]; !known || min(v.previous, v.revision) < floor {
			floors[kind] = min(v.previous, v.revision)
		}
	}
	floor, end := uint64(math.MaxUint64), len(buffer)
	for i, v := range slices.Backward(buffer) {
		if floor = min(floor, floors[api.ResourceOf(v.object)]); i == 0 || buffer[i-1].revision < floor {
			released, kept := inOrderOfRevisions(buffer[i:end], until)
			due, rest, end = append(released, due...), slices.Concat(kept, rest), i
		}
	}
	slices.SortStableFunc(due, func(a, b sighting) int { return a.at.Compare(b.at) })
	return due, rest
}

// inOrderOfRevisions is inOrder for the sorted versions of one etcd. Their times are made to fit the order of the revisions: a version is
// not younger than one with a higher revision that has arrived before it.
func inOrderOfRevisions(buffer []sighting, until time.Time) (due, rest []sighting) {
	for i := len(buffer) - 2; i >= 0; i-- {
		buffer[i].arrived = earlier(buffer[i].arrived, buffer[i+1].arrived)
	}
	var last time.Time
	var stages []sighting
	for _, v := range buffer {
		if v.arrived.After(until) {
			break
		}
		last = later(last, earlier(v.at, v.arrived))
		for _, stage := range v.stages {
			stage.at = earlier(stage.at, last)
			stages = append(stages, stage)
		}
		v.at = last
		due = append(due, v)
	}
	rest = buffer[len(due):]
	// Timestamps have whole seconds. Within one, a Job must still come before its pods.
	kinds := history.Kinds()
	slices.SortStableFunc(stages, func(a, b sighting) int {
		return cmp.Compare(slices.Index(kinds, api.ResourceOf(a.object)), slices.Index(kinds, api.ResourceOf(b.object)))
	})
	return append(stages, due...), rest
}

// lastTimestamp returns the last time that an object shows of a write to it.
func lastTimestamp(o api.Object) time.Time {
	last := lastWrite(o, true)
	if deadline := o.GetDeletionTimestamp(); deadline != nil {
		last = later(last, deadline.Add(-time.Duration(api.Deref(o.GetDeletionGracePeriodSeconds(), 0))*time.Second))
	}
	if pod, isPod := o.(*corev1.Pod); isPod { // A binding and an eviction leave no managedFields.
		for _, c := range pod.Status.Conditions {
			last = later(last, c.LastTransitionTime.Time)
		}
	}
	return last
}

func lastWrite(o api.Object, withStatus bool) time.Time {
	last := o.GetCreationTimestamp().Time
	for _, entry := range o.GetManagedFields() {
		if entry.Time != nil && (withStatus || entry.Subresource != "status") {
			last = later(last, entry.Time.Time)
		}
	}
	return last
}

// stagesBetween derives versions from the timestamps of an object in a new list. old is the last one of its name that was seen, or nil.
func stagesBetween(old, o api.Object) (stages []sighting) {
	if old != nil && old.GetUID() != o.GetUID() {
		stages, old = []sighting{{object: old, removed: true, at: o.GetCreationTimestamp().Time}}, nil
	}
	if old != nil && old.GetDeletionTimestamp() != nil {
		return nil
	}
	if node, isNode := o.(*corev1.Node); isNode {
		if c := api.NodeCondition(node, corev1.NodeReady); old == nil && c != nil {
			stages = append(stages, sighting{object: o, at: later(node.CreationTimestamp.Time, c.LastTransitionTime.Time)})
		}
		return stages
	}
	first := sighting{object: api.ShallowCopy(o), at: o.GetCreationTimestamp().Time}
	first.object.SetDeletionTimestamp(nil)
	if status := reflect.ValueOf(first.object).Elem().FieldByName("Status"); status.IsValid() {
		status.SetZero()
	}
	if pod, isPod := o.(*corev1.Pod); isPod {
		return append(stages, stagesOfPod(first.object.(*corev1.Pod), &pod.Status)...)
	}
	if old != nil {
		first.at = lastWrite(o, false)
	}
	return append(stages, first)
}

// stagesOfPod returns a pod without a status as it was created, bound, started and ready. A recorder ignores the stages that it has seen.
func stagesOfPod(pod *corev1.Pod, status *corev1.PodStatus) (stages []sighting) {
	node, at := pod.Spec.NodeName, pod.CreationTimestamp.Time
	add := func(since time.Time) {
		at = later(at, since)
		stages = append(stages, sighting{object: api.Shallow(pod), at: at})
	}
	reached := func(kind corev1.PodConditionType) int {
		return slices.IndexFunc(status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == kind && c.Status == corev1.ConditionTrue
		})
	}
	pod.Spec.NodeName = ""
	add(at)
	if i := reached(corev1.PodScheduled); i >= 0 {
		pod.Spec.NodeName = node
		add(status.Conditions[i].LastTransitionTime.Time)
	}
	if len(status.ContainerStatuses) > 0 {
		state := &status.ContainerStatuses[0].State
		started := later(api.Deref(state.Running, corev1.ContainerStateRunning{}).StartedAt.Time,
			api.Deref(state.Terminated, corev1.ContainerStateTerminated{}).StartedAt.Time)
		if !started.IsZero() {
			pod.Status.Phase = corev1.PodRunning
			add(started)
		}
	}
	if i := reached(corev1.PodReady); i >= 0 {
		pod.Status.Conditions = status.Conditions[i : i+1]
		add(status.Conditions[i].LastTransitionTime.Time)
	}
	return stages
}
