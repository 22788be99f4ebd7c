package kubelet

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// updateKind is the reason for syncing a pod.
type updateKind uint8

const (
	updateCreate updateKind = iota
	updateChange
	updateSync
	updateKill
)

// worker manages a pod. It passes through these states in order: syncing, terminating (containers are being stopped),
// terminated (resources are being cleaned up), and finished.
type worker struct {
	kubelet *Kubelet
	uid     types.UID
	pod     *corev1.Pod // the latest version
	created sim.Monotonic
	ip      string // the pod's last address; as upstream, a restarted kubelet does not know those of stopped pods

	retries uint64 // the number of failed syncs
	pending bool   // whether an update is waiting
	cause   sim.Cause
	path    sim.Path // of the last update, or of a sync that waits for PLEG
	working bool     // whether a sync is in progress

	// backoffPath is the path of the first of the syncs that a crashed container's back-off has ended.
	backoffPath sim.Path

	terminating bool
	terminated  bool
	finished    bool
	deleted     bool // terminated because of its deletion, not because its containers have finished
	removed     bool // deleted from the API
	restart     bool // restart the static pod after it has terminated, because its manifest exists again
	grace       int64
	kill        *killRequest // set if another part of the kubelet terminates the pod
	evicted     *podstatus.Eviction

	seen     *runtime.PodStatus // the state last seen by PLEG
	seenAt   sim.Monotonic
	lastSync sim.Monotonic
	synced   syncInputs // of the last sync that was computed
	idle     bool       // whether that sync had nothing to do
	reads    bool       // whether the syncs of the idle pod read other objects
	probed   uint64     // counts what changes for the pod's probes
	requeued sim.Timer
	due      sim.Monotonic // of requeued
	deadline sim.Timer

	// See resting.go.
	resting       bool
	restingProbes []*probeWorker
	watches       []*watchedObject // those that the resting sync would read
	objectChanges uint64           // objectCache.changes when the last sync began
	refreshing    int              // counts the volumes whose files are being updated

	reasons    map[string]podstatus.Reason // why containers could not be started
	volumes    volumes
	keepsFiles bool // see Config.KeepsExistingFiles
	killing    *killing
	hook       *hook // the last one that was started
	released   bool  // whether volumes and records have been cleaned up
}

// update notifies a pod's worker of a change. The first update creates the worker.
func (k *Kubelet) update(pod *corev1.Pod, kind updateKind) {
	w := k.workers[pod.UID]
	if k.bugs.revivesFinished && w == nil && api.IsPodTerminal(pod) {
		pod = asNew(pod)
	}
	if w == nil {
		w = k.newWorker(pod)
	} else if w.terminating && kind == updateCreate {
		w.restart = true
		return
	}
	if w.finished {
		return
	}
	allocated, _ := k.machine.allocated(pod)
	w.wakeSync()
	w.setPod(allocated)
	w.decideTermination(pod, kind)
	w.pending, w.cause, w.path = true, k.process.Cause(), k.process.Path()
	w.wake()
}

func (k *Kubelet) newWorker(pod *corev1.Pod) *worker {
	w := &worker{kubelet: k, uid: pod.UID, created: k.now(), seen: k.runtime.Status(pod.UID), reasons: map[string]podstatus.Reason{}}
	w.seenAt = k.now()
	if api.IsPodTerminal(pod) && len(w.seen.Running()) == 0 {
		w.terminating, w.terminated = true, true // The pod had already terminated before this kubelet started.
	}
	k.workers[pod.UID] = w
	return w
}

// kill terminates a pod that no longer exists in the API.
func (k *Kubelet) kill(w *worker, pod *corev1.Pod) {
	if !w.finished {
		k.update(pod, updateKill)
	}
}

// decideTermination starts the pod's termination if the update requires it, and determines the grace period.
func (w *worker) decideTermination(pod *corev1.Pod, kind updateKind) {
	began := false
	if !w.terminating {
		switch {
		case pod.DeletionTimestamp != nil:
			w.deleted, began = true, true
		case api.IsPodTerminal(pod), kind == updateKill:
			began = true
		}
		w.terminating = began
	}
	if !w.terminating || w.terminated {
		return
	}
	before := w.grace
	w.grace = w.effectiveGrace(pod)
	if shortened := before != 0 && w.grace < before; began || shortened {
		w.volumes.cancel()
		// Before v1.38, a stop that has begun keeps its grace period (kubernetes/kubernetes#83916).
		if w.killing != nil && shortened && w.kubelet.minor() >= 38 {
			w.killing.cancel()
		}
	}
}

