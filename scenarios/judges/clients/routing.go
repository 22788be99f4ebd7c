package clients

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// syncTime is assumed for a slice to reach kube-proxy, and for the new rules to be written.
const syncTime = 50 * time.Millisecond

// delays are the times that routing takes to follow a change.
type delays struct {
	minSync, ingress time.Duration
	// healthy and unhealthy are the longest times that a load balancer takes to notice. The real ones depend on when its checks are due,
	// and a hook that is too short must not pass by chance.
	healthy, unhealthy time.Duration
}

func delaysOf(t cluster.Topology) delays {
	proxy, check := kubeproxy.DefaultSettings(), cmp.Or(t.Traffic.HealthCheck, podnetwork.DefaultHealthCheck)
	if len(t.NodePools) > 0 {
		proxy = api.Deref(t.NodePools[0].KubeProxy, proxy)
	}
	d := delays{
		minSync: proxy.MinSyncPeriod, ingress: api.Deref(t.Traffic.Ingress, ingress.DefaultSettings()).Delay,
		healthy: check.Interval * time.Duration(check.Healthy), unhealthy: check.Interval * time.Duration(check.Unhealthy),
	}
	switch proxy.Mode {
	case kubeproxy.IPVS:
		d.minSync = proxy.IPVSMinSyncPeriod
	case kubeproxy.NFTables:
		d.minSync = proxy.NFTablesMinSyncPeriod
	}
	return d
}

// service is a target in one run.
type service struct {
	*target
	object *corev1.Service
	// Its endpoints as the store, kube-proxy and the ingress controller have them.
	stored, proxied, routed *view
	// checks has the health of nodes, by name, if it has a load balancer with externalTrafficPolicy Local.
	checks map[string]*check
	// polled has the pods for which a further look is planned.
	polled []*backend
	// sampled are its ports that get real requests. If it has any, leaksOf collects the arrivals for resample.
	sampled  []*ProgramPort
	arrivals []arrival
	samplers []*sampler

	leaks []leak
	since sim.Time // up to when they were counted
	stale bool
}

// leak is a share of an entry's requests that is being lost.
type leak struct {
	Loss
	share float64
}

// endpoint is a port of a pod.
type endpoint struct {
	*discoveryv1.Endpoint
	port int32
}

func (e endpoint) node() string { return api.Deref(e.NodeName, "") }

// view is a version of the endpoints of a Service.
type view struct {
	parts      []*discoveryv1.EndpointSlice
	all, ready []endpoint
	revision   int64 // of the store when it was last read
	// table and byIP are built at their first use.
	table *kubeproxy.Table
	byIP  map[string]endpoint
}

func newView(parts []*discoveryv1.EndpointSlice, t *target) *view {
	all := endpointsOf(parts, t.port.Name)
	return &view{parts: parts, all: all, ready: slices.DeleteFunc(slices.Clone(all), func(e endpoint) bool { return !api.Deref(e.Conditions.Ready, true) })}
}

func serviceOf(slice api.Object) string {
	return api.Key(slice.GetNamespace(), slice.GetLabels()[discoveryv1.LabelServiceName])
}

func slicesByService(store *cluster.Store) map[string][]*discoveryv1.EndpointSlice {
	all := map[string][]*discoveryv1.EndpointSlice{}
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](store.List(api.EndpointSlices, "", nil)) {
		key := serviceOf(slice)
		all[key] = append(all[key], slice)
	}
	return all
}

func endpointsOf(parts []*discoveryv1.EndpointSlice, port string) (all []endpoint) {
	for _, slice := range parts {
		at := slices.IndexFunc(slice.Ports, func(p discoveryv1.EndpointPort) bool { return p.Port != nil && api.Deref(p.Name, "") == port })
		for i := range slice.Endpoints {
			if e := &slice.Endpoints[i]; at >= 0 && e.TargetRef != nil && len(e.Addresses) > 0 {
				all = append(all, endpoint{e, *slice.Ports[at].Port})
			}
		}
	}
	return all
}

// candidates returns the endpoints among which kube-proxy chooses: those of one node under the policy Local, or those of all for "".
func (s *service) candidates(node string) (found []endpoint) {
	v, port := s.proxied, s.port
	if node == "" && len(v.ready) > 0 { // The usual case needs no table.
		return v.ready
	}
	if port.NodePort = port.Port; v.table == nil {
		rules := &corev1.Service{Spec: corev1.ServiceSpec{
			ClusterIP: s.object.Spec.ClusterIP, Ports: []corev1.ServicePort{port}, ExternalTrafficPolicy: corev1.ServiceExternalTrafficPolicyLocal,
		}}
		v.table = kubeproxy.NewTable([]*corev1.Service{rules}, func(*corev1.Service) []*discoveryv1.EndpointSlice { return v.parts })
		v.byIP = map[string]endpoint{}
		for _, e := range slices.Concat(v.all, v.ready) {
			v.byIP[e.Addresses[0]] = e
		}
	}
	chosen, _ := v.table.Candidates(kubeproxy.Connection{NodePort: true, Port: port.NodePort, Protocol: port.Protocol, Outside: node != ""}, node, "")
	for i := range chosen {
		if e, isPod := v.byIP[chosen[i].IP]; isPod {
			found = append(found, e)
		}
	}
	return found
}

