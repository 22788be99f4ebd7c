package kubeproxy

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// version is what a proxy had seen at a sync. Its table is built when a connection needs it, since most tables are never used.
type version struct {
	state fingerprint
	table *Table
	// since are the changes up to the next sync. Undoing them, and those of later versions, leads from the informers back to this version.
	since []change
	next  *version
}

// change is that of a Service or a slice. old is nil if it was added, and now if it was deleted.
type change struct{ old, now api.Object }

func (p *Proxy) newVersion() *version {
	v := &version{state: p.state}
	if p.newest != nil {
		p.newest.next = v
	}
	p.newest = v
	return v
}

// Table returns the applied table, or nil before the first sync.
func (p *Proxy) Table() *Table {
	if p.leader != nil {
		return p.leader.Table()
	}
	v := p.applied
	if v == nil {
		return nil
	}
	if v.table == nil {
		v.table = p.shared.get(v.state, func() *Table { return p.build(v) })
	}
	return v.table
}

func (p *Proxy) build(v *version) *Table {
	byService := map[string][]*discoveryv1.EndpointSlice{}
	for _, slice := range asOf[*discoveryv1.EndpointSlice](v, p.slices.List("", nil)) {
		service := api.Key(slice.Namespace, slice.Labels[discoveryv1.LabelServiceName])
		byService[service] = append(byService[service], slice)
	}
	return NewTable(asOf[*corev1.Service](v, p.services.List("", nil)), func(s *corev1.Service) []*discoveryv1.EndpointSlice {
		return byService[api.KeyOf(s)]
	})
}

// asOf returns the objects of a kind that a version had, sorted by key. current are those of the informer.
func asOf[T api.Object](v *version, current []api.Object) []T {
	var later []change
	for ; v != nil; v = v.next {
		later = append(later, v.since...)
	}
	byKey := make(map[string]T, len(current))
	for _, o := range current {
		byKey[api.KeyOf(o)] = o.(T)
	}
	for _, c := range slices.Backward(later) {
		if old, ok := c.old.(T); ok {
			byKey[api.KeyOf(old)] = old
		} else if _, added := c.now.(T); added {
			delete(byKey, api.KeyOf(c.now))
		}
	}
	objects := make([]T, 0, len(byKey))
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		objects = append(objects, byKey[key])
	}
	return objects
}
