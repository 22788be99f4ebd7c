package kubelet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// status computes the pod's status from the state last seen by PLEG.
func (w *worker) status(rt *runtime.PodStatus, terminal bool) corev1.PodStatus {
	k := w.kubelet
	if terminal {
		delete(k.resizes.states, w.uid)
	}
	if ip := rt.IP(); ip != "" {
		w.ip = ip
	}
	s := podstatus.Generate(&podstatus.Input{
		Pod: w.pod, Runtime: rt, PastIP: w.ip, Old: k.statuses.latest(w.pod), Terminal: terminal, Evict: w.eviction(),
		Probes: k.probes.of(w), HostIP: k.config.NodeIP, Resize: k.resizes.conditions(w.uid), Minor: k.minor(),
		Reason: func(container string) (podstatus.Reason, bool) {
			r, ok := w.reasons[container]
			return r, ok
		},
	})
	if k.bugs.recomputesPhase && api.IsPodTerminal(w.pod) {
		s.Phase = podstatus.Phase(w.pod, s.ContainerStatuses, s.InitContainerStatuses, terminal, rt)
	}
	if k.bugs.misstatesQOS && s.Phase == corev1.PodRunning {
		s.QOSClass = corev1.PodQOSGuaranteed
	}
	return s
}

// sync brings the pod closer to its spec: it updates the status, mounts volumes, and executes the required actions.
func (w *worker) sync() {
	w.objectChanges = w.kubelet.objects.changes
	if w.kubelet.machine.stuck[w.uid] || w.unchanged() {
		w.syncUnchanged()
		return
	}
	k := w.kubelet
	k.resizes.observe(w)
	status := w.status(w.seen, false)
	if status.Phase == corev1.PodSucceeded || status.Phase == corev1.PodFailed {
		k.statuses.set(w.pod, status)
		w.terminating = true
		w.grace = w.effectiveGrace(w.pod)
		w.done(nil, true)
		return
	}
	if status.Phase == corev1.PodRunning && k.statuses.latest(w.pod).Phase == corev1.PodPending {
		k.metrics.podStart.Observe(k.now().Sub(w.created))
	}
	k.statuses.set(w.pod, status)
	w.watchDeadline()
	if message := k.networkError(); message != "" && !w.pod.Spec.HostNetwork {
		k.event(w.pod, corev1.EventTypeWarning, "NetworkNotReady", fmt.Sprintf("%v: %s", errNetworkNotReady, message))
		w.done(errNetworkNotReady, false)
		return
	}
	k.reconcileMirror(w)
	w.volumes.mount(w, func(err error) {
		if err != nil || w.terminating {
			w.done(cmp.Or(err, errCancelled), false)
			return
		}
		k.probes.add(w)
		w.act()
	})
}

// eviction returns the reason why the kubelet terminates the pod, if its active deadline has passed.
func (w *worker) eviction() *podstatus.Eviction {
	if w.evicted == nil && w.pastDeadline() {
		const reason, message = "DeadlineExceeded", "Pod was active on the node longer than the specified deadline"
		w.kubelet.recordEnd(w.pod, reason, "was ended at its deadline", decision.Field(decision.Of(w.pod), "spec.activeDeadlineSeconds"))
		w.kubelet.event(w.pod, corev1.EventTypeNormal, reason, message)
		w.evicted = &podstatus.Eviction{Reason: reason, Message: message}
	}
	return w.evicted
}

func (w *worker) pastDeadline() bool {
	left, has := w.untilDeadline(w.kubelet.statuses.latest(w.pod))
	return has && left <= 0
}

// untilDeadline returns the time until the pod's activeDeadlineSeconds have passed.
func (w *worker) untilDeadline(s *corev1.PodStatus) (time.Duration, bool) {
	limit := w.pod.Spec.ActiveDeadlineSeconds
	if limit == nil || s.StartTime == nil || s.StartTime.IsZero() {
		return 0, false
	}
	end := s.StartTime.Add(time.Duration(*limit) * time.Second)
	return end.Sub(w.kubelet.process.Wall().Time()), true
}

// watchDeadline schedules a sync for the pod's deadline.
func (w *worker) watchDeadline() {
	k := w.kubelet
	left, has := w.untilDeadline(k.statuses.latest(w.pod))
	if !has {
		return
	}
	k.process.Cancel(w.deadline)
	due := k.now().Add(max(left, 0)).Sub(k.base)
	w.deadline = k.process.For(deadlineWait).At(max(left, 0)+(syncTick-due%syncTick)%syncTick, 0, k.kinds.requeue, 0, w)
}

