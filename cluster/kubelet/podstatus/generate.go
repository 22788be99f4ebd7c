package podstatus

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Eviction is a reason for which the kubelet terminates a pod, such as DeadlineExceeded. The pod's phase becomes
// Failed.
type Eviction struct{ Reason, Message string }

// Probes provides the probe results of containers.
type Probes interface {
	// Started reports whether the container has passed its startup probe or has none.
	Started(s *corev1.ContainerStatus) bool
	// Ready reports whether the container has passed its readiness probe or has none. It is called only for started
	// containers.
	Ready(s *corev1.ContainerStatus) bool
}

// Input contains the data from which a pod's status is computed.
type Input struct {
	Pod *corev1.Pod
	// Runtime is the state of the pod in the runtime. It must not be nil.
	Runtime *runtime.PodStatus
	// PastIP is the pod's last address. It stays in the status when the pod's sandbox has stopped.
	PastIP string
	// Old is the previous status: from the status manager, or else from the API.
	Old *corev1.PodStatus
	// Terminal means that all containers have been stopped permanently.
	Terminal bool
	// Reason returns the reason why a container could not be started, if any. It may be nil.
	Reason func(container string) (Reason, bool)
	// Evict is set if the kubelet terminates the pod.
	Evict  *Eviction
	Probes Probes
	HostIP string
	// Resize contains the conditions of a resize that is pending or in progress.
	Resize []corev1.PodCondition
	// Minor is the minor version of Kubernetes.
	Minor int
}

// Generate computes the pod's status. The result shares data with the pod's spec and the old status, so it must not be
// modified in place.
func Generate(in *Input) corev1.PodStatus {
	pod := in.Pod
	s := corev1.PodStatus{QOSClass: QOS(pod)}
	if ip := first(in.Runtime.IP(), in.PastIP); ip != "" {
		s.PodIP, s.PodIPs = ip, []corev1.PodIP{{IP: ip}}
	}
	main := list{in: in, specs: pod.Spec.Containers, before: in.Old.ContainerStatuses}
	init := list{in: in, specs: pod.Spec.InitContainers, before: in.Old.InitContainerStatuses, init: true}
	s.ContainerStatuses, s.InitContainerStatuses = main.statuses(), init.statuses()
	if len(pod.Spec.EphemeralContainers) > 0 {
		s.EphemeralContainerStatuses = ephemeral(in).statuses()
	}
	setPhase(in, &s)
	setProbeResults(in, &s)
	s.Conditions = conditions(in, &s)
	setAddresses(in, &s)
	return s
}

func ephemeral(in *Input) *list {
	l := &list{in: in, before: in.Old.EphemeralContainerStatuses}
	for i := range in.Pod.Spec.EphemeralContainers {
		l.specs = append(l.specs, corev1.Container(in.Pod.Spec.EphemeralContainers[i].EphemeralContainerCommon))
	}
	return l
}

// setPhase sets the phase, unless the old one is terminal. If the phase does not change, it keeps the reason and
// message.
func setPhase(in *Input, s *corev1.PodStatus) {
	s.Phase = Phase(in.Pod, s.ContainerStatuses, s.InitContainerStatuses, in.Terminal, in.Runtime)
	// From v1.38, a pod that the kubelet has evicted stays Failed even if its containers exit with 0.
	if !terminal(s.Phase) || s.Phase == corev1.PodSucceeded && in.Minor >= 38 {
		if terminal(in.Old.Phase) {
			s.Phase = in.Old.Phase
		} else if terminal(in.Pod.Status.Phase) {
			s.Phase = in.Pod.Status.Phase
		}
	}
	if s.Phase == in.Old.Phase {
		s.Reason = first(in.Old.Reason, in.Pod.Status.Reason)
		s.Message = first(in.Old.Message, in.Pod.Status.Message)
	}
	if in.Evict != nil {
		s.Phase, s.Reason, s.Message = corev1.PodFailed, in.Evict.Reason, in.Evict.Message
	}
	if terminal(in.Pod.Status.Phase) {
		s.Phase = in.Pod.Status.Phase
	}
}

func terminal(p corev1.PodPhase) bool { return p == corev1.PodSucceeded || p == corev1.PodFailed }

func first(a, b string) string {
	if a != "" {
		return a
	}
	return b
}

// setProbeResults sets started and ready for all containers.
func setProbeResults(in *Input, s *corev1.PodStatus) {
	for i := range s.ContainerStatuses {
		setProbeResult(in.Probes, &s.ContainerStatuses[i])
	}
	for i := range s.InitContainerStatuses {
		c, spec := &s.InitContainerStatuses[i], &in.Pod.Spec.InitContainers[i]
		if api.IsSidecar(spec) {
			setProbeResult(in.Probes, c)
			continue
		}
		started := c.State.Running != nil && in.Probes.Started(c)
		c.Started = &started
		if c.State.Terminated != nil && c.State.Terminated.ExitCode == 0 {
			c.Ready = true
		}
	}
}

func setProbeResult(probes Probes, c *corev1.ContainerStatus) {
	started := c.State.Running != nil && probes.Started(c)
	c.Started = &started
	c.Ready = started && probes.Ready(c)
}

// conditions returns the conditions owned by others, unchanged, followed by those of the kubelet.
func conditions(in *Input, s *corev1.PodStatus) []corev1.PodCondition {
	pod := in.Pod
	out := make([]corev1.PodCondition, 0, max(len(pod.Status.Conditions), 5)) // Other components set few conditions.
	for _, c := range pod.Status.Conditions {
		if !Owned(c.Type) {
			out = append(out, c)
		}
	}
	out = append(out, in.Resize...)
	if c := Condition(in.Old.Conditions, corev1.DisruptionTarget); c != nil {
		out = SetCondition(out, *c)
	}
	return append(out,
		ReadyToStartContainers(pod, in.Runtime),
		Initialized(pod, in.Old.Conditions, s.ContainerStatuses, s.InitContainerStatuses, s.Phase),
		Ready(pod, out, s.ContainerStatuses, s.InitContainerStatuses, s.Phase),
		ContainersReady(pod, s.ContainerStatuses, s.InitContainerStatuses, s.Phase),
		condition(pod, corev1.PodScheduled, corev1.ConditionTrue, "", ""),
	)
}

// SetCondition replaces the condition of c's type, or appends it. It modifies the slice.
func SetCondition(conditions []corev1.PodCondition, c corev1.PodCondition) []corev1.PodCondition {
	if is := Condition(conditions, c.Type); is != nil {
		*is = c
		return conditions
	}
	return append(conditions, c)
}

func setAddresses(in *Input, s *corev1.PodStatus) {
	if in.HostIP == "" {
		return
	}
	s.HostIP, s.HostIPs = in.HostIP, []corev1.HostIP{{IP: in.HostIP}}
	if in.Pod.Spec.HostNetwork && s.PodIP == "" {
		s.PodIP, s.PodIPs = in.HostIP, []corev1.PodIP{{IP: in.HostIP}}
	}
}
