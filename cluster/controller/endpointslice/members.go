package endpointslice

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/controller/endpointutil"
)

// serviceState is what the controller keeps about a Service from one sync to the next, so that a sync only has to look closely at pods that have
// changed, and at slices that list such pods or were written since. A test holds the plans equal to those made without it.
type serviceState struct {
	service  *corev1.Service // of the version for which the rest holds
	families []*members
	// begun is set once the families have the pods of a sync.
	begun bool
}

func newServiceState(service *corev1.Service) *serviceState {
	s := &serviceState{service: service}
	for _, family := range familiesOf(service) {
		s.families = append(s.families, &members{service: service, family: family})
	}
	return s
}

// members are the pods of a Service that have an endpoint of one IP family, and the slices that list them.
type members struct {
	service *corev1.Service
	family  discoveryv1.AddressType
	list    []*member // in order of the pods' names
	places  map[string]*place
	checked []*place // in the present sync
	zones   []zone   // of the cluster, if the Service wantsAutoHints
}

// member is a pod that belongs to endpoints.
type member struct {
	name     string
	ports    []discoveryv1.EndpointPort
	endpoint *discoveryv1.Endpoint // nil: the pod has no address of the family, or is left out
	key      endpointKey
	skipped  error  // why the pod is left out for now
	place    *place // nil: in no slice
}

// place is a slice whose endpoints were all found to be right.
type place struct {
	slice *discoveryv1.EndpointSlice
	// valid means that this still holds: neither the slice nor any of its pods has changed.
	valid bool
}

// update takes over the changes since the last sync.
func (m *members) update(changes []endpointutil.Change, node func(name string) *corev1.Node) {
	for _, c := range changes {
		if c.Old != nil {
			m.remove(c.Old)
		}
		if c.Cur != nil && endpointutil.Includes(c.Cur, true) {
			at, _ := m.find(c.Cur.Name)
			m.list = slices.Insert(m.list, at, m.newMember(c.Cur, node))
		}
	}
}

func (m *members) newMember(pod *corev1.Pod, node func(name string) *corev1.Node) *member {
	out := &member{name: pod.Name, ports: portsOf(m.service, pod)}
	n := node(pod.Spec.NodeName)
	if n == nil && !m.service.Spec.PublishNotReadyAddresses {
		out.skipped = fmt.Errorf("skipping Pod %s for Service %s/%s: Node %s Not Found",
			pod.Name, m.service.Namespace, m.service.Name, pod.Spec.NodeName)
		return out
	}
	if out.endpoint = endpointOf(m.service, pod, n, m.family); out.endpoint != nil {
		out.key = keyOf(out.endpoint)
	}
	return out
}

func (m *members) remove(pod *corev1.Pod) {
	at, found := m.find(pod.Name)
	if !found {
		return
	}
	if p := m.list[at].place; p != nil {
		p.valid = false
	}
	m.list = slices.Delete(m.list, at, at+1)
}

func (m *members) find(name string) (at int, found bool) {
	return slices.BinarySearchFunc(m.list, name, func(m *member, name string) int { return cmp.Compare(m.name, name) })
}

// recheck invalidates the places in slices that are gone or have changed. If others have written to slices, an endpoint may be in two of them, so
// that all have to be looked at.
func (m *members) recheck(existing []*discoveryv1.EndpointSlice, isNews func(*discoveryv1.EndpointSlice) bool) {
	places, foreign := make(map[string]*place, len(existing)), false
	for _, s := range existing {
		if p := m.places[s.Name]; p != nil && p.slice == s {
			places[s.Name] = p
		} else if isNews(s) {
			foreign = true
		}
	}
	for name, p := range m.places { //sim:unordered each by itself
		p.valid = p.valid && !foreign && places[name] == p
	}
	m.places, m.checked = places, nil
}

// isRight reports whether all endpoints of a slice are known to be right.
func (m *members) isRight(s *discoveryv1.EndpointSlice) bool {
	p := m.places[s.Name]
	return p != nil && p.valid
}

// found records that a slice lists these pods and no others, all of them rightly. An empty slice is looked at each time, as it doesn't show that a
// pod has its ports.
func (m *members) found(s *discoveryv1.EndpointSlice, listed []*member) {
	if len(listed) == 0 {
		return
	}
	p := &place{slice: s}
	for _, l := range listed {
		l.place = p
	}
	m.places[s.Name] = p
	m.checked = append(m.checked, p)
}

// confirm makes the places valid whose slices the finished plan leaves as they are.
func (m *members) confirm(p *plan) {
	for _, c := range m.checked {
		c.valid = !slices.ContainsFunc(p.update, hasName(c.slice.Name)) && !slices.ContainsFunc(p.delete, hasName(c.slice.Name))
	}
}
