package podstatus

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Reasons and messages of waiting and terminated containers.
const (
	reasonCreating      = "ContainerCreating"
	reasonInitializing  = "PodInitializing"
	reasonStatusUnknown = "ContainerStatusUnknown"
	messageLost         = "The container could not be located when the pod was deleted.  The container used to be Running"
	messageLostAtEnd    = "The container could not be located when the pod was terminated"
	messageInitLost     = "Unable to get init container status from container runtime and pod has been initialized, treat it as exited normally"
	exitCodeLost        = 137
)

// Reason is the reason why the last sync could not start a container.
type Reason struct {
	Err     string // CrashLoopBackOff, ImagePullBackOff, ErrImagePull, CreateContainerConfigError, ...
	Message string
}

// list computes the statuses of a pod's main or init containers.
type list struct {
	in     *Input
	specs  []corev1.Container
	before []corev1.ContainerStatus
	init   bool
}

func (l *list) statuses() []corev1.ContainerStatus {
	if len(l.specs) == 0 {
		return nil
	}
	out := make([]corev1.ContainerStatus, len(l.specs))
	for i := range l.specs {
		out[i] = l.unstarted(&l.specs[i])
		l.fromRuntime(&l.specs[i], &out[i])
		l.waiting(&l.specs[i], &out[i])
	}
	if !l.init { // Init containers keep the order of the spec.
		slices.SortFunc(out, func(a, b corev1.ContainerStatus) int { return strings.Compare(a.Name, b.Name) })
	}
	return out
}

// unstarted returns the status of a container that does not exist in the runtime.
func (l *list) unstarted(c *corev1.Container) corev1.ContainerStatus {
	s := corev1.ContainerStatus{Name: c.Name, Image: c.Image, VolumeMounts: mounts(c)}
	s.State.Waiting = &corev1.ContainerStateWaiting{Reason: reasonCreating}
	if len(l.in.Pod.Spec.InitContainers) > 0 {
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: reasonInitializing}
	}
	old := find(l.before, c.Name)
	if old == nil {
		return s
	}
	if old.State.Terminated != nil {
		return *old
	}
	s.RestartCount, s.LastTerminationState = old.RestartCount, old.LastTerminationState
	if old.State.Running != nil && s.LastTerminationState.Terminated == nil && l.in.Runtime.Container(c.Name) == nil {
		// The container was running, but its termination was not observed. Without this, the pod would return to phase
		// Pending.
		s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			Reason: reasonStatusUnknown, Message: messageLost, ExitCode: exitCodeLost,
		}
		if l.in.Pod.DeletionTimestamp == nil {
			s.RestartCount++
		}
	}
	return s
}

func mounts(c *corev1.Container) []corev1.VolumeMountStatus {
	if len(c.VolumeMounts) == 0 {
		return nil
	}
	out := make([]corev1.VolumeMountStatus, len(c.VolumeMounts))
	for i, m := range c.VolumeMounts {
		out[i] = corev1.VolumeMountStatus{Name: m.Name, MountPath: m.MountPath, ReadOnly: m.ReadOnly}
		if m.ReadOnly {
			mode := corev1.RecursiveReadOnlyDisabled
			if r := m.RecursiveReadOnly; r != nil && *r != corev1.RecursiveReadOnlyDisabled {
				mode = corev1.RecursiveReadOnlyEnabled
			}
			out[i].RecursiveReadOnly = &mode
		}
	}
	return out
}

// fromRuntime sets the status from the newest container with this name. The previous one becomes the last termination
// state.
func (l *list) fromRuntime(c *corev1.Container, s *corev1.ContainerStatus) {
	old := find(l.before, c.Name)
	seen := 0
	for i := range l.in.Runtime.Containers {
		cs := &l.in.Runtime.Containers[i]
		if cs.Name != c.Name {
			continue
		}
		if seen == 0 {
			*s = l.convert(c, cs, old)
		} else {
			s.LastTerminationState = convertState(cs, old)
			return
		}
		seen++
	}
}

func (l *list) convert(c *corev1.Container, cs *runtime.ContainerStatus, old *corev1.ContainerStatus) corev1.ContainerStatus {
	s := corev1.ContainerStatus{
		Name: cs.Name, RestartCount: cs.RestartCount, Image: runtime.Canonical(cs.Image), ImageID: cs.ImageRef,
		ContainerID: ContainerID(cs.ID), State: convertState(cs, old), VolumeMounts: mounts(c),
		AllocatedResources: c.Resources.Requests, Resources: actualResources(c, cs), User: user(l.in.Pod, c),
		StopSignal: stopSignal(c, l.in.Minor),
	}
	if old == nil {
		return s
	}
	if old.RestartCount > s.RestartCount {
		s.RestartCount = old.RestartCount
	}
	switch {
	case old.ContainerID != s.ContainerID && old.State.Terminated != nil:
		s.LastTerminationState.Terminated = old.State.Terminated
	case old.LastTerminationState.Terminated != nil:
		s.LastTerminationState.Terminated = old.LastTerminationState.Terminated
	}
	// Before v1.38, a new container can inherit this from its predecessor, and so skip its startup probe.
	if cs.State == runtime.Running && old.Started != nil && (l.in.Minor < 38 || old.ContainerID == s.ContainerID) {
		s.Started = old.Started
	}
	if cs.State == runtime.Unknown && s.State.Terminated != nil {
		s.RestartCount = old.RestartCount + 1
	}
	return s
}

