package expectations

import (
	"errors"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// Refuted reports whether a wait that has just passed did so on a status from before a fault. If it has read such a status, the task waits
// until the expression becomes false, or until the cluster has had the time to notice the fault. After that, it waits for statuses that
// are still wrong. It returns their objects if the step's time, of which so much is left, is over first.
//
// A wait that was false at first may be about the fault's effects, or about a state that passes. It is therefore held back only by objects
// that have not been written since the fault, or that count a pod which does not serve.
func (w *Wait) Refuted(t *sim.Task, wasFalse bool, left time.Duration) (refuted bool, wrong []reports.Ref) {
	j, p := w.judge, w.watch.program
	if w.Err != nil || !p.ReadsStatus || p.ReadsTime || j.noticedBy == 0 {
		return false, nil
	}
	var outdated []api.Object
	if j.mayBeStale(p) {
		outdated = j.outdated(p.Found.Calls(), api.IsPodReady)
	}
	if wasFalse && len(outdated) > 0 {
		wrong := j.outdated(p.Found.Calls(), j.onlyLooksReady)
		outdated = slices.DeleteFunc(outdated, func(o api.Object) bool {
			return j.isWrittenSinceFault(o) && (api.ResourceOf(o) == api.Nodes || !slices.Contains(wrong, o))
		})
	}
	began, still := j.simulation.Now(), j.stillWrong(p.Found.Calls())
	if outdated = append(outdated, still...); len(outdated) == 0 {
		return false, nil
	}
	var isFalse sim.Signal
	w.watch.active, w.watch.look = true, func() {
		var absent *expressions.AbsentError
		if ok, err := p.Eval(w.watch.view); !ok && (err == nil || errors.As(err, &absent)) {
			refuted = slices.ContainsFunc(outdated, j.hasDeclined) // Otherwise the expression was true for a reason of its own.
			w.Stop()
			isFalse.Set()
		}
	}
	defer w.Stop()
	t.Wait(max(j.noticedBy.Sub(began), 0), &isFalse)
	for !isFalse.IsSet() {
		rest := left - j.simulation.Now().Sub(began)
		if still = j.stillWrong(p.Found.Calls()); len(still) == 0 || rest <= 0 {
			for _, o := range still {
				wrong = append(wrong, refs.Of(o))
			}
			break
		}
		t.Wait(min(rest, time.Second), &isFalse)
	}
	return refuted, wrong
}

// stillWrong returns the objects of some lookups whose status is known to hide a fault, however long ago that was.
func (j *Judge) stillWrong(calls []expressions.Lookup) []api.Object {
	isReplaced := func(pod *corev1.Pod) bool { // It does not serve, but its status rightly says that it is ready.
		runsPause := func(s corev1.ContainerStatus) bool { return s.Image == runtime.PauseImage }
		return slices.ContainsFunc(pod.Status.ContainerStatuses, runsPause)
	}
	replaced, _ := j.hitPods(0, isReplaced)
	affected, namespaces := j.hitPods(0, func(pod *corev1.Pod) bool {
		return pod.DeletionTimestamp == nil && !isReplaced(pod) && j.onlyLooksReady(pod)
	})
	return slices.DeleteFunc(j.read(calls), func(o api.Object) bool {
		switch api.ResourceOf(o) {
		case api.Nodes:
			return !api.Nodes.IsReady(o) || j.IsSilent == nil || !j.IsSilent(o.GetName())
		case api.EndpointSlices, api.Endpoints, api.PodDisruptionBudgets:
			return !namespaces[o.GetNamespace()]
		}
		return !affected[o.GetUID()] && (replaced[o.GetUID()] || j.isWrittenSinceFault(o) || !j.countsLostPods(o))
	})
}

// hasDeclined reports whether an object is gone, or has changed and is not known to be ready.
func (j *Judge) hasDeclined(o api.Object) bool {
	r := api.ResourceOf(o)
	now, exists := j.sources[""].Get(r, api.KeyOf(o))
	return !exists || now.GetResourceVersion() != o.GetResourceVersion() && (r.ReadyWhen == "" || !r.IsReady(now))
}

func (j *Judge) isWrittenSinceFault(o api.Object) bool {
	revision, err := strconv.ParseInt(o.GetResourceVersion(), 10, 64)
	return err != nil || revision > j.faultRevision
}

func (j *Judge) onlyLooksReady(pod *corev1.Pod) bool {
	serving, known := view{judge: j}.Serving(pod)
	return api.IsPodReady(pod) && known && serving == 0
}

// read returns the objects of some lookups.
func (j *Judge) read(calls []expressions.Lookup) (read []api.Object) {
	store := j.sources[""]
	for _, call := range calls {
		if call.Key != "" {
			if o, exists := store.Get(call.Resource, call.Key); exists {
				read = append(read, o)
			}
		} else if selector, err := labels.Parse(call.Selector); err == nil {
			read = append(read, store.List(call.Resource, call.Namespace, selector)...)
		}
	}
	return read
}

// outdated returns the objects of some lookups that still look healthy, although a fault has hit them or their pods. counts selects
// the pods.
func (j *Judge) outdated(calls []expressions.Lookup, counts func(*corev1.Pod) bool) []api.Object {
	affected, namespaces := j.hitPods(j.simulation.Now(), counts)
	return slices.DeleteFunc(j.read(calls), func(o api.Object) bool {
		switch api.ResourceOf(o) {
		case api.Nodes:
			return !api.Nodes.IsReady(o) || j.hit[refs.Of(o)] <= j.simulation.Now()
		case api.EndpointSlices, api.Endpoints, api.PodDisruptionBudgets:
			return !namespaces[o.GetNamespace()]
		}
		return !affected[o.GetUID()] && !j.countsLostPods(o)
	})
}

// hitPods returns the selected pods that a fault has hit directly or through their node, with their owners, and their namespaces.
// It leaves out faults that should have been noticed by a given time.
func (j *Judge) hitPods(by sim.Time, counts func(*corev1.Pod) bool) (affected map[types.UID]bool, namespaces map[string]bool) {
	store := j.sources[""]
	affected, namespaces = map[types.UID]bool{}, map[string]bool{}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", labels.Everything())) {
		if max(j.hit[refs.Of(pod)], j.hit[refs.To(api.Nodes, pod.Spec.NodeName)]) <= by || !counts(pod) {
			continue
		}
		affected[pod.UID], namespaces[pod.Namespace] = true, true
		owner := api.ControllerOf(&pod.ObjectMeta)
		if owner == nil {
			continue
		}
		affected[owner.UID] = true
		if set, exists := store.Get(api.ReplicaSets, api.Key(pod.Namespace, owner.Name)); exists && set.GetUID() == owner.UID {
			if top := api.ControllerOf(api.Meta(set)); top != nil {
				affected[top.UID] = true
			}
		}
	}
	return affected, namespaces
}

// countsLostPods reports whether the status of a workload counts more replicas than serve.
func (j *Judge) countsLostPods(o api.Object) bool {
	replicas, keepsPods := api.ReplicasOf(o)
	if !keepsPods {
		return false
	}
	serving, known := view{judge: j}.Serving(o)
	return known && serving < int(replicas.Available)
}
