package kubelet

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/rare"
)

var statusLate = marks.New("kubelet: a pod is gone before its last status is written")

// statusManager stores the latest status of every pod and writes it to the API, one pod after another, with a GET and a
// PATCH. It also sends the final DELETE. Every ten seconds it checks for failed updates and for changes made by others.
type statusManager struct {
	kubelet *Kubelet
	entries map[types.UID]*statusEntry
	queue   []types.UID
	busy    bool
	// suspects contains the pods to check at the next reconciliation.
	suspects map[types.UID]bool
	planned  bool
	// slowStatus is nil unless it is switched on.
	slowStatus rare.Trigger
}

var slowStatus = rare.New("kubelet/slow-status", 10, "a kubelet sends the status of a pod up to 15 s late")

// statusEntry is the status of a pod. version is its current version, and sent the last version written to the API.
type statusEntry struct {
	uid             types.UID
	namespace, name string
	status          corev1.PodStatus
	version, sent   uint64
	to              types.UID // the UID of the pod to which the status was written, because the mirror pod of a static pod can be replaced
	finished        bool      // whether the pod has terminated permanently
	queued          bool
	forgotten       bool
	since           sim.Monotonic // when the oldest unsent change was made
	cause           sim.Cause
	path            sim.Path // of the last change, or of the last failure to send it
	failed          bool
}

func newStatusManager(k *Kubelet) statusManager {
	return statusManager{kubelet: k, entries: map[types.UID]*statusEntry{}, suspects: map[types.UID]bool{}, slowStatus: slowStatus.At(k.process, "")}
}

// get returns the status that was last set for a pod.
func (m *statusManager) get(uid types.UID) (*corev1.PodStatus, bool) {
	if e := m.entries[uid]; e != nil {
		return &e.status, true
	}
	return nil, false
}

// latest returns the status that was last set for a pod, or else the one in the API.
func (m *statusManager) latest(pod *corev1.Pod) *corev1.PodStatus {
	if s, ok := m.get(pod.UID); ok {
		return s
	}
	if mirror := m.kubelet.source.mirrorOf(pod); mirror != nil {
		return &mirror.Status
	}
	return &pod.Status
}

// set sets a pod's status. It modifies the conditions of s.
func (m *statusManager) set(pod *corev1.Pod, s corev1.PodStatus) {
	s.ObservedGeneration = pod.Generation
	m.store(pod, s, pod.DeletionTimestamp != nil, false)
}

// finish sets the final status of a pod: all containers are terminated, and the phase is terminal.
func (m *statusManager) finish(pod *corev1.Pod) {
	s := podstatus.Finish(pod, m.latest(pod))
	s.Conditions = append([]corev1.PodCondition(nil), s.Conditions...)
	m.store(pod, s, true, true)
}

func (m *statusManager) store(pod *corev1.Pod, s corev1.PodStatus, force, finished bool) {
	old := m.latest(pod)
	if !podstatus.TransitionAllowed(&pod.Spec, old, &s) {
		return
	}
	podstatus.Normalize(&s, old, m.kubelet.wall())
	e := m.entries[pod.UID]
	if e == nil {
		e = &statusEntry{uid: pod.UID, namespace: pod.Namespace, name: pod.Name}
		m.entries[pod.UID] = e
	} else if podstatus.Equal(&e.status, &s) && !force {
		return
	}
	if e.version == e.sent {
		e.since = m.kubelet.now()
	}
	m.kubelet.workers[pod.UID].wakeAll()
	e.status = s
	e.version++
	e.cause, e.path, e.failed = m.kubelet.process.Cause(), m.kubelet.process.Path(), false
	e.finished = e.finished || finished
	m.enqueue(e)
}

