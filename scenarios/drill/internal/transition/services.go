package transition

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// shortestGap is kube-proxy's default of minSyncPeriod. Shorter gaps are those between two writes of the controller.
const shortestGap = time.Second

// Gap is the longest time for which a Service that served had no endpoint.
type Gap struct {
	Service reports.Ref
	// Workloads were behind it before.
	Workloads []reports.Ref
	Duration  time.Duration
	// Lasts says that it has none now.
	Lasts  bool
	Reason Reason
	// Endpoints has each change of the number of endpoints that serve the port.
	Endpoints []Count
}

// Count is a number of endpoints from a time on, which counts from Watch.
type Count struct {
	At    time.Duration
	Count int
}

// Reason says what had changed when a gap began.
type Reason int

// Values of Reason.
const (
	Pods Reason = iota
	Selector
	TargetPort
	NoSelector
)

// service is a Service that had endpoints. object is nil while it does not exist.
type service struct {
	original, object *corev1.Service
	parts            []*discoveryv1.EndpointSlice
	ports            []*port
	// hasOwnEndpoints says that the deployment has written endpoints for it.
	hasOwnEndpoints bool
}

// port is one that had endpoints. For a Service without ports, it has no number.
type port struct {
	original  corev1.ServicePort
	workloads []reports.Ref
	// empty is open while it has no endpoint, and closed while no endpoint's pod has the port.
	empty, closed spell
	// wasOpen says that a pod had the port before.
	wasOpen bool
	// wasDeclared says that a pod declared it.
	wasDeclared bool
	// policies selected the pods of a load balancer, and wasDenied says that they admitted none of its clients.
	policies  []reports.Ref
	wasDenied bool
}

// spell measures the longest period in which something is the case.
type spell struct {
	open    bool
	since   sim.Time
	longest time.Duration
	reason  Reason
	// counts has the number of endpoints over time. The spell is open while that is 0.
	counts []Count
}

func (s *spell) count(at time.Duration, n int) {
	if last := len(s.counts) - 1; last < 0 || s.counts[last].Count != n {
		s.counts = append(s.counts, Count{at, n})
	}
}

func (s *spell) set(open bool, now sim.Time, reason Reason) {
	if s.open {
		s.longest = max(s.longest, now.Sub(s.since))
	} else if open {
		s.since = now
	}
	if open && s.longest < shortestGap {
		s.reason = reason
	}
	s.open = open
}

func serviceOf(slice api.Object) string {
	return api.Key(slice.GetNamespace(), slice.GetLabels()[discoveryv1.LabelServiceName])
}

func (r *Record) findServices() {
	store, parts := r.cluster.Store(), map[string][]*discoveryv1.EndpointSlice{}
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](store.List(api.EndpointSlices, "", nil)) {
		parts[serviceOf(slice)] = append(parts[serviceOf(slice)], slice)
	}
	for _, o := range api.Items[*corev1.Service](store.List(api.Services, "", nil)) {
		s := &service{original: o, object: o, parts: parts[api.KeyOf(o)]}
		for _, p := range portsOf(o) {
			r.addPort(s, p)
		}
		if len(s.ports) > 0 && len(o.Spec.Selector) > 0 {
			r.services, r.byKey[api.KeyOf(o)] = append(r.services, s), s
		}
	}
}

func portsOf(s *corev1.Service) []corev1.ServicePort {
	if len(s.Spec.Ports) == 0 {
		return []corev1.ServicePort{{}}
	}
	return s.Spec.Ports
}

func (r *Record) addPort(s *service, original corev1.ServicePort) {
	p, backends := &port{original: original}, r.backends(s, original)
	p.count(0, backends)
	p.policies, p.wasDenied = r.denying(s, original)
	for _, b := range backends {
		p.workloads = append(p.workloads, health.OwnerOf(r.cluster.Store(), b.pod).Ref)
		p.wasOpen = p.wasOpen || b.hasPort()
		p.wasDeclared = p.wasDeclared || slices.Contains(b.declaredPorts(), b.port)
	}
	if p.workloads = refs.Distinct(p.workloads); len(p.workloads) > 0 {
		s.ports = append(s.ports, p)
	}
}

