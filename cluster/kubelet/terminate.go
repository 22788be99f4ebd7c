package kubelet

import (
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// unmountTime is the time for unmounting the volumes of a terminated pod: the intervals of the reconciler and of the
// wait for it (podAttachAndMountRetryInterval).
const unmountTime = 300 * time.Millisecond

// syncTerminating stops all containers of a pod and updates its status.
func (w *worker) syncTerminating() {
	k := w.kubelet
	status := w.status(w.seen, false)
	if w.kill != nil {
		w.kill.change(&status)
	}
	k.statuses.set(w.pod, status)
	k.probes.stop(w, false)
	w.killPod(w.grace, func(err error) {
		if errors.Is(err, errCancelled) { // The grace period was shortened, and the next sync is due.
			w.done(err, false)
			return
		}
		if err != nil {
			k.event(w.pod, corev1.EventTypeWarning, "FailedKillPod", fmt.Sprintf("error killing pod: %v", err))
			w.done(fmt.Errorf("error killing terminating pod: %w", err), false)
			return
		}
		k.probes.stop(w, true)
		stopped := k.runtime.Status(w.uid)
		if len(stopped.Running()) > 0 {
			w.done(fmt.Errorf("detected running containers after a successful KillPod"), false)
			return
		}
		k.claims.unprepare(w.pod, func() {
			k.statuses.set(w.pod, w.status(stopped, true))
			w.terminated = true
			if w.kill != nil {
				w.kill.end()
			}
			w.done(nil, true)
		})
	})
}

// killRequest terminates a pod at the request of another part of the kubelet: the eviction manager, or a node shutdown.
type killRequest struct {
	grace  int64                   // in seconds
	change func(*corev1.PodStatus) // sets the reason in the pod's status
	end    func()                  // called when the containers have stopped
	evicts bool                    // whether the containers are removed afterwards, to free their disk space
}

// leastKillTimeout is the shortest time, in seconds, for which killNow waits (minTimeout of killPodNow).
const leastKillTimeout = 10

// killNow terminates a pod. It calls done when the containers have stopped, or if that takes much longer than the grace period.
func (k *Kubelet) killNow(w *worker, request killRequest, done func()) {
	if w.terminated {
		done()
		return
	}
	ended, before := false, w.kill
	timeout := k.process.For(graceWait).After(time.Duration(max(request.grace*3/2, leastKillTimeout))*time.Second, func() {
		if !ended {
			ended = true
			k.event(w.pod, corev1.EventTypeWarning, "ExceededGracePeriod", "Container runtime did not kill the pod within specified grace period.")
			done()
		}
	})
	request.end = func() {
		if before != nil {
			before.end()
		}
		if !ended {
			ended = true
			k.process.Cancel(timeout)
			done()
		}
	}
	w.kill = &request
	k.update(w.pod, updateKill)
}

// syncTerminated cleans up after a pod and sets its final status. The status manager then deletes the pod from the API.
func (w *worker) syncTerminated() {
	k := w.kubelet
	k.probes.stop(w, true)
	k.statuses.set(w.pod, w.status(w.seen, true))
	wait := time.Duration(0)
	if len(w.pod.Spec.Volumes) > 0 {
		wait = unmountTime
	}
	k.process.For(mountingWait).After(wait, func() {
		w.volumes.unmount(w)
		k.runtime.RemoveVolumes(w.uid)
		w.released, w.finished = true, true
		k.process.Cancel(w.requeued)
		k.process.Cancel(w.deadline)
		k.statuses.finish(w.pod)
		if w.kill != nil && w.kill.evicts {
			k.runtime.RemovePod(k.process, w.uid, func(error) {})
		}
		w.done(nil, false)
		k.sweep.request()
	})
}

// sweep is the kubelet's housekeeping. It removes workers of deleted pods, and kills containers of unknown pods. It
// runs at multiples of two seconds, but only if there is work.
type sweep struct {
	kubelet *Kubelet
	planned bool
}

func (s *sweep) request() {
	if s.planned {
		return
	}
	s.planned = true
	s.kubelet.process.For(sweepWait).After(s.kubelet.untilTick(housekeepingPeriod), s.run)
}

func (s *sweep) run() {
	s.planned = false
	k := s.kubelet
	if !k.source.ready {
		s.request()
		return
	}
	for _, w := range k.orderedWorkers() {
		if w.finished && (w.removed || w.restart) {
			s.forget(w)
		}
	}
	for _, uid := range k.runtime.Pods() {
		if k.workers[uid] == nil && k.source.pods[uid] == nil {
			s.orphan(uid)
		}
	}
}

// forget removes the worker of a terminated pod. If the manifest of a static pod exists again, the pod is restarted.
func (s *sweep) forget(w *worker) {
	k := s.kubelet
	delete(k.workers, w.uid)
	k.rests.current = false
	k.statuses.forget(w.uid)
	k.runtime.RemovePod(k.process, w.uid, func(error) {})
	if pod := k.source.pods[w.uid]; w.restart && pod != nil {
		k.update(pod, updateCreate)
	}
}

// orphan terminates the containers of a pod that was deleted while the kubelet was down.
func (s *sweep) orphan(uid types.UID) {
	k := s.kubelet
	for _, c := range k.runtime.Status(uid).Running() {
		k.runtime.StopContainer(k.process, uid, c.ID, time.Second, func(error) { s.request() })
	}
	if len(k.runtime.Status(uid).Running()) == 0 {
		k.runtime.RemovePod(k.process, uid, func(error) {})
	}
}

// orderedWorkers returns the workers sorted by the UIDs of their pods.
func (k *Kubelet) orderedWorkers() []*worker {
	out := make([]*worker, 0, len(k.workers))
	for _, uid := range sortedUIDs(k.workers) {
		out = append(out, k.workers[uid])
	}
	return out
}