// setReady changes whether a container is ready, and updates the pod's conditions.
func (m *statusManager) setReady(w *worker, id string, ready bool) {
	m.change(w, id, func(c *corev1.ContainerStatus) bool {
		differs := c.Ready != ready
		c.Ready = ready
		return differs
	}, func(s *corev1.PodStatus) {
		s.Conditions = podstatus.SetCondition(s.Conditions, podstatus.Ready(w.pod, s.Conditions, s.ContainerStatuses, s.InitContainerStatuses, s.Phase))
		s.Conditions = podstatus.SetCondition(s.Conditions, podstatus.ContainersReady(w.pod, s.ContainerStatuses, s.InitContainerStatuses, s.Phase))
	})
}

// setStarted changes whether a container has passed its startup probe.
func (m *statusManager) setStarted(w *worker, id string, started bool) {
	m.change(w, id, func(c *corev1.ContainerStatus) bool {
		differs := c.Started == nil || *c.Started != started
		c.Started = &started
		return differs
	}, func(*corev1.PodStatus) {})
}

// change edits the status of a container in a copy of the pod's status. If edit returns true, the copy is completed and
// stored.
func (m *statusManager) change(w *worker, id string, edit func(*corev1.ContainerStatus) bool, complete func(*corev1.PodStatus)) {
	old, ok := m.get(w.uid)
	if !ok {
		return
	}
	s := *old
	s.Conditions = slices.Clone(s.Conditions)
	s.ContainerStatuses, s.InitContainerStatuses = slices.Clone(s.ContainerStatuses), slices.Clone(s.InitContainerStatuses)
	for _, list := range [][]corev1.ContainerStatus{s.ContainerStatuses, s.InitContainerStatuses} {
		for i := range list {
			if list[i].ContainerID == id && edit(&list[i]) {
				complete(&s)
				m.store(w.pod, s, false, false)
				return
			}
		}
	}
}

// forget removes a deleted pod.
func (m *statusManager) forget(uid types.UID) {
	if e := m.entries[uid]; e != nil {
		m.kubelet.workers[uid].wakeAll()
		e.forgotten = true
		delete(m.entries, uid)
	}
}

// enqueue queues a pod's status for sending.
func (m *statusManager) enqueue(e *statusEntry) {
	if !e.queued {
		e.queued = true
		m.queue = append(m.queue, e.uid)
	}
	m.next()
}

// next sends the first queued status.
func (m *statusManager) next() {
	for !m.busy && len(m.queue) > 0 {
		e := m.entries[m.queue[0]]
		m.queue = m.queue[1:]
		if e == nil {
			continue
		}
		e.queued = false
		m.busy = true
		k := m.kubelet
		k.process.Because(e.cause)
		k.process.Rejoin(e.path, statusQueue)
		if late := m.slowStatus.Delay(15 * time.Second); late > 0 {
			k.process.For(rareDelay).After(late, func() { m.send(e) })
			return
		}
		k.process.ChargeFunc(k.ops.status, 1, func() { m.send(e) })
	}
}

// release continues with the next queued status.
func (m *statusManager) release() {
	m.busy = false
	m.next()
}

// retry checks a pod again at the next reconciliation.
func (m *statusManager) retry(uid types.UID) {
	if e := m.entries[uid]; e != nil && !e.queued {
		e.path, e.failed = m.kubelet.process.Path(), true
	}
	m.suspect(uid)
	m.release()
}

// send reads the pod from the API and patches its status if necessary.
func (m *statusManager) send(e *statusEntry) {
	k := m.kubelet
	version := e.version
	if pod := k.source.pods[e.uid]; pod != nil && podstatus.IsStatic(pod) && k.source.mirrorOf(pod) == nil {
		m.release() // Wait until the mirror pod exists.
		return
	}
	k.client.Start(&api.Request{Verb: api.VerbGet, Resource: api.Pods, Namespace: e.namespace, Name: e.name}, func(r *api.Response, err error) {
		switch {
		case apierrors.IsNotFound(err):
			statusLate.Reach(m.kubelet.process)
			m.release()
		case err != nil:
			m.retry(e.uid)
		default:
			m.compareAndPatch(e, version, r.Object.(*corev1.Pod))
		}
	})
}