func (p *port) count(at time.Duration, backends []backend) {
	p.empty.count(at, len(backends))
	p.closed.count(at, len(slices.DeleteFunc(slices.Clone(backends), func(b backend) bool { return !b.hasPort() })))
}

// backend is a pod that gets the requests for a port.
type backend struct {
	pod  *corev1.Pod
	port int32
}

// hasPort reports whether the pod declares or probes the port, or none at all.
func (b backend) hasPort() bool {
	ports := b.declaredPorts()
	for _, c := range slices.Concat(b.pod.Spec.InitContainers, b.pod.Spec.Containers) {
		ports = append(ports, probedPorts(c.ReadinessProbe, c.LivenessProbe, c.StartupProbe)...)
	}
	return len(ports) == 0 || b.port == 0 || slices.Contains(ports, b.port)
}

func (b backend) declaredPorts() (ports []int32) {
	for _, c := range slices.Concat(b.pod.Spec.InitContainers, b.pod.Spec.Containers) {
		for _, p := range c.Ports {
			ports = append(ports, p.ContainerPort)
		}
	}
	return ports
}

// probedPorts leaves out ports with names, which are declared.
func probedPorts(probes ...*corev1.Probe) (ports []int32) {
	for _, p := range probes {
		switch {
		case p == nil:
		case p.HTTPGet != nil:
			ports = append(ports, p.HTTPGet.Port.IntVal)
		case p.TCPSocket != nil:
			ports = append(ports, p.TCPSocket.Port.IntVal)
		case p.GRPC != nil:
			ports = append(ports, p.GRPC.Port)
		}
	}
	return slices.DeleteFunc(ports, func(port int32) bool { return port == 0 })
}

// backends also returns the pods that serve while they terminate, because kube-proxy falls back on them.
func (r *Record) backends(s *service, of corev1.ServicePort) (all []backend) {
	for _, slice := range s.parts {
		at := slices.IndexFunc(slice.Ports, func(p discoveryv1.EndpointPort) bool { return api.Deref(p.Name, "") == of.Name })
		if at < 0 && of.Port != 0 {
			continue
		}
		for _, e := range slice.Endpoints {
			if e.TargetRef == nil || !api.Deref(e.Conditions.Ready, true) && !api.Deref(e.Conditions.Serving, false) {
				continue
			}
			pod, exists := r.cluster.Store().Get(api.Pods, api.Key(slice.Namespace, e.TargetRef.Name))
			switch {
			case exists && of.Port == 0:
				all = append(all, backend{pod: pod.(*corev1.Pod)})
			case exists:
				all = append(all, backend{pod.(*corev1.Pod), api.Deref(slice.Ports[at].Port, 0)})
			}
		}
	}
	return all
}

func (r *Record) serviceChanged(c *cluster.Change, isDeployer bool) {
	key := c.Key
	if c.Resource == api.EndpointSlices {
		key = serviceOf(cmp.Or(c.New, c.Old))
	}
	s := r.byKey[key]
	if s == nil {
		return
	}
	s.hasOwnEndpoints = s.hasOwnEndpoints || isDeployer && c.Resource != api.Services && c.New != nil
	switch c.Resource {
	case api.Services:
		s.object, _ = c.New.(*corev1.Service)
	case api.EndpointSlices:
		s.replacePart(c)
	}
	r.look(s)
}

func (s *service) replacePart(c *cluster.Change) {
	s.parts = slices.DeleteFunc(s.parts, func(slice *discoveryv1.EndpointSlice) bool { return api.KeyOf(slice) == c.Key })
	if c.New != nil {
		s.parts = append(s.parts, c.New.(*discoveryv1.EndpointSlice))
	}
}

// present returns the port that has the number or the name of an original one. It finds none if the Service no longer selects pods.
func (s *service) present(original corev1.ServicePort) (corev1.ServicePort, bool) {
	if s.object == nil || len(s.object.Spec.Selector) == 0 || s.object.Spec.Type == corev1.ServiceTypeExternalName {
		return corev1.ServicePort{}, false
	}
	ports := portsOf(s.object)
	i := slices.IndexFunc(ports, func(p corev1.ServicePort) bool { return p.Port == original.Port && p.Protocol == original.Protocol })
	if i < 0 {
		i = slices.IndexFunc(ports, func(p corev1.ServicePort) bool { return p.Name == original.Name })
	}
	if i < 0 {
		return corev1.ServicePort{}, false
	}
	return ports[i], true
}

