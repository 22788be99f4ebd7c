package clients

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// listensAfter is the assumed time from the start of a container until its program listens. Real programs take from a fraction of a
// second (Go, nginx) to a minute (Java). A pod without probes gets requests within about two seconds, after one relisting by the kubelet
// and one sync of kube-proxy. The assumed time is clearly longer, so that the result does not depend on when those are due.
const listensAfter = 5 * time.Second

// KnownStarts says what is known about the starts of pods beyond their specs and the cluster's images.
type KnownStarts struct {
	// Gated has the workloads whose real pods have a readiness gate.
	Gated map[reports.Ref]bool
	// Applications are those of the scenario.
	Applications []format.Application
}

// WithLateListeners returns a copy whose meters assume that a program listens only some time after its start, unless something says
// when it does. The simulation itself lets it listen at once.
func (m *Map) WithLateListeners(known KnownStarts) *Map {
	late := *m
	late.starts = &known
	late.Notes = slices.Clone(m.Notes)
	for i := range late.Notes {
		late.Notes[i].Message += fmt.Sprintf("; containers without a readiness or startup probe listen %v after their start unless "+
			"they are described, since programs need time to start and such a pod gets requests within about 2s", listensAfter)
	}
	return &late
}

// isStarting reports whether a new pod is assumed not to listen yet. If so, the Service's losses are computed again once it does.
func (m *Meter) isStarting(s *service, b *backend, port int32) bool {
	if m.starts == nil || m.starts.Gated[b.workload] || s.object.Spec.PublishNotReadyAddresses {
		return false
	}
	c := containerAt(&b.pod.Spec, port)
	if waitsForProgram(&b.pod.Spec, c, port) || m.isDescribed(b.pod, c) {
		return false
	}
	now := m.cluster.Simulation().Start().Add(time.Duration(m.now()))
	left := startOf(b.pod, c).Add(listensAfter).Sub(now)
	if left <= 0 {
		return false
	}
	if !slices.Contains(b.awaited, s) {
		b.awaited = append(b.awaited, s)
		m.after(left, func() { m.touch(s) })
	}
	return true
}

// isDescribed reports whether the simulation knows when a container listens.
func (m *Meter) isDescribed(pod *corev1.Pod, c *corev1.Container) bool {
	i := slices.IndexFunc(m.starts.Applications, func(a format.Application) bool { return Describes(&a, pod, c) })
	if i >= 0 && m.starts.Applications[i].ReadyAfter > 0 {
		return true
	}
	image := m.cluster.Container(pod, c)
	return image.Program != nil || image.ReadyIn > 0 || image.Work.Start > 0 || image.Idle
}

// Describes reports whether an application selects a container.
func Describes(a *format.Application, pod *corev1.Pod, c *corev1.Container) bool {
	wanted, image := runtime.Plain(strings.TrimSuffix(a.Image, ":*")), runtime.Plain(c.Image)
	selector, err := labels.Parse(a.Pods)
	switch {
	case err != nil, !selector.Matches(labels.Set(pod.Labels)), a.Namespace != "" && a.Namespace != pod.Namespace:
		return false
	case wanted != "" && wanted != image && wanted != runtime.Repository(image):
		return false
	case a.Container != "":
		return a.Container == c.Name
	}
	return wanted != "" || pod.Spec.Containers[0].Name == c.Name
}

// startOf returns when a container has started, or the zero time. The containers of a pod count as started together unless a hook
// separates them, because a node that has their images does not wait for a pull between them.
func startOf(pod *corev1.Pod, c *corev1.Container) (start time.Time) {
	hasHook := slices.ContainsFunc(pod.Spec.Containers, func(other corev1.Container) bool {
		return other.Lifecycle != nil && other.Lifecycle.PostStart != nil
	})
	together := !hasHook && !api.IsSidecar(c)
	for _, status := range slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses) {
		if running := status.State.Running; running != nil && (together || status.Name == c.Name) && running.StartedAt.After(start) {
			start = running.StartedAt.Time
		}
	}
	return start
}