func (m *statusManager) compareAndPatch(e *statusEntry, version uint64, pod *corev1.Pod) {
	k := m.kubelet
	if uid := k.source.translate(pod); uid != e.uid {
		m.forget(e.uid) // The pod was deleted and recreated.
		m.release()
		return
	}
	merged := podstatus.Merge(pod, &pod.Status, &e.status, k.mayRun(e.uid) && !k.bugs.endsEarly, k.wall())
	if k.resizes.dropsEvaluation(pod) {
		merged.Conditions = slices.DeleteFunc(merged.Conditions, podstatus.IsResizeEvaluation)
	}
	if api.Equal(&pod.Status, &merged) && api.Same(&pod.Status, &merged) { // Most differ, which their encodings show fastest.
		m.sent(e, version, pod)
		return
	}
	r := &api.Request{Verb: api.VerbPatch, Resource: api.Pods, Subresource: "status", Namespace: pod.Namespace, Name: pod.Name, Patch: statusPatch(pod, merged)}
	k.client.Start(r, func(r *api.Response, err error) {
		if err != nil {
			m.retry(e.uid)
			return
		}
		m.sent(e, version, r.Object.(*corev1.Pod))
	})
}

// mayRun reports whether a pod may still have running containers.
func (k *Kubelet) mayRun(uid types.UID) bool {
	w := k.workers[uid]
	return w != nil && !w.terminated
}

// sent records a successful update. If it was the final one, it deletes the pod.
func (m *statusManager) sent(e *statusEntry, version uint64, pod *corev1.Pod) {
	k := m.kubelet
	if e.sent < version {
		k.metrics.statusSync.Observe(k.now().Sub(e.since))
		e.since = k.now()
	}
	e.sent, e.to = version, pod.UID
	if !m.deletable(e, pod) {
		m.release()
		return
	}
	uid := pod.UID
	options := metav1.NewDeleteOptions(0)
	options.Preconditions = &metav1.Preconditions{UID: &uid}
	k.client.Start(&api.Request{Verb: api.VerbDelete, Resource: api.Pods, Namespace: pod.Namespace, Name: pod.Name, Delete: options}, func(_ *api.Response, err error) {
		if err != nil {
			m.retry(e.uid)
			return
		}
		m.forget(e.uid)
		m.release()
	})
}

// deletable reports whether a pod that is being deleted can be removed from the API.
func (m *statusManager) deletable(e *statusEntry, pod *corev1.Pod) bool {
	ended := api.IsPodTerminal(pod) && e.finished || m.kubelet.bugs.removesEarly
	return pod.DeletionTimestamp != nil && !podstatus.IsMirror(pod) && ended
}

// statusPatch returns the strategic merge patch that changes the pod's status. The pod's UID is a precondition.
func statusPatch(pod *corev1.Pod, next corev1.PodStatus) *api.PatchBody {
	uid := pod.UID
	dropsEvaluation := slices.ContainsFunc(pod.Status.Conditions, podstatus.IsResizeEvaluation) &&
		!slices.ContainsFunc(next.Conditions, podstatus.IsResizeEvaluation)
	return &api.PatchBody{
		Type: types.StrategicMergePatchType, SizeBytes: patchSize(&pod.Status, &next),
		Apply: func(o api.Object) (api.Object, error) {
			old := o.(*corev1.Pod)
			if old.UID != uid {
				return nil, apierrors.NewConflict(api.Pods.GroupResource(), old.Name,
					fmt.Errorf("Precondition failed: UID in precondition: %v, UID in object meta: %v", uid, old.UID))
			}
			p := api.Shallow(old)
			p.Status = next
			p.Status.Conditions = foreignAndOwned(old.Status.Conditions, next.Conditions)
			if dropsEvaluation {
				p.Status.Conditions = slices.DeleteFunc(p.Status.Conditions, podstatus.IsResizeEvaluation)
			}
			return p, nil
		},
	}
}

