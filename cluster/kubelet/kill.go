package kubelet

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// killing is the state of killing a pod. Its main containers stop concurrently, then its sidecars in reverse order, and
// finally the sandbox.
type killing struct {
	worker    *worker
	running   map[string]bool // containers that have not terminated
	waiting   []*turn
	hooks     []*preStop
	cancelled bool
	left      int
	err       error
	done      func(error)
}

// turn is a sidecar that waits for other containers to terminate.
type turn struct {
	name  string
	timer sim.Timer
	run   func()
}

// killPod stops the pod's containers and sandboxes. grace is in seconds; 0 means the pod's own grace period.
func (w *worker) killPod(grace int64, done func(error)) {
	kill := &killing{worker: w, running: map[string]bool{}, done: func(err error) {
		w.killing = nil
		if err != nil {
			done(err)
			return
		}
		w.stopSandboxes(done)
	}}
	w.killing = kill
	live := w.kubelet.runtime.Status(w.uid).Running()
	kill.left = len(live)
	for _, c := range live {
		kill.running[c.Name] = true
	}
	if kill.left == 0 {
		kill.done(nil)
		return
	}
	for _, c := range live {
		order := killOrder{id: c.ID, name: c.Name}
		w.killContainer(&order, grace, kill, func(err error) { kill.ended(c.Name, err) })
	}
}

func (kill *killing) ended(name string, err error) {
	if kill.cancelled {
		return
	}
	if err != nil {
		kill.err = fmt.Errorf("failed to \"KillContainer\" for %q: %w", name, err)
	}
	delete(kill.running, name)
	kill.left--
	for _, t := range slices.Clone(kill.waiting) {
		if !kill.mustWait(t.name) {
			kill.release(t)
		}
	}
	if kill.left == 0 {
		kill.done(kill.err)
	}
}

// mustWait reports whether a sidecar must wait for other containers: all main containers, and the sidecars that started
// after it.
func (kill *killing) mustWait(name string) bool {
	pod := kill.worker.pod
	at := slices.IndexFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == name && api.IsSidecar(&c) })
	if at < 0 {
		return false
	}
	for i := range pod.Spec.Containers {
		if kill.running[pod.Spec.Containers[i].Name] {
			return true
		}
	}
	for i := at + 1; i < len(pod.Spec.InitContainers); i++ {
		if c := &pod.Spec.InitContainers[i]; api.IsSidecar(c) && kill.running[c.Name] {
			return true
		}
	}
	return false
}

// await calls next when the container can be stopped, or at the end of its grace period. waited is the elapsed time in
// seconds.
func (kill *killing) await(name string, grace int64, next func(waited int64)) {
	if kill == nil || grace <= 0 || !kill.mustWait(name) {
		next(0)
		return
	}
	k := kill.worker.kubelet
	began := k.now()
	t := &turn{name: name}
	t.run = func() { next(int64(k.now().Sub(began) / time.Second)) }
	t.timer = k.process.For(graceWait).After(time.Duration(grace)*time.Second, func() { kill.release(t) })
	kill.waiting = append(kill.waiting, t)
}

func (kill *killing) release(t *turn) {
	i := slices.Index(kill.waiting, t)
	if i < 0 {
		return
	}
	kill.waiting = slices.Delete(kill.waiting, i, i+1)
	kill.worker.kubelet.process.Cancel(t.timer)
	t.run()
}

// cancel abandons the killing, so that the next sync can begin it again with a shorter grace period. That runs the preStop hooks again.
func (kill *killing) cancel() {
	kill.cancelled = true
	for _, t := range kill.waiting {
		kill.worker.kubelet.process.Cancel(t.timer)
	}
	for _, hook := range kill.hooks {
		if hook.next != nil {
			hook.next = nil
			hook.cancel()
		}
	}
	kill.done(errCancelled)
}

// killContainer stops a container: event, preStop hook, wait for other containers, SIGTERM, and SIGKILL at the end of
// the grace period.
func (w *worker) killContainer(order *killOrder, override int64, kill *killing, done func(error)) {
	k := w.kubelet
	spec := w.spec(order.name)
	if spec == nil {
		k.runtime.StopContainer(k.process, w.uid, order.id, minimumGrace*time.Second, done)
		return
	}
	grace := w.graceOf(spec, order.reason)
	message := order.message
	if message == "" {
		message = "Stopping container " + spec.Name
	}
	k.containerEvent(w.pod, spec, corev1.EventTypeNormal, "Killing", message)
	if override > 0 {
		grace = override
	}
	var hook *preStop
	hook = w.runPreStop(spec, order.id, grace, func(spent int64) {
		grace -= spent
		kill.await(spec.Name, grace, func(waited int64) {
			w.stop(spec, order.id, max(grace-waited, minimumGrace), func(err error) {
				if hook.hook != nil {
					hook.containerEnded()
				}
				done(err)
			})
		})
	})
	if kill != nil {
		kill.hooks = append(kill.hooks, hook)
	}
}

// stop sends the container its stop signal. SIGKILL ends it at once. A program is assumed to handle any other signal as it handles SIGTERM.
func (w *worker) stop(spec *corev1.Container, id string, grace int64, done func(error)) {
	k := w.kubelet
	if spec.Lifecycle != nil && api.Deref(spec.Lifecycle.StopSignal, "") == corev1.SIGKILL {
		grace = 0
	}
	k.runtime.StopContainer(k.process, w.uid, id, time.Duration(grace)*time.Second, func(err error) {
		if err == runtime.ErrNotFound {
			err = nil
		}
		done(err)
	})
}

func (w *worker) spec(name string) *corev1.Container {
	for _, list := range [][]corev1.Container{w.pod.Spec.Containers, w.pod.Spec.InitContainers} {
		for i := range list {
			if list[i].Name == name {
				return &list[i]
			}
		}
	}
	for i := range w.pod.Spec.EphemeralContainers {
		if c := ephemeral(w.pod, i); c.Name == name {
			return c
		}
	}
	return nil
}

// graceOf returns the grace period of a container in seconds: that of the pod's deletion, or else of the failed probe,
// or else of the pod's spec.
func (w *worker) graceOf(spec *corev1.Container, reason killReason) int64 {
	pod := w.pod
	if pod.DeletionGracePeriodSeconds != nil {
		return *pod.DeletionGracePeriodSeconds
	}
	if pod.Spec.TerminationGracePeriodSeconds == nil {
		return minimumGrace
	}
	for _, p := range []struct {
		reason killReason
		probe  *corev1.Probe
	}{{killStartup, spec.StartupProbe}, {killLiveness, spec.LivenessProbe}} {
		if p.reason == reason && p.probe != nil && p.probe.TerminationGracePeriodSeconds != nil {
			return *p.probe.TerminationGracePeriodSeconds
		}
	}
	return *pod.Spec.TerminationGracePeriodSeconds
}

// stopSandboxes stops the pod's sandboxes one after another.
func (w *worker) stopSandboxes(done func(error)) {
	k := w.kubelet
	sandboxes := k.runtime.Status(w.uid).Sandboxes
	var next func(i int)
	next = func(i int) {
		if i == len(sandboxes) {
			done(nil)
			return
		}
		k.runtime.StopSandbox(k.process, w.uid, sandboxes[i].ID, func(err error) {
			if err != nil {
				done(fmt.Errorf("failed to \"KillPodSandbox\" for %q: %w", w.uid, err))
				return
			}
			next(i + 1)
		})
	}
	next(0)
}
