package client

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// dense is a copy of a large set of items, which a list reads without following a pointer for each. Controllers list the pods of a workload
// several times between two pods that come or go. An update of an object is written to the copy; an insertion or removal outdates it.
type dense struct {
	objects    []api.Object
	labels     []labels.Set
	namespaces []namespaceStart
	// current says that the copy has the set's items. reads counts the lists since it ceased to.
	current bool
	reads   int
}

// namespaceStart is where the objects of a namespace begin.
type namespaceStart struct {
	namespace string
	at        int
}

// densePlace is where a copy has an item, or had it when it was current.
type densePlace struct {
	in *dense
	at int
}

// denseFrom is the size from which a set is worth a copy.
const denseFrom = 128

// copied returns the current copy for a list of a namespace ("" is all). It is nil if the set is small, has not been read before since it
// changed, or has its middle item in another namespace, so that making the copy could take much longer than the list.
func (s *sortedItems) copied(namespace string) *dense {
	if s.len() < denseFrom || namespace != "" && s.middle().key.namespace != namespace {
		return nil
	}
	if s.dense == nil {
		s.dense = &dense{}
	}
	d := s.dense
	if d.reads++; d.reads == 1 {
		return nil
	}
	if !d.current {
		*d = dense{objects: d.objects[:0], labels: d.labels[:0], namespaces: d.namespaces[:0], current: true, reads: d.reads}
		s.walk(d.addAll)
	}
	return d
}

func (d *dense) addAll(items []*item) {
	for _, it := range items {
		place := densePlace{in: d, at: len(d.objects)}
		if n := len(d.namespaces); n == 0 || d.namespaces[n-1].namespace != it.key.namespace {
			d.namespaces = append(d.namespaces, namespaceStart{it.key.namespace, place.at})
		}
		d.objects, d.labels = append(d.objects, it.object), append(d.labels, it.labels)
		it.leave(d)
		it.places = append(it.places, place)
	}
}

// outdate is called when an item is inserted or removed. d may be nil.
func (d *dense) outdate(it *item) {
	if d != nil {
		d.current, d.reads = false, 0
		it.leave(d)
	}
}

func (it *item) leave(d *dense) {
	it.places = slices.DeleteFunc(it.places, func(p densePlace) bool { return p.in == d })
}

// set replaces an item's object, also in the copies.
func (it *item) set(o api.Object) {
	it.object, it.labels = o, api.Meta(o).Labels
	for _, p := range it.places {
		if p.in.current {
			p.in.objects[p.at], p.in.labels[p.at] = o, it.labels
		}
	}
}

// rangeOf returns where the objects of a namespace begin and end; "" is all.
func (d *dense) rangeOf(namespace string) (from, to int) {
	if namespace == "" {
		return 0, len(d.objects)
	}
	compare := func(s namespaceStart, name string) int { return strings.Compare(s.namespace, name) }
	switch i, found := slices.BinarySearchFunc(d.namespaces, namespace, compare); {
	case !found:
		return 0, 0
	case i+1 < len(d.namespaces):
		return d.namespaces[i].at, d.namespaces[i+1].at
	default:
		return d.namespaces[i].at, len(d.objects)
	}
}

// forgetCopy is called before a set that still has items is dropped.
func (s *sortedItems) forgetCopy() {
	if s.dense == nil {
		return
	}
	s.walk(func(items []*item) {
		for _, it := range items {
			it.leave(s.dense)
		}
	})
}
