package kubelet

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

// Reasons why a container could not be started, as shown in its status.
const (
	errCrashLoop    = "CrashLoopBackOff"
	errCreateConfig = "CreateContainerConfigError"
	errCreate       = "CreateContainerError"
	errRun          = "RunContainerError"
)

var afterContainerStart = failpoints.Declare(failpoints.Site{
	Name: "kubelet/after-container-start", Program: "kubelet", What: "a container runs, but its postStart hook has not run and the pod's status does not show it",
})

// startContainer starts a container: back-off, image, environment, create, start, postStart hook. If a step fails, its
// error is stored as the container's waiting reason.
func (r *round) startContainer(c *corev1.Container, done func(error)) {
	w, k := r.worker, r.worker.kubelet
	r.did = true
	finish := func(reason podstatus.Reason, err error) {
		if err == nil {
			delete(w.reasons, c.Name)
		} else {
			k.metrics.startErrors.Inc()
			w.reasons[c.Name] = reason
			r.fail(fmt.Errorf("failed to \"StartContainer\" for %q with %s: %q: %w", c.Name, reason.Err, reason.Message, err))
		}
		done(err)
	}
	if message, until, backing := w.backingOff(c, r.rt); backing {
		finish(podstatus.Reason{Err: errCrashLoop, Message: message}, &backoffError{errors.New(errCrashLoop), until})
		return
	}
	k.metrics.started.Inc()
	k.puller.ensure(w.pod, c, func(reason podstatus.Reason, err error) {
		if err != nil {
			k.containerEvent(w.pod, c, corev1.EventTypeWarning, "Failed", "Error: "+err.Error())
			finish(reason, err)
			return
		}
		w.environment(c, func(message string) {
			if message == "" {
				if message = w.rootRefused(c); message != "" {
					ofPod := decision.Field(decision.Of(w.pod), "spec.securityContext")
					k.recordMissing(w.pod, nil, message, containerField(w.pod, c, "securityContext"), ofPod)
				}
			}
			if message != "" {
				k.containerEvent(w.pod, c, corev1.EventTypeWarning, "Failed", "Error: "+message)
				finish(podstatus.Reason{Err: errCreateConfig, Message: message}, errors.New(errCreateConfig))
				return
			}
			r.create(c, finish)
		})
	})
}

// rootRefused returns an error if a container with runAsNonRoot specifies user 0. The user in the image's configuration
// is unknown.
func (w *worker) rootRefused(c *corev1.Container) string {
	var user *int64
	nonRoot := false
	if s := w.pod.Spec.SecurityContext; s != nil {
		user, nonRoot = s.RunAsUser, api.Deref(s.RunAsNonRoot, false)
	}
	if s := c.SecurityContext; s != nil {
		if s.RunAsUser != nil {
			user = s.RunAsUser
		}
		nonRoot = api.Deref(s.RunAsNonRoot, nonRoot)
	}
	if !nonRoot || user == nil || *user != 0 {
		return ""
	}
	return fmt.Sprintf("container's runAsUser breaks non-root policy (pod: %q, container: %s)", formatPod(w.pod), c.Name)
}

func (r *round) create(c *corev1.Container, finish func(podstatus.Reason, error)) {
	w, k := r.worker, r.worker.kubelet
	attempt := int32(0)
	if before := r.rt.Container(c.Name); before != nil {
		attempt = before.RestartCount + 1
		w.removeOld(r.rt, c.Name)
	}
	k.runtime.CreateContainer(k.process, w.describe(c, r.sandbox, attempt), func(id string, err error) {
		if err != nil {
			k.containerEvent(w.pod, c, corev1.EventTypeWarning, "Failed", "Error: "+withoutCode(err))
			finish(podstatus.Reason{Err: errCreate, Message: withoutCode(err)}, errors.New(errCreate))
			return
		}
		k.containerEvent(w.pod, c, corev1.EventTypeNormal, "Created", "Container created")
		k.runtime.StartContainer(k.process, w.uid, id, func(err error) {
			if err != nil {
				k.containerEvent(w.pod, c, corev1.EventTypeWarning, "Failed", "Error: "+withoutCode(err))
				finish(podstatus.Reason{Err: errRun, Message: withoutCode(err)}, errors.New(errRun))
				return
			}
			k.containerEvent(w.pod, c, corev1.EventTypeNormal, "Started", "Container started")
			w.write(c)
			w.freeze(c)
			if k.launched.Armed() && k.launched.Interrupts(k.process, func() { r.afterStart(c, id, finish) }) {
				return
			}
			r.afterStart(c, id, finish)
		})
	})
}

// describe describes a container for the runtime.
func (w *worker) describe(c *corev1.Container, sandbox string, attempt int32) runtime.Container {
	k := w.kubelet
	return runtime.Container{
		Pod: w.uid, Sandbox: sandbox, Name: c.Name, Image: c.Image, RestartCount: attempt, SpecHash: specHash(c),
		ToCompletion: w.toCompletion(c), Resources: effectiveResources(w.pod, c), Written: k.written(w.pod, c),
		OOMScoreAdj: oomScoreAdj(w.pod, c, k.config.Capacity.Memory().Value()),
		Ports:       runtime.PortsOf(c), Measured: k.config.Usage.Of(w.pod, c.Name), Command: runtime.CommandOf(&w.pod.Spec, c),
		FailingProbes: runtime.FailingProbesOf(c), Workload: runtime.WorkloadOf(w.pod),
	}
}