// effectiveGrace returns the grace period in seconds: the shortest requested so far, but at least 1.
func (w *worker) effectiveGrace(pod *corev1.Pod) int64 {
	g, set := w.grace, false
	if o := pod.DeletionGracePeriodSeconds; o != nil && (g == 0 || *o < g) {
		g, set = *o, true
	}
	if w.kill != nil && (g == 0 || w.kill.grace < g) {
		g, set = w.kill.grace, true
	}
	if !set && g == 0 && pod.Spec.TerminationGracePeriodSeconds != nil {
		g = *pod.Spec.TerminationGracePeriodSeconds
	}
	return max(g, 1)
}

// wake starts the next sync, unless one is in progress.
func (w *worker) wake() {
	if w.working {
		return
	}
	w.working = true
	w.kubelet.process.ChargeFunc(w.kubelet.ops.sync, 1, w.begin)
}

// begin takes the pending update. It waits until PLEG has inspected the pod since the last sync, so that the next sync
// sees the result.
func (w *worker) begin() {
	w.kubelet.process.Rejoin(w.path, nil)
	w.path = w.kubelet.process.Path()
	w.pending = false
	w.kubelet.process.Cancel(w.requeued)
	if !w.kubelet.pleg.fresh(w) {
		w.kubelet.pleg.waiters = append(w.kubelet.pleg.waiters, w)
		w.kubelet.pleg.await()
		return
	}
	w.run()
}

func (w *worker) run() {
	w.kubelet.process.Because(w.cause)
	switch {
	case w.terminated:
		w.syncTerminated()
	case w.terminating:
		w.syncTerminating()
	default:
		w.sync()
	}
}

// backoffError is an error after which the sync must be retried only after a delay.
type backoffError struct {
	error
	until sim.Monotonic
}

// errNetworkNotReady delays a pod until the node's network is ready. The sync is retried every second.
var errNetworkNotReady = errors.New("network is not ready")

// errCancelled ends a sync because the pod is being terminated.
var errCancelled = errors.New("context canceled")

// done ends a sync and schedules the next.
func (w *worker) done(err error, phaseChange bool) {
	k := w.kubelet
	w.lastSync = k.now()
	w.working = false
	if w.finished {
		return
	}
	w.followBackoff(err)
	switch {
	case phaseChange:
		w.pending = true
	case err == nil:
		w.requeueAt(resyncWait, w.nextSync(k.now()))
		w.restIfIdle()
	case errors.Is(err, errNetworkNotReady):
		w.requeue(networkRetry, w.retryPause(transientBackoff))
	default:
		d, why := syncBackoff, k.process.AboutError(retryOf(err), err)
		var b *backoffError
		if errors.As(err, &b) {
			d, why = min(max(b.until.Sub(k.now()), 0), k.settings.SyncFrequency), crashWait
		}
		w.requeue(why, w.retryPause(d))
	}
	if w.pending {
		w.wake()
	}
}

// followBackoff keeps the path of a crash during its back-off, whatever else causes a sync meanwhile.
func (w *worker) followBackoff(err error) {
	p := w.kubelet.process
	if !p.RecordsPaths() {
		return
	}
	var b *backoffError
	switch {
	case !errors.As(err, &b):
		w.backoffPath = sim.Path{}
	case w.backoffPath.IsZero():
		w.backoffPath = p.Path()
	default:
		p.Waited(w.backoffPath, crashWait)
	}
}

// retryOf names the pause after a sync that has failed.
func retryOf(err error) *sim.Wait {
	if errors.Is(err, errImagePull) || errors.Is(err, errImagePullBackOff) {
		return pullBackoff
	}
	return syncRetry
}

// requeue schedules a sync for the first run of the sync loop after d.
func (w *worker) requeue(why *sim.Wait, d time.Duration) {
	k := w.kubelet
	due := k.now().Add(d).Sub(k.base)
	late := (syncTick - due%syncTick) % syncTick
	w.requeueAt(why, k.now().Add(d+late))
}

func (w *worker) requeueAt(why *sim.Wait, due sim.Monotonic) {
	k := w.kubelet
	k.process.Cancel(w.requeued)
	k.rests.current = false
	w.due, w.requeued = due, k.process.For(why).At(due.Sub(k.now()), 0, k.kinds.requeue, 0, w)
}

func requeueDue(_ uint64, ref any) {
	w := ref.(*worker)
	w.kubelet.resync(w)
}

// resync schedules a sync without a new version of the pod.
func (k *Kubelet) resync(w *worker) {
	if !w.finished {
		k.update(w.pod, updateSync)
	}
}

// key returns the key for a kind of draw about the pod. It does not depend on the node.
func (w *worker) key(kind string) sim.Key {
	return sim.NewKey(kind).Text(string(w.uid)).Number(uint64(w.kubelet.process.Incarnation()))
}

// retryPause counts a failed sync, and returns the pause until the next one.
func (w *worker) retryPause(least time.Duration) time.Duration {
	w.retries++
	return w.kubelet.jittered(w.key("sync retry").Number(w.retries), least, workerJitterPart)
}