// foreignAndOwned returns the kubelet's conditions from next and all others from now.
func foreignAndOwned(now, next []corev1.PodCondition) []corev1.PodCondition {
	out := make([]corev1.PodCondition, 0, max(len(now), len(next))) // Usually, both contain the same types.
	for _, c := range now {
		if !podstatus.Owned(c.Type) && c.Type != corev1.DisruptionTarget {
			out = append(out, c)
		}
	}
	for _, c := range next {
		if podstatus.Owned(c.Type) || c.Type == corev1.DisruptionTarget {
			out = append(out, c)
		}
	}
	return out
}

// Lengths of the parts of a status patch in bytes, measured with a real kubelet.
const (
	patchBase      = 120 // {"metadata":{"uid":...},"status":{...}}
	patchCondition = 130
	patchOrder     = 30 // of a condition in $setElementOrder
	patchContainer = 650
	patchAddresses = 140
)

// patchSize returns the modelled length of the patch from a to b.
func patchSize(a, b *corev1.PodStatus) int {
	size := patchBase
	for i := range b.Conditions {
		size += patchOrder
		if was := podstatus.Condition(a.Conditions, b.Conditions[i].Type); was == nil || *was != b.Conditions[i] {
			size += patchCondition + len(b.Conditions[i].Message)
		}
	}
	if !equality.Semantic.DeepEqual(a.ContainerStatuses, b.ContainerStatuses) {
		size += patchContainer * len(b.ContainerStatuses)
	}
	if len(b.InitContainerStatuses) > 0 && !equality.Semantic.DeepEqual(a.InitContainerStatuses, b.InitContainerStatuses) {
		size += patchContainer * len(b.InitContainerStatuses)
	}
	if a.PodIP != b.PodIP || a.HostIP != b.HostIP {
		size += patchAddresses
	}
	return size
}

// compare is called when a pod has changed in the API. If its status is not the one that was sent, another client has
// changed it.
func (m *statusManager) compare(uid types.UID) {
	if m.entries[uid] != nil {
		m.suspect(uid)
	}
}

func (m *statusManager) suspect(uid types.UID) {
	m.suspects[uid] = true
	if !m.planned {
		m.planned = true
		m.kubelet.process.For(statusRetry).At(m.kubelet.untilTick(reconcilePeriod), 0, m.kubelet.kinds.status, 0, m.kubelet)
	}
}

// statusDue runs the periodic reconciliation.
func statusDue(_ uint64, ref any) {
	m := &ref.(*Kubelet).statuses
	m.planned = false
	suspects := sortedUIDs(m.suspects)
	m.suspects = map[types.UID]bool{}
	for _, uid := range suspects {
		if e := m.entries[uid]; e != nil && (e.sent < e.version || m.outdated(e)) {
			m.notePath(e)
			m.enqueue(e)
		}
	}
}

// notePath updates the path of a status that the reconciliation sends. One that is on its way already keeps its own.
func (m *statusManager) notePath(e *statusEntry) {
	switch p := m.kubelet.process; {
	case e.failed:
		e.path, e.failed = p.Extend(e.path, statusRetry, 0), false
	case e.sent == e.version && !e.queued:
		e.path = p.Path()
	}
}

// outdated reports whether the pod in the API must be deleted or has a different status.
func (m *statusManager) outdated(e *statusEntry) bool {
	pod := m.kubelet.source.pods[e.uid]
	if pod == nil {
		return false
	}
	if mirror := m.kubelet.source.mirrorOf(pod); mirror != nil {
		pod = mirror
	}
	return m.deletable(e, pod) || !podstatus.Equal(&pod.Status, &e.status) || m.kubelet.resizes.dropsEvaluation(pod)
}
