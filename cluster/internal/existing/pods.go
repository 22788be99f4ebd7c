package existing

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// HasStarted reports whether a bound pod has a status. The kubelet starts one without a status like any new pod.
func HasStarted(pod *corev1.Pod) bool { return pod.Status.Phase != "" }

// IsRunning reports whether the containers of a pod run in the simulation. Nothing says why another pod that has started is not ready,
// so it keeps its status until it is deleted.
func IsRunning(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.PodReady)
	return pod.Status.Phase == corev1.PodRunning && c != nil && c.Status == corev1.ConditionTrue
}

// preparePods gives the running pods the status that their kubelets compute.
func (b *builder) preparePods() {
	for _, n := range b.sortedNodes() {
		for _, pod := range n.Pods {
			if podstatus.IsMirror(pod) {
				pod.Annotations = api.With(pod.Annotations, podstatus.AnnotationSource, podstatus.SourceFile)
				pod.Annotations[podstatus.AnnotationHash] = pod.Annotations[podstatus.AnnotationMirror]
			}
			if IsRunning(pod) {
				pod.Status = runningStatus(pod, n.IP)
			}
		}
	}
}

// passed says that all probes have succeeded.
type passed struct{}

func (passed) Started(*corev1.ContainerStatus) bool { return true }
func (passed) Ready(*corev1.ContainerStatus) bool   { return true }

func runningStatus(pod *corev1.Pod, hostIP string) corev1.PodStatus {
	pod.Status.Conditions = slices.Clone(pod.Status.Conditions)
	for _, gate := range pod.Spec.ReadinessGates { // The pod was ready.
		if c := api.PodCondition(pod, gate.ConditionType); c == nil || c.Status != corev1.ConditionTrue {
			pod.Status.Conditions = podstatus.SetCondition(pod.Status.Conditions, corev1.PodCondition{Type: gate.ConditionType, Status: corev1.ConditionTrue})
		}
	}
	old := pod.Status
	s := podstatus.Generate(&podstatus.Input{Pod: pod, Runtime: Records(pod), Old: &old, Probes: passed{}, HostIP: hostIP})
	s.ObservedGeneration = pod.Generation
	podstatus.Normalize(&s, &old, pod.CreationTimestamp)
	for i := range s.Conditions {
		if c := &s.Conditions[i]; c.LastTransitionTime.IsZero() { // minReadySeconds counts from it.
			c.LastTransitionTime = pod.CreationTimestamp
		}
	}
	s.ResourceClaimStatuses, s.ExtendedResourceClaimStatus = old.ResourceClaimStatuses, old.ExtendedResourceClaimStatus
	return s
}

// Records returns what the container runtime knows of a pod that has started: the sandbox if the pod has an address, and the containers if
// it is running, in the order in which they were started.
func Records(pod *corev1.Pod) *runtime.PodStatus {
	rt := &runtime.PodStatus{UID: pod.UID, Namespace: pod.Namespace, Name: pod.Name}
	if pod.Status.PodIP == "" {
		return rt
	}
	sandbox := runtime.SandboxStatus{ID: identifier(pod, ""), Ready: true, HostNetwork: pod.Spec.HostNetwork, CreatedAt: wall(pod.CreationTimestamp)}
	if !pod.Spec.HostNetwork {
		sandbox.IP = pod.Status.PodIP
	}
	rt.Sandboxes = []runtime.SandboxStatus{sandbox}
	if !IsRunning(pod) {
		return rt
	}
	add := func(c *corev1.Container, statuses []corev1.ContainerStatus, runs bool) {
		rt.Containers = append(rt.Containers, record(pod, c, statuses, runs))
		rt.Containers[len(rt.Containers)-1].Sandbox = sandbox.ID
	}
	for i := range pod.Spec.InitContainers {
		add(&pod.Spec.InitContainers[i], pod.Status.InitContainerStatuses, api.IsSidecar(&pod.Spec.InitContainers[i]))
	}
	for i := range pod.Spec.Containers {
		add(&pod.Spec.Containers[i], pod.Status.ContainerStatuses, true)
	}
	for i := range pod.Spec.EphemeralContainers {
		add((*corev1.Container)(&pod.Spec.EphemeralContainers[i].EphemeralContainerCommon), pod.Status.EphemeralContainerStatuses, false)
	}
	return rt
}

// record returns a container that runs or has completed, with the ID, the times and the restarts that the pod's status has.
func record(pod *corev1.Pod, c *corev1.Container, statuses []corev1.ContainerStatus, runs bool) runtime.ContainerStatus {
	var was corev1.ContainerStatus
	if i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == c.Name }); i >= 0 {
		was = statuses[i]
	}
	started, finished := pod.CreationTimestamp, pod.CreationTimestamp
	if r := was.State.Running; r != nil && !r.StartedAt.IsZero() {
		started = r.StartedAt
	} else if t := was.State.Terminated; t != nil && !t.StartedAt.IsZero() && !t.FinishedAt.IsZero() {
		started, finished = t.StartedAt, t.FinishedAt
	}
	s := runtime.ContainerStatus{
		Name: c.Name, RestartCount: was.RestartCount, State: runtime.Running, CreatedAt: wall(started), StartedAt: wall(started),
		Image: c.Image, ImageRef: was.ImageID, Resources: &c.Resources,
	}
	if s.ImageRef == "" {
		s.ImageRef = runtime.Reference(c.Image)
	}
	if id, ok := strings.CutPrefix(was.ContainerID, podstatus.ContainerID("")); ok && len(id) == 2*sha256.Size {
		s.ID = id
	} else {
		s.ID = identifier(pod, c.Name)
	}
	if !runs {
		s.State, s.FinishedAt, s.Reason = runtime.Exited, wall(finished), runtime.ReasonCompleted
	}
	return s
}

func identifier(pod *corev1.Pod, container string) string {
	sum := sha256.Sum256([]byte(string(pod.UID) + "/" + container))
	return hex.EncodeToString(sum[:])
}

func wall(t metav1.Time) sim.Wall {
	if t.IsZero() {
		return 0
	}
	return sim.Wall(t.UnixNano())
}
