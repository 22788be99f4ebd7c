package existing

import (
	"encoding/binary"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The simulated network gives each node one IPv4 address and one IPv4 range for its pods. Addresses that fit this scheme are kept. Others,
// such as those that pods on EKS get from their VPC, are replaced.

// New addresses are taken from here upwards: for nodes from the part of 172.16.0.0/12 that new machines reach last, and for pods from the
// default range of the controller manager.
var firstNodeAddress, firstPodAddress = [4]byte{172, 28, 0, 1}, [4]byte{10, 128, 0, 0}

// reservedAddresses is the number of addresses of a range that no pod gets: network, gateway and broadcast.
const reservedAddresses = 3

func (b *builder) assignAddresses() {
	nodes := b.sortedNodes()
	assignNodeAddresses(nodes)
	assignRanges(nodes)
	for _, n := range nodes {
		assignPodAddresses(n)
	}
	b.followInSlices()
	b.followInEndpoints()
}

func assignNodeAddresses(nodes []*Node) {
	used := map[string]bool{}
	for _, n := range nodes {
		for _, a := range n.Object.Status.Addresses {
			if ip, err := netip.ParseAddr(a.Address); n.IP == "" && a.Type == corev1.NodeInternalIP && err == nil && ip.Is4() && !used[a.Address] {
				n.IP, used[a.Address] = a.Address, true
			}
		}
	}
	next := netip.AddrFrom4(firstNodeAddress)
	for _, n := range nodes {
		if n.IP != "" {
			continue
		}
		for used[next.String()] {
			next = next.Next()
		}
		n.IP, used[next.String()] = next.String(), true
		n.Object.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: n.IP}, {Type: corev1.NodeHostName, Address: n.Object.Name}}
	}
}

// assignRanges gives each node a range for its pods that overlaps no other.
func assignRanges(nodes []*Node) {
	var taken ranges
	var without []*Node
	for _, n := range nodes {
		if own, ok := ownRange(n); ok && taken.add(own) {
			n.Object.Spec.PodCIDR, n.Object.Spec.PodCIDRs = own.String(), []string{own.String()}
		} else {
			without = append(without, n)
		}
	}
	for _, n := range nodes {
		taken.add(netip.PrefixFrom(netip.MustParseAddr(n.IP), 32))
	}
	next := binary.BigEndian.Uint32(firstPodAddress[:])
	for _, n := range without {
		bits := bitsFor(n)
		size := uint32(1) << (32 - bits)
		for done := false; !done; next += size {
			next = (next + size - 1) / size * size
			own := netip.PrefixFrom(netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, next))), bits)
			done = taken.add(own)
			n.Object.Spec.PodCIDR, n.Object.Spec.PodCIDRs = own.String(), []string{own.String()}
		}
	}
}

// Ranges are between these sizes. A node that allows more pods than the largest has room for is not expected to get them.
const smallestRange, largestRange = 24, 20

// bitsFor returns the prefix length of a range with room for all pods that a node may run.
func bitsFor(n *Node) int {
	bits := smallestRange
	for room(bits) < int64(len(n.Pods)) || bits > largestRange && room(bits) < n.Object.Status.Allocatable.Pods().Value() {
		bits--
	}
	return bits
}

func room(bits int) int64 { return 1<<(32-bits) - reservedAddresses }

// ownRange returns the node's IPv4 range, if it has room for the node's pods.
func ownRange(n *Node) (netip.Prefix, bool) {
	wanted := max(int64(len(n.Pods)), min(n.Object.Status.Allocatable.Pods().Value(), room(smallestRange)))
	for _, text := range append([]string{n.Object.Spec.PodCIDR}, n.Object.Spec.PodCIDRs...) {
		if p, err := netip.ParsePrefix(text); err == nil && p.Addr().Is4() && p.Bits() >= 16 && room(p.Bits()) >= wanted {
			return p.Masked(), true
		}
	}
	return netip.Prefix{}, false
}

// ranges are sorted, and do not overlap.
type ranges []netip.Prefix

// add adds a range unless it overlaps another one.
func (r *ranges) add(p netip.Prefix) bool {
	i, _ := slices.BinarySearchFunc(*r, p, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	if i < len(*r) && (*r)[i].Overlaps(p) || i > 0 && (*r)[i-1].Overlaps(p) {
		return false
	}
	*r = slices.Insert(*r, i, p)
	return true
}

func assignPodAddresses(n *Node) {
	own := netip.MustParsePrefix(n.Object.Spec.PodCIDR)
	used := map[netip.Addr]bool{}
	var without []*corev1.Pod
	for _, pod := range n.Pods {
		if !HasStarted(pod) {
			continue
		}
		pod.Status.HostIP, pod.Status.HostIPs = n.IP, []corev1.HostIP{{IP: n.IP}}
		switch ip, err := netip.ParseAddr(pod.Status.PodIP); {
		case pod.Status.PodIP == "" && !IsRunning(pod):
		case pod.Spec.HostNetwork:
			setAddress(pod, n.IP)
		case err == nil && own.Contains(ip) && !used[ip]:
			used[ip] = true
			setAddress(pod, ip.String())
		default:
			without = append(without, pod)
		}
	}
	next := own.Addr().Next().Next()
	for _, pod := range without {
		for used[next] {
			next = next.Next()
		}
		used[next] = true
		setAddress(pod, next.String())
	}
}

func setAddress(pod *corev1.Pod, ip string) {
	pod.Status.PodIP, pod.Status.PodIPs = ip, []corev1.PodIP{{IP: ip}}
}

// addressOf returns the address of the pod that an endpoint refers to, or "".
func (b *builder) addressOf(ref *corev1.ObjectReference) string {
	if ref == nil || ref.Kind != api.Pods.Kind {
		return ""
	}
	if pod := get[*corev1.Pod](b, api.Pods, api.Key(ref.Namespace, ref.Name)); pod != nil {
		return pod.Status.PodIP
	}
	return ""
}

func (b *builder) followInSlices() {
	for _, s := range all[*discoveryv1.EndpointSlice](b, api.EndpointSlices) {
		s.Endpoints = slices.Clone(s.Endpoints)
		for i := range s.Endpoints {
			if ip := b.addressOf(s.Endpoints[i].TargetRef); ip != "" && s.AddressType == discoveryv1.AddressTypeIPv4 {
				s.Endpoints[i].Addresses = []string{ip}
			}
		}
	}
}

func (b *builder) followInEndpoints() {
	follow := func(addresses []corev1.EndpointAddress) []corev1.EndpointAddress {
		addresses = slices.Clone(addresses)
		for i := range addresses {
			if ip := b.addressOf(addresses[i].TargetRef); ip != "" {
				addresses[i].IP = ip
			}
		}
		return addresses
	}
	for _, e := range all[*corev1.Endpoints](b, api.Endpoints) { //nolint:staticcheck // Clusters still have them.
		e.Subsets = slices.Clone(e.Subsets)
		for i := range e.Subsets {
			s := &e.Subsets[i]
			s.Addresses, s.NotReadyAddresses = follow(s.Addresses), follow(s.NotReadyAddresses)
		}
	}
}
