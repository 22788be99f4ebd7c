package clients

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Rate is the number of requests a second through each entry.
const Rate = 100

// Map has the entries and dependencies of a cluster. It is immutable.
type Map struct {
	Dependencies []Dependency
	// Entries counts the Services, Ingresses and routes that have backends.
	Entries int
	// Notes say what the counts assume.
	Notes []reports.Note
	// Uncounted has the workloads whose losses are only a lower bound.
	Uncounted []Uncounted

	targets []*target
	// starts is nil unless programs are assumed to listen late.
	starts *KnownStarts
	// sampled are the ports that get real requests.
	sampled []*ProgramPort
}

// target is a Service with ready pods.
type target struct {
	key      string
	surveyed *corev1.Service
	port     corev1.ServicePort
	workload reports.Ref // the one with most endpoints
	needs    []int       // the indexes of the dependencies without which it answers nothing
	routes   []route
	// examples has a request for each path of the routes, by the port of the pods.
	examples map[int32][]podnetwork.HTTP
}

// route is the part of an Ingress or a route that leads to one Service.
type route struct {
	entry reports.Ref
	share float64
	tries int
	needs []int // as in target
}

// workload is the running pods with one owner.
type workload struct {
	health.Owner
	pod *corev1.Pod // one of them
	// ready is true if any of them is.
	ready bool
}

// surveyor builds a Map.
type surveyor struct {
	*Map
	store     *cluster.Store
	workloads []*workload
	byRef     map[reports.Ref]*workload
	byService map[string]*target
}

// Survey reads a cluster, whose run may be closed. webhooks are those of a dump, of which a twin's store may lack some.
func Survey(c *cluster.Cluster, webhooks ...twin.PodWebhook) *Map {
	s := &surveyor{Map: &Map{}, store: c.Store(), byRef: map[reports.Ref]*workload{}, byService: map[string]*target{}}
	s.findWorkloads()
	s.findTargets()
	s.findDNS()
	s.findRoutes()
	s.findWebhooks(webhooks)
	s.findVolumeServers()
	s.findUncounted(c)
	for i, d := range s.Dependencies {
		for _, t := range s.targets {
			if (d.Kind == DNS || d.Kind == VolumeServer) && slices.Contains(d.Dependents, t.workload) {
				t.needs = append(t.needs, i)
			}
		}
	}
	if s.Entries > 0 {
		s.Notes = []reports.Note{{Kind: reports.Assumed, Code: "drill-assumes", Subject: "clients", Message: fmt.Sprintf(
			"each Service, Ingress and route with backends gets %d requests a second; containers stop listening at SIGTERM unless they are "+
				"described or known to go on", Rate)}}
	}
	return s.Map
}

func (s *surveyor) findWorkloads() {
	for _, pod := range api.Items[*corev1.Pod](s.store.List(api.Pods, "", nil)) {
		if !api.IsPodActive(pod) {
			continue
		}
		owner := health.OwnerOf(s.store, pod)
		w := s.byRef[owner.Ref]
		if w == nil {
			w = &workload{Owner: owner, pod: pod}
			s.byRef[owner.Ref], s.workloads = w, append(s.workloads, w)
		}
		w.ready = w.ready || api.IsPodReady(pod)
	}
}

// where returns the workloads that meet a condition. Static pods belong to the control plane, and are left out.
func (s *surveyor) where(meets func(*workload) bool) (found []reports.Ref) {
	for _, w := range s.workloads {
		if w.Ref.Kind != api.Nodes.Kind && meets(w) {
			found = append(found, w.Ref)
		}
	}
	return found
}

// behind returns the workloads whose ready pods a Service selects.
func (s *surveyor) behind(service string) (found []reports.Ref) {
	o, exists := s.store.Get(api.Services, service)
	if !exists || len(o.(*corev1.Service).Spec.Selector) == 0 {
		return nil
	}
	for _, pod := range api.Items[*corev1.Pod](s.store.List(api.Pods, o.GetNamespace(), api.SelectorOf(o.(*corev1.Service).Spec.Selector))) {
		if api.IsPodReady(pod) {
			found = append(found, health.OwnerOf(s.store, pod).Ref)
		}
	}
	return refs.Distinct(found)
}

// isTrialService reports whether a Service is the canary or preview Service of a Rollout.
func (s *surveyor) isTrialService(service *corev1.Service, owner reports.Ref) bool {
	w := s.byRef[owner]
	return w != nil && w.Object != nil && rollouts.TrialService(w.Object) == service.Name
}

