package addresses

import (
	"math/bits"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/content"
)

// Measure is what is known about the addresses of one version of an Endpoints object. The zero value knows nothing.
type Measure struct{ lists []measuredList }

// measuredList has the sums of the hashes and of the encoded lengths of some addresses.
type measuredList struct {
	addresses []corev1.EndpointAddress
	hash      uint64
	length    int
}

// Next returns the measure of another version. The result does not depend on m, which only saves work.
func (m Measure) Next(e *corev1.Endpoints) Measure {
	next := Measure{lists: make([]measuredList, 2*len(e.Subsets))}
	copy(next.lists, m.lists)
	for n := range next.lists {
		next.lists[n].change(List(e, n))
	}
	return next
}

func (l *measuredList) change(to []corev1.EndpointAddress) {
	removed := func(a *corev1.EndpointAddress) {
		l.hash -= content.Hash(a)
		l.length -= framed(a.Size())
	}
	added := func(a *corev1.EndpointAddress) {
		l.hash += content.Hash(a)
		l.length += framed(a.Size())
	}
	EachDifferent(l.addresses, to, removed, added)
	l.addresses = to
}

// Length returns the length of the measured object's encoding, as its method Size does.
func (m Measure) Length(e *corev1.Endpoints) int {
	bare := withoutAddresses(e)
	length := bare.Size()
	for i := range bare.Subsets {
		rest := bare.Subsets[i].Size()
		length += framed(rest+m.lists[2*i].length+m.lists[2*i+1].length) - framed(rest)
	}
	return length
}

// Hash returns a hash of the measured object. It covers everything but the order of the addresses in a list.
func (m Measure) Hash(e *corev1.Endpoints) uint64 {
	h := content.Hash(withoutAddresses(e))
	for _, l := range m.lists {
		h = content.Mix(h, l.hash)
	}
	return h
}

func withoutAddresses(e *corev1.Endpoints) *corev1.Endpoints {
	bare := api.Shallow(e)
	bare.Subsets = slices.Clone(e.Subsets)
	for i := range bare.Subsets {
		bare.Subsets[i].Addresses = nil
		bare.Subsets[i].NotReadyAddresses = nil
	}
	return bare
}

// framed is the length of a field in protobuf, given that of its content: a tag, a varint, and the content.
func framed(length int) int { return 1 + (bits.Len(uint(length)|1)+6)/7 + length }