// runningContainers returns the containers of a pod, and then its sidecars.
func runningContainers(spec *corev1.PodSpec) (all []*corev1.Container) {
	for i := range spec.Containers {
		all = append(all, &spec.Containers[i])
	}
	for i := range spec.InitContainers {
		if api.IsSidecar(&spec.InitContainers[i]) {
			all = append(all, &spec.InitContainers[i])
		}
	}
	return all
}

// containerAt returns the container that declares a port, or else one that probes it, or else the first one that declares no ports.
func containerAt(spec *corev1.PodSpec, port int32) *corev1.Container {
	all := runningContainers(spec)
	for _, fits := range []func(*corev1.Container) bool{
		func(c *corev1.Container) bool {
			return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == port })
		},
		func(c *corev1.Container) bool {
			return probesPort(port, c.ReadinessProbe, c.StartupProbe, c.LivenessProbe)
		},
		func(c *corev1.Container) bool { return len(c.Ports) == 0 },
	} {
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return all[i]
		}
	}
	return all[0]
}

// probesPort reports whether one of some probes, which may be nil, asks at a port by its number.
func probesPort(port int32, probes ...*corev1.Probe) bool {
	return slices.ContainsFunc(probes, func(p *corev1.Probe) bool {
		asked := runtime.PortsOf(&corev1.Container{ReadinessProbe: p})
		return len(asked) > 0 && asked[0].Number == port
	})
}

// waitingCommand matches the commands of hooks that wait for something, for a time that the kubelet does not know.
var waitingCommand = regexp.MustCompile(`\b(until|while)\b|wait`)

// waitsForProgram reports whether a pod may become ready only after the program of a container has been asked. If that depends on a hook,
// Map.Uncounted says so.
func waitsForProgram(spec *corev1.PodSpec, c *corev1.Container, port int32) bool {
	return isProbed(spec, c, port) || hasWaitingHook(c)
}

// hasWaitingHook reports whether a postStart hook may ask the program. One that only sleeps does not, but the kubelet waits for it.
func hasWaitingHook(c *corev1.Container) bool {
	hook := api.Deref(api.Deref(c.Lifecycle, corev1.Lifecycle{}).PostStart, corev1.LifecycleHandler{})
	return hook.HTTPGet != nil || hook.Exec != nil && waitingCommand.MatchString(strings.Join(hook.Exec.Command, " "))
}

// isProbed reports whether a probe or a readiness gate keeps a pod unready until the program of a container listens.
func isProbed(spec *corev1.PodSpec, c *corev1.Container, port int32) bool {
	if c.ReadinessProbe != nil || c.StartupProbe != nil || len(spec.ReadinessGates) > 0 {
		return true
	}
	return slices.ContainsFunc(runningContainers(spec), func(other *corev1.Container) bool {
		return probesPort(port, other.ReadinessProbe, other.StartupProbe)
	})
}

// Unprobed returns, by the names of a pod's containers, a TCP port at which each gets requests although the pod does not wait for it.
func (m *Map) Unprobed(pod *corev1.Pod) map[string]int32 {
	ports := map[string]int32{}
	for _, t := range m.targets {
		spec := &t.surveyed.Spec
		selects := t.surveyed.Namespace == pod.Namespace && len(spec.Selector) > 0 && api.MatchesSet(spec.Selector, pod.Labels)
		if !selects || t.port.Protocol != corev1.ProtocolTCP || spec.ClusterIP == corev1.ClusterIPNone && len(t.routes) == 0 {
			continue
		}
		port := numberOf(&pod.Spec, t.port.TargetPort)
		c := containerAt(&pod.Spec, port)
		if port != 0 && ports[c.Name] == 0 && !waitsForProgram(&pod.Spec, c, port) {
			ports[c.Name] = port
		}
	}
	return ports
}

// numberOf returns 0 for a name that no port of a pod has.
func numberOf(spec *corev1.PodSpec, port intstr.IntOrString) int32 {
	for _, c := range runningContainers(spec) {
		for _, p := range c.Ports {
			if port.Type == intstr.String && p.Name == port.StrVal {
				return p.ContainerPort
			}
		}
	}
	return port.IntVal
}
