package clients

import (
	"cmp"
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// PathAnnotation of a Service names the path of a drill's requests to built programs, or is noPath.
const PathAnnotation, noPath = "fauxkube.dev/drill-path", "none"

var errPath = errors.New("want a path such as /orders, or " + noPath)

// Omission says why a port gets no real requests. It continues a sentence about the port.
type Omission string

// The omissions.
const (
	Auxiliary Omission = "is for webhooks or metrics"
	Excluded  Omission = "is excluded by " + PathAnnotation
	NotHTTP   Omission = "does not answer HTTP/1.1, or needs a client certificate"
	Closed    Omission = "has no listener in the program"
	Unchecked Omission = "could not be checked"
)

// ProgramPort is a port of a Service that leads to the built program of one workload.
type ProgramPort struct {
	Service, Workload reports.Ref
	Port              corev1.ServicePort
	// Invalid says what is wrong with the Service's PathAnnotation.
	Invalid error
	// Omission and Failure are empty if the port gets requests. Check can set either.
	Omission Omission
	Failure  error
	// OnLoopback says that the program listens at the port only on a loopback address.
	OnLoopback bool
	// Streams says that Check has got a status, but not the end of the body.
	Streams bool

	pods     []*corev1.Pod
	number   int32 // in the pods
	protocol podnetwork.Protocol
	requests []podnetwork.HTTP
}

// ProgramPorts finds the ports of built programs in the surveyed cluster.
func (m *Map) ProgramPorts(c *cluster.Cluster) (all []*ProgramPort) {
	if len(c.Containers().ControllerActivities()) == 0 {
		return nil
	}
	parts := slicesByService(c.Store())
	for _, t := range m.targets {
		for _, port := range t.surveyed.Spec.Ports {
			all = append(all, t.programPorts(c, port, endpointsOf(parts[t.key], port.Name))...)
		}
	}
	return all
}

func (t *target) programPorts(c *cluster.Cluster, port corev1.ServicePort, endpoints []endpoint) (all []*ProgramPort) {
	for _, e := range endpoints {
		o, _ := c.Store().Get(api.Pods, api.Key(t.surveyed.Namespace, e.TargetRef.Name))
		pod, exists := o.(*corev1.Pod)
		if !exists || !api.IsPodReady(pod) {
			continue
		}
		image, listens := programAt(c, pod, e.port)
		if image == "" {
			continue
		}
		owner := health.OwnerOf(c.Store(), pod).Ref
		if i := slices.IndexFunc(all, func(p *ProgramPort) bool { return p.Workload == owner }); i >= 0 {
			all[i].pods = append(all[i].pods, pod)
			continue
		}
		p := &ProgramPort{Service: refs.Of(t.surveyed), Workload: owner, Port: port, pods: []*corev1.Pod{pod}, number: e.port}
		p.OnLoopback = !listens && c.Containers().ListensOnLoopback(image, e.port)
		p.protocol = probedProtocol(pod, e.port)
		p.requests, p.Invalid = t.requestsTo(e.port)
		p.Omission = t.omission(c, p, usesAPI(c, image), listens)
		all = append(all, p)
	}
	return all
}

// programAt returns the image of the built program that listens at a port of a pod, or that should. It is empty if there is none.
func programAt(c *cluster.Cluster, pod *corev1.Pod, port int32) (image string, listens bool) {
	for _, container := range runningContainers(&pod.Spec) {
		open, _ := c.Containers().ProgramPorts(container.Image)
		if slices.ContainsFunc(open, func(p runtime.Port) bool { return p.Number == port }) {
			return container.Image, true
		}
	}
	if image := containerAt(&pod.Spec, port).Image; c.Containers().HasProgram(image) {
		return image, false
	}
	return "", false
}

func usesAPI(c *cluster.Cluster, image string) bool {
	return slices.ContainsFunc(c.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return a.Controller == c.Containers().ControllerOf(image) && a.Requests > 0
	})
}

// probedProtocol returns AnyProtocol unless an HTTP probe asks at the port.
func probedProtocol(pod *corev1.Pod, port int32) podnetwork.Protocol {
	c := containerAt(&pod.Spec, port)
	for _, p := range []*corev1.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		switch {
		case p == nil || p.HTTPGet == nil || numberOf(&pod.Spec, p.HTTPGet.Port) != port:
		case p.HTTPGet.Scheme == corev1.URISchemeHTTPS:
			return podnetwork.HTTPS
		default:
			return podnetwork.PlainHTTP
		}
	}
	return podnetwork.AnyProtocol
}

// requestsTo returns a request for each path that is tried at a port of the pods.
func (t *target) requestsTo(port int32) ([]podnetwork.HTTP, error) {
	all := slices.Clone(t.examples[port])
	if len(all) == 0 {
		all = []podnetwork.HTTP{{Path: "/"}}
	}
	for i := range all {
		all[i].Host = cmp.Or(all[i].Host, t.surveyed.Name+"."+t.surveyed.Namespace)
	}
	path, isNamed := t.surveyed.Annotations[PathAnnotation]
	if !isNamed || path == noPath {
		return all, nil
	}
	u, err := url.ParseRequestURI(path)
	if err != nil || !strings.HasPrefix(path, "/") || strings.Contains(path, " ") {
		return nil, errPath
	}
	return []podnetwork.HTTP{{Host: all[0].Host, Path: u.Path, Query: u.RawQuery}}, nil
}

// auxiliaryName matches the names of an operator's Services and ports that serve no users.
var auxiliaryName = regexp.MustCompile(`metric|webhook|monitor|\bprom(etheus)?\b`)

func (t *target) omission(c *cluster.Cluster, p *ProgramPort, isOperator, listens bool) Omission {
	s, isRouted := t.surveyed, len(t.examples[p.number]) > 0
	isAuxiliary := strings.Contains(p.Port.Name, "metrics") || isOperator && auxiliaryName.MatchString(s.Name+" "+p.Port.Name) ||
		slices.ContainsFunc(c.ConfiguredWebhooks(), func(w webhook.Configured) bool {
			to := w.ClientConfig.Service
			return to != nil && api.Key(to.Namespace, to.Name) == t.key && api.Deref(to.Port, 443) == p.Port.Port
		})
	isNeeded := isRouted || len(s.Spec.Ports) == 1 && s.Spec.ClusterIP != corev1.ClusterIPNone && !isOperator
	switch path := s.Annotations[PathAnnotation]; {
	case path == noPath:
		return Excluded
	case p.Port.Protocol != corev1.ProtocolTCP:
		return NotHTTP
	case isAuxiliary && !isRouted && path == "":
		return Auxiliary
	case !listens && (!isNeeded || len(runningContainers(&p.pods[0].Spec)) > 1):
		return Closed
	}
	return ""
}

// IsSampled reports whether the port gets real requests.
func (p *ProgramPort) IsSampled() bool { return p.Omission == "" && p.Failure == nil }

// WithSamples returns a copy whose meters send requests to the ports that have passed Check.
func (m *Map) WithSamples(ports []*ProgramPort) *Map {
	sampled := *m
	sampled.sampled = slices.DeleteFunc(slices.Clone(ports), func(p *ProgramPort) bool { return !p.IsSampled() })
	return &sampled
}