// round executes a pod's actions. It records errors and whether anything was done.
type round struct {
	worker  *worker
	actions actions
	rt      *runtime.PodStatus
	sandbox string
	errs    []error
	did     bool
	resized bool // whether the resources of a running container were changed
}

// act determines and executes the pod's actions.
func (w *worker) act() {
	k := w.kubelet
	pod := w.pod
	k.objects.checkPullSecrets(w, false)
	if k.bugs.restartsNever {
		pod = asAlways(pod)
	}
	r := &round{worker: w, rt: w.seen, actions: computeActions(pod, w.seen, &k.probes)}
	r.sandbox = r.actions.sandbox
	r.recordLostSandbox()
	if r.actions.createSandbox && r.actions.sandbox != "" {
		k.event(w.pod, corev1.EventTypeNormal, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.")
	}
	switch {
	case r.actions.killPod && len(r.rt.Sandboxes) == 0:
		r.createSandbox()
	case r.actions.killPod:
		r.did = true
		w.killPod(0, func(err error) {
			if err != nil {
				r.fail(err)
				r.end()
				return
			}
			r.createSandbox()
		})
	case len(r.actions.kill) > 1 && w.kubelet.minor() >= 38:
		r.killTogether()
	default:
		r.killNext(0)
	}
}

// killTogether kills containers concurrently.
func (r *round) killTogether() {
	r.did = true
	left, failed := len(r.actions.kill), false
	for _, order := range r.actions.kill {
		r.worker.killContainer(&order, 0, nil, func(err error) {
			if err != nil {
				r.fail(err)
				failed = true
			}
			switch left--; {
			case left > 0:
			case failed:
				r.end()
			default:
				r.startEphemeral(0)
			}
		})
	}
}

// killNext kills containers one after another.
func (r *round) killNext(i int) {
	if i == len(r.actions.kill) {
		r.startEphemeral(0)
		return
	}
	r.did = true
	order := r.actions.kill[i]
	r.worker.killContainer(&order, 0, nil, func(err error) {
		if err != nil {
			r.fail(err)
			r.end()
			return
		}
		r.killNext(i + 1)
	})
}

func (r *round) createSandbox() {
	w, k := r.worker, r.worker.kubelet
	if !r.actions.createSandbox {
		r.end()
		return
	}
	r.did = true
	r.purgeInits()
	k.claims.prepare(w.pod, func(err error) {
		if err != nil {
			k.event(w.pod, corev1.EventTypeWarning, "FailedPrepareDynamicResources", fmt.Sprintf("Failed to prepare dynamic resources: %v", err))
			r.end()
			return
		}
		r.runSandbox()
	})
}

func (r *round) runSandbox() {
	w, k := r.worker, r.worker.kubelet
	k.runtime.RunSandbox(k.process, w.sandbox(r.actions.attempt), func(id string, err error) {
		if err != nil {
			if !w.terminating {
				k.event(w.pod, corev1.EventTypeWarning, "FailedCreatePodSandBox", fmt.Sprintf("Failed to create pod sandbox: %v", err))
				r.fail(fmt.Errorf("failed to \"CreatePodSandbox\" for %q: %w", formatPod(w.pod), err))
			}
			r.end()
			return
		}
		r.sandbox = id
		k.sandboxReady(w)
		r.startInit(0)
	})
}

// sandbox describes the pod's sandbox for the runtime.
func (w *worker) sandbox(attempt uint32) runtime.Sandbox {
	return runtime.Sandbox{
		UID: w.uid, Namespace: w.pod.Namespace, Name: w.pod.Name, Attempt: attempt, HostNetwork: w.pod.Spec.HostNetwork,
		Devices: w.kubelet.devices.of(w.uid), MemoryLimit: memoryLimit(w.pod), HostPorts: runtime.HostPortsOf(w.pod),
	}
}

// memoryLimit returns the memory limit of the pod's cgroup: the pod-level limit, or else the sum of its containers'
// limits, or 0 if one of them has none.
func memoryLimit(pod *corev1.Pod) int64 {
	if r := pod.Spec.Resources; r != nil && !r.Limits.Memory().IsZero() {
		return r.Limits.Memory().Value()
	}
	if spec := &pod.Spec; len(spec.InitContainers)+len(spec.Overhead) == 0 && spec.Resources == nil { // PodLimits builds several maps.
		return sumOfMemoryLimits(spec.Containers)
	}
	for i := range pod.Spec.InitContainers {
		c := &pod.Spec.InitContainers[i]
		if c.Resources.Limits.Memory().IsZero() {
			return 0
		}
		if api.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			break // A sidecar's limit also counts for the init containers after it.
		}
	}
	if slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Resources.Limits.Memory().IsZero() }) {
		return 0
	}
	all := resource.PodLimits(pod, resource.PodResourcesOptions{})
	return all.Memory().Value()
}