func (r *Record) look(s *service) {
	now := r.cluster.Simulation().Now()
	for _, p := range s.ports {
		present, exists := s.present(p.original)
		reason := Pods
		switch {
		case !exists:
		case !maps.Equal(s.object.Spec.Selector, s.original.Spec.Selector):
			reason = Selector
		case present.TargetPort != p.original.TargetPort:
			reason = TargetPort
		}
		backends := r.backends(s, present)
		p.count(now.Sub(r.began), backends)
		p.empty.set(exists && len(backends) == 0, now, reason)
		p.closed.set(exists && p.wasOpen && !slices.ContainsFunc(backends, backend.hasPort), now, reason)
	}
}

// Gaps returns one for each Service. It leaves out the Services and ports that are gone, and the gaps that the strategies of workloads
// ask for.
func (r *Record) Gaps() (all []Gap) {
	for _, s := range r.services {
		r.look(s)
		var worst Gap
		for _, p := range s.ports {
			if gap := r.gapOf(s, p); gap.Duration > worst.Duration {
				worst = gap
			}
		}
		if worst.Duration >= shortestGap {
			all = append(all, worst)
		}
	}
	return all
}

func (r *Record) gapOf(s *service, p *port) Gap {
	measured := p.empty
	// A pod may listen at a port that it does not declare. That is unlikely if the new pods declare it, or if the old ones did.
	if !p.closed.open && p.closed.longest > measured.longest {
		measured = p.closed
	}
	present, exists := s.present(p.original)
	gap := Gap{
		Service: refs.Of(s.original), Workloads: p.workloads, Duration: measured.longest, Lasts: p.empty.open, Reason: measured.reason,
		Endpoints: measured.counts,
	}
	switch {
	case s.isAbandoned():
		gap.Duration, gap.Lasts, gap.Reason = shortestGap, true, NoSelector
	case !exists:
		return Gap{}
	case p.empty.open && present.TargetPort.StrVal != "" && r.servesOtherPort(s):
		gap.Reason = TargetPort
	case !p.empty.open && p.closed.open && p.wasDeclared && haveOtherPorts(r.backends(s, present)):
		gap.Duration, gap.Lasts, gap.Reason, gap.Endpoints = max(p.closed.longest, shortestGap), true, TargetPort, p.closed.counts
	case !p.empty.open && r.haveAllStopped(p.workloads):
		return Gap{}
	}
	return gap
}

// servesOtherPort reports whether any port of a Service has an endpoint. Its selector is then not the reason for a gap.
func (r *Record) servesOtherPort(s *service) bool {
	return slices.ContainsFunc(portsOf(s.object), func(p corev1.ServicePort) bool { return len(r.backends(s, p)) > 0 })
}

// isAbandoned reports whether nothing updates the endpoints of a Service any more. They keep the addresses of the old pods.
func (s *service) isAbandoned() bool {
	return s.object != nil && len(s.object.Spec.Selector) == 0 && s.object.Spec.Type != corev1.ServiceTypeExternalName && !s.hasOwnEndpoints
}

// haveOtherPorts reports whether pods that lack a port all declare other ones.
func haveOtherPorts(all []backend) bool {
	return !slices.ContainsFunc(all, func(b backend) bool { return len(b.declaredPorts()) == 0 })
}

// haveAllStopped reports whether workloads were without a pod that serves, and have one again. Their controllers stop the last old pod
// before a new one is ready only if their strategy allows it.
func (r *Record) haveAllStopped(workloads []reports.Ref) bool {
	return !slices.ContainsFunc(workloads, func(ref reports.Ref) bool {
		w := health.Of(r.cluster).Workload(ref)
		return !r.wasDown[ref] || r.deleted[ref] || w == nil || w.Serving == 0
	})
}
