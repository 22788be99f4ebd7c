package endpoints

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/endpointutil"
	"github.com/fauxkube/fauxkube/cluster/internal/addresses"
)

// members are the pods that have an address in a Service's Endpoints. They are kept from one sync to the next, so that a sync only has to
// look closely at pods that have changed. A test holds the subsets equal to those made anew.
type members struct {
	service *corev1.Service
	list    []*member // in order of their keys
	// ready and notReady are the addresses of the members, which stored objects share. Each has at most mostListed, and is nil
	// after a change among those.
	ready, notReady []corev1.EndpointAddress
	// readyCount is the number of ready members, and portCounts that of the members with each set of ports.
	readyCount int
	portCounts map[*portSet]int
	// written is the measure of the object that was written last.
	written addresses.Measure
}

// mostListed addresses are enough to fill an object, and to show that it is over its capacity.
const mostListed = capacity + 1

// member is what a pod contributes.
type member struct {
	key     addressKey
	address corev1.EndpointAddress
	ready   bool
	ports   *portSet
}

// portSet is the ports that a pod offers. Pods that offer the same usually share one.
type portSet struct {
	offered []*corev1.EndpointPort // an element is nil if the Service has no ports
	sorted  []corev1.EndpointPort  // by their hashes
}

// update takes over the present pods. It must be called in each sync.
func (m *members) update(service *corev1.Service, selected *endpointutil.Selection) {
	if m.service != service {
		*m = members{service: service, portCounts: map[*portSet]int{}}
		selected = selected.Whole()
	}
	for _, c := range selected.Changes {
		was, is := m.memberOf(c.Old), m.memberOf(c.Cur)
		if was != nil && is != nil && was.equals(is) {
			continue
		}
		if was != nil {
			m.remove(was.key)
		}
		if is != nil {
			m.add(is)
		}
	}
}

// memberOf returns nil if there is no pod, or it has no address in the Endpoints.
func (m *members) memberOf(pod *corev1.Pod) *member {
	if pod == nil || !endpointutil.Includes(pod, m.service.Spec.PublishNotReadyAddresses) {
		return nil
	}
	address, ok := addressOf(m.service, pod)
	if !ok {
		return nil
	}
	ready := m.service.Spec.PublishNotReadyAddresses || api.IsPodReady(pod)
	return &member{key: addressKey{address.IP, pod.UID}, address: address, ready: ready, ports: m.portsOf(pod)}
}

func (a *member) equals(b *member) bool {
	return a.ready == b.ready && sameAddress(a.address, b.address) && slices.EqualFunc(a.ports.offered, b.ports.offered, samePort)
}

func (m *members) add(added *member) {
	at, _ := m.find(added.key)
	m.list = slices.Insert(m.list, at, added)
	m.count(added, 1)
}

func (m *members) remove(key addressKey) {
	if at, found := m.find(key); found {
		m.count(m.list[at], -1)
		m.list = slices.Delete(m.list, at, at+1)
	}
}

// count records that a member has come or gone.
func (m *members) count(changed *member, n int) {
	if m.portCounts[changed.ports] += n; m.portCounts[changed.ports] == 0 {
		delete(m.portCounts, changed.ports)
	}
	listed := &m.notReady
	if changed.ready {
		m.readyCount += n
		listed = &m.ready
	}
	if !isBeyond(changed.key, *listed) {
		*listed = nil
	}
}

// isBeyond reports whether a list is full, and ends before a key.
func isBeyond(key addressKey, listed []corev1.EndpointAddress) bool {
	if len(listed) < mostListed {
		return false
	}
	last := &listed[mostListed-1]
	return compareKeys(addressKey{ip: last.IP, uid: last.TargetRef.UID}, key) < 0
}

func (m *members) find(key addressKey) (at int, found bool) {
	return slices.BinarySearchFunc(m.list, key, func(m *member, key addressKey) int { return compareKeys(m.key, key) })
}

func compareKeys(a, b addressKey) int {
	return cmp.Or(cmp.Compare(a.ip, b.ip), cmp.Compare(a.uid, b.uid))
}

// portsOf returns the ports that a pod offers, as the same value for a pod that offers the same as the first member.
func (m *members) portsOf(pod *corev1.Pod) *portSet {
	ports := offered(m.service, pod)
	if len(m.list) > 0 && slices.EqualFunc(m.list[0].ports.offered, ports, samePort) {
		return m.list[0].ports
	}
	set := &portSet{offered: ports}
	for _, p := range ports {
		set.sorted = appendPort(set.sorted, p)
	}
	sortByHash(set.sorted)
	return set
}

// subsets lists the addresses by the ports that they offer. It may leave out some that truncate would cut.
func (m *members) subsets() []corev1.EndpointSubset {
	if len(m.list) == 0 {
		return nil
	}
	if len(m.portCounts) > 1 {
		return subsetsOf(m.list)
	}
	ports := m.list[0].ports
	if len(ports.offered) == 0 {
		return nil
	}
	if m.ready == nil {
		m.ready = m.addresses(true, m.readyCount)
	}
	if m.notReady == nil {
		m.notReady = m.addresses(false, len(m.list)-m.readyCount)
	}
	return []corev1.EndpointSubset{{Addresses: m.ready, NotReadyAddresses: m.notReady, Ports: ports.sorted}}
}

// addresses returns the first of the members with a readiness, of which there are count.
func (m *members) addresses(ready bool, count int) []corev1.EndpointAddress {
	if count == 0 {
		return nil
	}
	all := make([]corev1.EndpointAddress, 0, min(count, mostListed))
	for _, member := range m.list {
		if len(all) == cap(all) {
			break
		}
		if member.ready == ready {
			all = append(all, member.address)
		}
	}
	return all
}

// updateTo returns the request that replaces the object, with the size and hash of its body.
func (m *members) updateTo(next *corev1.Endpoints) *api.Request {
	m.written = m.written.Next(next)
	return &api.Request{
		Verb: api.VerbUpdate, Resource: api.Endpoints, Namespace: next.Namespace, Name: next.Name, Object: next,
		ObjectBytes: api.SizeInEnvelope(api.Endpoints, m.written.Length(next)), ObjectHash: m.written.Hash(next),
	}
}

// sameSubsets compares subsets. Addresses that were stored unchanged still have the same references.
func sameSubsets(a, b []corev1.EndpointSubset) bool {
	return slices.EqualFunc(a, b, func(x, y corev1.EndpointSubset) bool {
		return sameAddresses(x.NotReadyAddresses, y.NotReadyAddresses) && sameAddresses(x.Addresses, y.Addresses) &&
			equality.Semantic.DeepEqual(x.Ports, y.Ports)
	})
}

func sameAddresses(a, b []corev1.EndpointAddress) bool {
	return addresses.IsShared(a, b) || slices.EqualFunc(a, b, sameAddress)
}

func sameAddress(a, b corev1.EndpointAddress) bool {
	return a.IP == b.IP && a.Hostname == b.Hostname && samePointee(a.NodeName, b.NodeName) && samePointee(a.TargetRef, b.TargetRef)
}

func samePointee[T comparable](a, b *T) bool {
	return a == b || a != nil && b != nil && *a == *b
}
