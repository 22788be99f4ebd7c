package clients

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// backend is a pod behind a Service.
type backend struct {
	pod      *corev1.Pod
	workload reports.Ref
	deleted  bool
	changed  sim.Time // when it was first used, or deleted
	// current is the pod with its latest address, which changes when its node restarts.
	current *corev1.Pod
	// listened has the ports at which a new pod was seen to listen.
	listened []int32
	// awaited has the Services that wait for the end of its assumed start.
	awaited []*service
}

func (m *Meter) backendOf(pod *corev1.Pod) *backend {
	if m.backends[pod.UID] == nil {
		m.backends[pod.UID] = &backend{pod: pod, current: pod, workload: health.OwnerOf(m.cluster.Store(), pod).Ref, changed: m.now()}
	}
	return m.backends[pod.UID]
}

// backendAt returns nil for an endpoint whose pod was gone before the meter began.
func (m *Meter) backendAt(s *service, e endpoint) *backend {
	if b := m.backends[e.TargetRef.UID]; b != nil {
		return b
	}
	if pod, exists := m.cluster.Store().Get(api.Pods, api.Key(s.object.Namespace, e.TargetRef.Name)); exists {
		return m.backendOf(pod.(*corev1.Pod))
	}
	return nil
}

// refusal says why a pod does not answer, or returns "". Only what has changed since the meter began counts.
func (m *Meter) refusal(s *service, b *backend, e endpoint) Reason {
	switch n := m.nodes[b.pod.Spec.NodeName]; {
	case n != nil && n.died && !n.up:
		return DeadNode
	case s.isHeadless() && len(s.routes) == 0:
	case b.deleted && m.isGraceful(b.pod, e.port):
	case b.deleted && !m.listens(s, b, e):
		return Terminating
	case b.deleted:
		m.poll(s, b, e, true)
	case !m.created[b.pod.UID] || slices.Contains(b.listened, e.port):
	case m.isStarting(s, b, e.port):
		return Starting
	case m.listens(s, b, e):
		b.listened = append(b.listened, e.port)
	default:
		m.poll(s, b, e, false)
		return Starting
	}
	return ""
}

// listens asks the runtime. A port that the pod does not declare counts as open, since no trial has closed it.
// That does not apply to a port at which a built program is known to answer.
func (m *Meter) listens(s *service, b *backend, e endpoint) bool {
	host := m.cluster.PodHost(b.pod.Spec.NodeName)
	if host == nil {
		return !b.deleted
	}
	_, err := accept(host, b.pod, e.Addresses[0], e.port)
	if failure, ok := errors.AsType[*runtime.Failure](err); ok {
		return failure.Moment == runtime.Connecting && !slices.ContainsFunc(s.sampled, func(p *ProgramPort) bool {
			return p.Workload == b.workload && p.number == e.port
		})
	}
	return !errors.Is(err, runtime.ErrNoHost)
}

// poll waits for a pod that gets requests to begin or stop listening, which no object shows. The time between two looks is that between
// two requests, or a twentieth of the wait so far. It ends when the routing changes.
func (m *Meter) poll(s *service, b *backend, e endpoint, listens bool) {
	if slices.Contains(s.polled, b) {
		return
	}
	s.polled = append(s.polled, b)
	proxied, routed := s.proxied, s.routed
	var look func()
	look = func() {
		if s.proxied == proxied && s.routed == routed && m.listens(s, b, e) == listens {
			m.after(max(time.Second/Rate, m.now().Sub(b.changed)/20), look)
			return
		}
		s.polled = slices.DeleteFunc(s.polled, func(other *backend) bool { return other == b })
		m.touch(s)
	}
	look()
}

var (
	// plainSleep matches the commands of hooks that have a sleep.
	plainSleep = regexp.MustCompile(`\bsleep[\s"']+[\d.]`)
	// controlFlow matches what can skip or repeat a sleep, or run it in the background.
	controlFlow = regexp.MustCompile(`[;\n]\s*(do|then)\s|\besac\b|\|\|\s*\S*sleep|\bsleep[^;&\n]*[^&>]&([^&>]|$)`)
)

// ending says until when a deleted pod answers.
type ending int

const (
	// simulated means that the container runtime knows.
	simulated ending = iota
	// drains means that the program is known to go on after SIGTERM.
	drains
	// unknownHook means that nothing says how long the preStop hook takes.
	unknownHook
)

func endingOf(c *cluster.Cluster, pod *corev1.Pod, port int32) ending {
	container := &pod.Spec.Containers[max(0, slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == port })
	}))]
	image, hook := c.Image(container.Image), api.Deref(container.Lifecycle, corev1.Lifecycle{}).PreStop
	switch {
	case image.Program != nil || image.PreStop.Takes > 0:
		return simulated
	case servesDNS(pod) || runs(pod, "coredns") || pod.Labels[routerLabel] != "",
		strings.HasSuffix(runtime.Repository(container.Image), "/proxyv2"):
		return drains // CoreDNS is installed with lameduck. OpenShift's router and Istio's gateways drain.
	case hook != nil && (hook.HTTPGet != nil || hook.Exec != nil && !hasKnownLength(hook.Exec.Command)):
		return unknownHook
	}
	return simulated
}

func hasKnownLength(command []string) bool {
	_, isPlain := runtime.ResultOf(command)
	line := strings.Join(command, " ")
	return isPlain || plainSleep.MatchString(line) && !controlFlow.MatchString(line)
}

// isGraceful reports whether the meter counts no losses at a deleted pod, although the simulation ends it at once. If that is only
// because they are unknown, Map.Uncounted says so.
func (m *Meter) isGraceful(pod *corev1.Pod, port int32) bool {
	return endingOf(m.cluster, pod, port) != simulated
}