func (s *service) isHeadless() bool { return s.object.Spec.ClusterIP == corev1.ClusterIPNone }

func (m *Meter) sliceChanged(c *cluster.Change) {
	slice := cmp.Or(c.New, c.Old).(*discoveryv1.EndpointSlice)
	s := m.byKey[serviceOf(slice)]
	if s == nil {
		return
	}
	parts := slices.DeleteFunc(slices.Clone(s.stored.parts), func(p *discoveryv1.EndpointSlice) bool { return p.Name == slice.Name })
	if c.New != nil {
		parts = append(parts, slice)
	}
	if s.stored = newView(parts, s.target); len(s.routes) > 0 {
		m.deliver(s, &s.routed, m.delays.ingress)
	}
	if s.isHeadless() {
		m.deliver(s, &s.proxied, 0)
	} else if !slices.Contains(m.unsynced, s) {
		if m.unsynced = append(m.unsynced, s); len(m.unsynced) == 1 {
			m.after(max(m.nextSync.Sub(m.now()), 0), m.sync)
		}
	}
}

// sync stands for the syncs of all kube-proxies, which see the same changes.
func (m *Meter) sync() {
	for _, s := range m.unsynced {
		m.deliver(s, &s.proxied, syncTime)
	}
	m.unsynced, m.nextSync = nil, m.now().Add(m.delays.minSync)
}

// deliver replaces one of a Service's views by the stored one after a delay.
func (m *Meter) deliver(s *service, to **view, delay time.Duration) {
	v := s.stored
	v.revision = m.cluster.Store().Revision()
	m.after(delay, func() {
		if v.revision >= (*to).revision { // Events of one instant run in any order.
			*to = v
			m.touch(s)
		}
	})
}

// leaksOf returns what the Service and the routes to it are losing now.
func (m *Meter) leaksOf(s *service) []leak {
	own := flow{meter: m, service: s, entry: refs.To(api.Services, s.key)}
	if s.object.Spec.Type == corev1.ServiceTypeLoadBalancer {
		own.balance()
	} else {
		own.send(1, s.candidates(""), 1)
	}
	own.require(1, s.needs)
	all := slices.DeleteFunc(own.leaks, func(l leak) bool { return s.isHeadless() && l.Reason != NoEndpoints && l.Reason != DeadNode })
	for _, r := range s.routes {
		f := flow{meter: m, service: s, entry: r.entry}
		f.send(r.share, s.routed.ready, r.tries)
		f.require(r.share, slices.Concat(s.needs, r.needs))
		all = append(all, f.leaks...)
	}
	for i := range all {
		all[i].Reason = m.rootOf(s, all[i].Reason)
	}
	return all
}

// rootOf replaces a reason that suggests a hook or a probe where these would not help.
func (m *Meter) rootOf(s *service, reason Reason) Reason {
	stays := func(e endpoint) bool {
		b := m.backendAt(s, e)
		return b != nil && !b.deleted
	}
	switch {
	case reason != Terminating && reason != Starting && reason != Balancer:
	case s.object.Spec.PublishNotReadyAddresses:
		return Unready
	case reason == Terminating && !slices.ContainsFunc(s.stored.ready, stays):
		return NoEndpoints
	}
	return reason
}

// flow follows the requests from one entry to one Service.
type flow struct {
	meter   *Meter
	service *service
	entry   reports.Ref
	leaks   []leak
}

func (f *flow) lose(share float64, workload reports.Ref, reason Reason) {
	f.leaks = append(f.leaks, leak{Loss{Entry: f.entry, Workload: workload, Reason: reason}, share})
}

// send spreads a share of the requests over endpoints. A request is lost if all its tries fail, each at another endpoint.
func (f *flow) send(share float64, to []endpoint, tries int) {
	if len(to) == 0 {
		f.lose(share, f.service.workload, NoEndpoints)
		return
	}
	first := len(f.leaks)
	for _, e := range to {
		if b := f.meter.backendAt(f.service, e); b != nil {
			if reason := f.meter.refusal(f.service, b, e); reason != "" {
				f.lose(share/float64(len(to)), b.workload, reason)
			} else if s := f.service; len(s.sampled) > 0 {
				s.arrivals = append(s.arrivals, arrival{b, f.entry, share / float64(len(to)), min(tries, len(to)) > 1})
			}
		}
	}
	failing := f.leaks[first:]
	for try := 1; try < min(tries, len(to)); try++ {
		for i := range failing {
			failing[i].share *= float64(max(len(failing)-try, 0)) / float64(len(to)-try)
		}
	}
}

// require loses the rest of a share if one of the dependencies is down.
func (f *flow) require(share float64, needs []int) {
	if !slices.ContainsFunc(needs, func(i int) bool { return f.meter.outages[i].down }) {
		return
	}
	for _, l := range f.leaks {
		share -= l.share
	}
	f.lose(max(share, 0), f.service.workload, DependencyDown)
}