// findTargets chooses for each Service the first port that has ready pods, a TCP port if possible.
func (s *surveyor) findTargets() {
	parts := slicesByService(s.store)
	for _, service := range api.Items[*corev1.Service](s.store.List(api.Services, "", nil)) {
		key := api.KeyOf(service)
		var t *target
		for _, port := range service.Spec.Ports {
			if t != nil && (t.port.Protocol == corev1.ProtocolTCP || port.Protocol != corev1.ProtocolTCP) {
				continue
			}
			if owner, found := s.mainWorkload(service.Namespace, endpointsOf(parts[key], port.Name)); found {
				t = &target{key: key, surveyed: service, port: port, workload: owner}
			}
		}
		if t != nil && !s.isTrialService(service, t.workload) {
			s.byService[key], s.targets = t, append(s.targets, t)
			s.Entries++
		}
	}
}

func (s *surveyor) mainWorkload(namespace string, endpoints []endpoint) (most reports.Ref, found bool) {
	counts := map[reports.Ref]int{}
	for _, e := range endpoints {
		if pod, exists := s.store.Get(api.Pods, api.Key(namespace, e.TargetRef.Name)); exists && api.IsPodReady(pod.(*corev1.Pod)) {
			owner := health.OwnerOf(s.store, pod).Ref
			if counts[owner]++; counts[owner] > counts[most] {
				most = owner
			}
		}
	}
	return most, len(counts) > 0
}

// routeSpec has the fields of routes that an ingress.Inspection lacks.
type routeSpec struct {
	ParentRefs []struct{ Namespace, Name string } // of the Gateway API
	To         struct{ Name string }              // of OpenShift
	TLS        struct{ Termination string }       // of OpenShift
	Rules      []struct{ BackendRefs []backendRef }
	// ControllerName is that of a GatewayClass.
	ControllerName string
}

type backendRef struct {
	Namespace, Name string
	Weight          *int32
}

// weightOf returns the largest part of a rule's requests that a route of the Gateway API sends to a Service. It is 1 for other objects.
func weightOf(o api.Object, service string) (most float64) {
	for _, rule := range specOf(o).Rules {
		var own, all float64
		for _, b := range rule.BackendRefs {
			weight := float64(api.Deref(b.Weight, 1))
			if all += weight; api.Key(cmp.Or(b.Namespace, o.GetNamespace()), b.Name) == service {
				own += weight
			}
		}
		most = max(most, own/max(all, 1))
	}
	return cmp.Or(most, 1)
}

// specOf returns an empty spec for an object that is malformed.
func specOf(o api.Object) routeSpec {
	var object struct{ Spec routeSpec }
	if data, err := json.Marshal(o); err != nil || json.Unmarshal(data, &object) != nil {
		return routeSpec{}
	}
	return object.Spec
}

const gatewayGroup, openShiftGroup = "gateway.networking.k8s.io", "route.openshift.io"

func (s *surveyor) findRoutes() {
	inspector := ingress.NewInspector(s.store)
	for _, r := range s.store.Resources() {
		if r != api.Ingresses && r.Group != gatewayGroup && r.Group != openShiftGroup {
			continue
		}
		for _, o := range s.store.List(r, "", nil) {
			if r.Group == openShiftGroup {
				s.addRoute(o, []string{api.Key(o.GetNamespace(), specOf(o).To.Name)}, s.controllerOf(api.IngressClasses.Kind, "openshift-default"))
				continue
			}
			found := inspector.Inspect(o)
			var services []string
			for _, p := range found.Paths {
				s.addExample(&p)
				if key := api.KeyOf(p.Service); !p.Standby && !slices.Contains(services, key) {
					services = append(services, key)
				}
			}
			if len(services) > 0 && !found.Mesh {
				s.addRoute(o, services, s.controllerFor(o, found.Classes))
			}
		}
	}
}

func (s *surveyor) addExample(p *ingress.Path) {
	t := s.byService[api.KeyOf(p.Service)]
	if t == nil || p.Example.Path == "" || len(p.Endpoints) == 0 {
		return
	}
	if t.examples == nil {
		t.examples = map[int32][]podnetwork.HTTP{}
	}
	if port := p.Endpoints[0].Port; !slices.Contains(t.examples[port], p.Example) {
		t.examples[port] = append(t.examples[port], p.Example)
	}
}

func (s *surveyor) addRoute(o api.Object, services []string, c controller) {
	services = slices.DeleteFunc(services, func(key string) bool { return s.byService[key] == nil })
	total := 0.0
	for _, key := range services {
		total += weightOf(o, key)
	}
	for _, key := range services {
		service, _ := s.store.Get(api.Services, key)
		r := route{entry: refs.Of(o), share: weightOf(o, key) / total, tries: c.tries(o, service)}
		if i := s.depend(Dependency{IngressController, c.name, c.servers, s.behind(key)}); i >= 0 {
			r.needs = []int{i}
		}
		s.byService[key].routes = append(s.byService[key].routes, r)
	}
	s.Entries += min(len(services), 1)
}