// stopSignal returns the signal that the runtime reports for a container. Simulated images have no STOPSIGNAL of their own.
func stopSignal(c *corev1.Container, minor int) *corev1.Signal {
	switch {
	case c.Lifecycle != nil && c.Lifecycle.StopSignal != nil:
		return c.Lifecycle.StopSignal
	case minor >= 38:
		return new(corev1.SIGTERM)
	}
	return nil
}

// actualResources returns the resources of a running container. They differ from the allocated ones during a resize.
func actualResources(c *corev1.Container, cs *runtime.ContainerStatus) *corev1.ResourceRequirements {
	if cs.State != runtime.Running || cs.Resources == nil || cs.Resources == &c.Resources {
		return &c.Resources
	}
	out := c.Resources
	out.Requests = actualCompute(out.Requests, cs.Resources.Requests)
	out.Limits = actualCompute(out.Limits, cs.Resources.Limits)
	return &out
}

// actualCompute returns the allocated amounts with the actual CPU and memory.
func actualCompute(allocated, actual corev1.ResourceList) corev1.ResourceList {
	out, copied := allocated, false
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		is, has := actual[name]
		if ought, allocates := allocated[name]; !has || !allocates || is.Cmp(ought) == 0 {
			continue
		}
		if !copied {
			out, copied = maps.Clone(allocated), true
		}
		out[name] = is
	}
	return out
}

func convertState(cs *runtime.ContainerStatus, old *corev1.ContainerStatus) corev1.ContainerState {
	switch cs.State {
	case runtime.Running:
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: Time(cs.StartedAt)}}
	case runtime.Exited:
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: cs.ExitCode, Reason: cs.Reason, Message: cs.Message, ContainerID: ContainerID(cs.ID),
			StartedAt: Time(cs.StartedAt), FinishedAt: Time(cs.FinishedAt),
		}}
	case runtime.Unknown:
		if old != nil && old.State.Running != nil {
			return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				Reason: reasonStatusUnknown, Message: messageLostAtEnd, ExitCode: exitCodeLost,
			}}
		}
	}
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
}

// waiting sets the state to Waiting if the kubelet has tried to start the container and failed.
func (l *list) waiting(c *corev1.Container, s *corev1.ContainerStatus) {
	rt := l.in.Runtime.Container(c.Name)
	if l.init {
		if rt != nil && rt.State == runtime.Exited && rt.ExitCode == 0 {
			return
		}
		if rt == nil && !api.IsSidecar(c) && s.State.Waiting != nil && AnyMainCreated(l.in.Pod, l.in.Runtime) {
			s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				Reason: runtime.ReasonCompleted, Message: messageInitLost,
			}}
			return
		}
	}
	if !ShouldStart(c, l.in.Pod, l.in.Runtime) || l.in.Reason == nil {
		return
	}
	reason, ok := l.in.Reason(c.Name)
	if !ok {
		return
	}
	if s.State.Terminated != nil {
		s.LastTerminationState = s.State
	}
	s.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason.Err, Message: reason.Message}}
}

// user returns the user and groups that containerd 2 reports. The default is root.
func user(pod *corev1.Pod, c *corev1.Container) *corev1.ContainerUser {
	u := &corev1.LinuxContainerUser{}
	if p := pod.Spec.SecurityContext; p != nil {
		u.UID, u.GID = deref(p.RunAsUser, 0), deref(p.RunAsGroup, 0)
		u.SupplementalGroups = append(u.SupplementalGroups, p.SupplementalGroups...)
		if p.FSGroup != nil {
			u.SupplementalGroups = append(u.SupplementalGroups, *p.FSGroup)
		}
	}
	if s := c.SecurityContext; s != nil {
		u.UID, u.GID = deref(s.RunAsUser, u.UID), deref(s.RunAsGroup, u.GID)
	}
	if !slices.Contains(u.SupplementalGroups, u.GID) {
		u.SupplementalGroups = append([]int64{u.GID}, u.SupplementalGroups...)
	}
	return &corev1.ContainerUser{Linux: u}
}

func deref(p *int64, otherwise int64) int64 {
	if p == nil {
		return otherwise
	}
	return *p
}

// ContainerID returns a container's ID in the format of the API.
func ContainerID(id string) string { return "containerd://" + id }

// Time converts a wall-clock time to the format of the API: whole seconds in UTC.
func Time(w sim.Wall) metav1.Time {
	return metav1.NewTime(w.Time().Truncate(time.Second))
}