// toCompletion reports whether the pod waits for the container to terminate. This is the case for init containers
// except sidecars, and for all containers if the restart policy is not Always.
func (w *worker) toCompletion(c *corev1.Container) bool {
	for i := range w.pod.Spec.InitContainers {
		if init := &w.pod.Spec.InitContainers[i]; init.Name == c.Name {
			return init.RestartPolicy == nil || *init.RestartPolicy != corev1.ContainerRestartPolicyAlways
		}
	}
	if slices.ContainsFunc(w.pod.Spec.EphemeralContainers, func(e corev1.EphemeralContainer) bool { return e.Name == c.Name }) {
		return false
	}
	return w.pod.Spec.RestartPolicy == corev1.RestartPolicyNever || w.pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure
}

// withoutCode returns the description of a gRPC error without its code.
func withoutCode(err error) string {
	if _, description, ok := strings.Cut(err.Error(), " desc = "); ok {
		return description
	}
	return err.Error()
}

// removeOld deletes all terminated containers with a name except for the newest one, whose state is still reported.
// This corresponds to a MaxPerPodContainer of 1 in the garbage collector.
func (w *worker) removeOld(rt *runtime.PodStatus, name string) {
	k, kept := w.kubelet, false
	for _, c := range rt.Containers {
		if c.Name != name || c.State == runtime.Running {
			continue
		}
		if kept {
			k.runtime.RemoveContainer(k.process, w.uid, c.ID, func(error) {})
		}
		kept = true
	}
}

// backingOff reports whether a terminated container is in back-off, with the message for its status. Otherwise it
// records the failure, from which the next delay is counted.
func (w *worker) backingOff(c *corev1.Container, rt *runtime.PodStatus) (message string, until sim.Monotonic, backing bool) {
	k := w.kubelet
	var dead *runtime.ContainerStatus
	for i := range rt.Containers {
		if s := &rt.Containers[i]; s.Name == c.Name && s.State == runtime.Exited {
			dead = s
			break
		}
	}
	if dead == nil {
		return "", 0, false
	}
	key := fmt.Sprintf("%s_%s_%s_%s_%x", w.pod.Name, w.pod.Namespace, w.uid, c.Name, specHash(c))
	ended := w.momentOf(dead)
	if !k.crashes.since(key, ended, k.now()) {
		k.crashes.next(key, ended, k.now())
		return "", 0, false
	}
	delay := k.crashes.delay(key)
	k.containerEvent(w.pod, c, corev1.EventTypeWarning, "BackOff",
		fmt.Sprintf("Back-off restarting failed container %s in pod %s", c.Name, formatPod(w.pod)))
	return fmt.Sprintf("back-off %s restarting failed container=%s pod=%s", delay, c.Name, formatPod(w.pod)), ended.Add(delay), true
}

// momentOf returns the time of a container's termination on the monotonic clock.
func (w *worker) momentOf(s *runtime.ContainerStatus) sim.Monotonic {
	k := w.kubelet
	return k.now().Add(-time.Duration(k.process.Wall() - sim.Wall(s.FinishedAt)))
}

// environment checks what the container's environment refers to. It answers with the message of the first object, key or
// container that is missing, or "".
func (w *worker) environment(c *corev1.Container, done func(message string)) {
	var refs []reference
	for i := range c.EnvFrom {
		e := &c.EnvFrom[i]
		if e.ConfigMapRef != nil {
			refs = append(refs, reference{api.ConfigMaps, e.ConfigMapRef.Name, "", api.Deref(e.ConfigMapRef.Optional, false)})
		}
		if e.SecretRef != nil {
			refs = append(refs, reference{api.Secrets, e.SecretRef.Name, "", api.Deref(e.SecretRef.Optional, false)})
		}
	}
	for i := range c.Env {
		v := c.Env[i].ValueFrom
		if v != nil && v.ConfigMapKeyRef != nil {
			refs = append(refs, reference{api.ConfigMaps, v.ConfigMapKeyRef.Name, v.ConfigMapKeyRef.Key, api.Deref(v.ConfigMapKeyRef.Optional, false)})
		}
		if v != nil && v.SecretKeyRef != nil {
			refs = append(refs, reference{api.Secrets, v.SecretKeyRef.Name, v.SecretKeyRef.Key, api.Deref(v.SecretKeyRef.Optional, false)})
		}
	}
	w.kubelet.objects.check(w.pod.Namespace, refs, func(ref *reference, message string) {
		if ref != nil {
			w.kubelet.recordMissing(w.pod, ref, message, containerField(w.pod, c, "env"), containerField(w.pod, c, "envFrom"))
		}
		for i := range c.Env {
			if v := c.Env[i].ValueFrom; v != nil && message == "" {
				message = resourceComplaint(w.pod, v.ResourceFieldRef)
			}
		}
		done(message)
	})
}

// resourceComplaint is the complaint about a reference to the resources of a container that the pod does not have, or "".
func resourceComplaint(pod *corev1.Pod, r *corev1.ResourceFieldSelector) string {
	named := func(c corev1.Container) bool { return c.Name == r.ContainerName }
	if r == nil || r.ContainerName == "" || slices.ContainsFunc(pod.Spec.Containers, named) || slices.ContainsFunc(pod.Spec.InitContainers, named) {
		return ""
	}
	return fmt.Sprintf("container %s not found", r.ContainerName)
}