// sumOfMemoryLimits returns 0 if a container has no limit.
func sumOfMemoryLimits(containers []corev1.Container) int64 {
	var sum apiresource.Quantity
	for i := range containers {
		limit := containers[i].Resources.Limits[corev1.ResourceMemory]
		if limit.IsZero() {
			return 0
		}
		sum.Add(limit)
	}
	return sum.Value()
}

// purgeInits deletes the records of init containers in the previous sandbox, because they must run again.
func (r *round) purgeInits() {
	k := r.worker.kubelet
	for _, c := range r.rt.Containers {
		for i := range r.worker.pod.Spec.InitContainers {
			if r.worker.pod.Spec.InitContainers[i].Name == c.Name {
				k.runtime.RemoveContainer(k.process, r.worker.uid, c.ID, func(error) {})
			}
		}
	}
}

// sandboxReady updates the pod's status as soon as its network is ready, before images are pulled.
func (k *Kubelet) sandboxReady(w *worker) {
	s := *k.statuses.latest(w.pod)
	s.Conditions = append([]corev1.PodCondition(nil), s.Conditions...)
	s.Conditions = podstatus.SetCondition(s.Conditions, corev1.PodCondition{
		Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, ObservedGeneration: w.pod.Generation,
	})
	k.statuses.set(w.pod, s)
}

// startEphemeral starts new ephemeral containers, which work even if an init container cannot start.
func (r *round) startEphemeral(i int) {
	if i == len(r.actions.debugStart) {
		r.startInit(0)
		return
	}
	r.startContainer(ephemeral(r.worker.pod, r.actions.debugStart[i]), func(error) { r.startEphemeral(i + 1) })
}

// ephemeral returns an ephemeral container, which has the fields of others.
func ephemeral(pod *corev1.Pod, i int) *corev1.Container {
	return (*corev1.Container)(&pod.Spec.EphemeralContainers[i].EphemeralContainerCommon)
}

// startInit starts the init containers in order. If a regular one fails, the round ends.
func (r *round) startInit(i int) {
	if i == len(r.actions.initStart) {
		r.resize(0)
		return
	}
	spec := &r.worker.pod.Spec.InitContainers[r.actions.initStart[i]]
	r.startContainer(spec, func(err error) {
		if err != nil && !api.IsSidecar(spec) {
			r.end()
			return
		}
		r.startInit(i + 1)
	})
}

// startMain starts the main containers one after another.
func (r *round) startMain(i int) {
	if i == len(r.actions.start) {
		r.end()
		return
	}
	r.startContainer(&r.worker.pod.Spec.Containers[r.actions.start[i]], func(error) { r.startMain(i + 1) })
}

func (r *round) fail(err error) { r.errs = append(r.errs, err) }

// end ends the round. If it succeeded, PLEG inspects the pod immediately, so that its status is updated without delay.
func (r *round) end() {
	w := r.worker
	err := r.err()
	if err == nil && !r.did && !r.resized {
		w.didNothing()
	}
	w.done(err, false)
	if r.did && err == nil {
		w.kubelet.pleg.relist(w.uid)
	}
	if r.resized {
		w.seen = w.kubelet.runtime.Status(w.uid) // PLEG does not notice changed resources.
		w.kubelet.resync(w)
	}
}

// err combines all errors. If several contain back-offs, the earliest end applies.
func (r *round) err() error {
	if len(r.errs) == 0 {
		return nil
	}
	joined := errors.Join(r.errs...)
	var first *backoffError
	for _, err := range r.errs {
		var b *backoffError
		if errors.As(err, &b) && (first == nil || b.until < first.until) {
			first = b
		}
	}
	if first != nil {
		return &backoffError{joined, first.until}
	}
	return joined
}
