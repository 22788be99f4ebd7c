package client

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
)

// store holds an informer's objects by key and by the values of its indices.
type store struct {
	items   keyed.Table[key, stored]
	ordered *sortedItems // of all items; nil while nobody needs the order
	upkeep  keyed.Upkeep // of ordered
	indices []*index
	labels  []*labelIndex // of the labels that selectors have asked for
}

// stored is an object in the table. With its key it fills one cache line, and an update reads no other.
type stored struct {
	object api.Object
	item   *item // nil until an order or an index needs it
}

// item is one object's place in orders and indices. An update replaces its object and leaves the item where it is in every order.
type item struct {
	key    key
	object api.Object
	labels labels.Set // of the object, which a list then need not read
	places []densePlace
	values [][]string // by index, the values under which the item is filed
}

// index files items under the values that a function gives for them.
type index struct {
	name    string
	values  func(api.Object) []string
	buckets map[string]*sortedItems // nil while nobody reads the index
	upkeep  keyed.Upkeep
}

func keyOf(o api.Object) key {
	m := api.Meta(o)
	return key{m.Namespace, m.Name}
}

func (s *store) find(k key) (keyed.Place, bool) { return s.items.Find(k.hash(), k) }

func (s *store) get(k key) (api.Object, bool) {
	place, ok := s.find(k)
	if !ok {
		return nil, false
	}
	return s.items.Value(place).object, true
}

// warmBatch is about the number of cache misses that a core can wait for at once. A store of fewer than warmFrom objects has few.
const warmBatch, warmFrom = 16, 256

// warm prepares for the first warmBatch of some events.
func (s *store) warm(events []api.WatchEvent) {
	if len(events) < 2 || s.items.Len() < warmFrom {
		return
	}
	var hashes [warmBatch]uint64
	events = events[:min(len(events), warmBatch)]
	for i := range events {
		hashes[i] = keyOf(events[i].Object).hash()
	}
	s.items.Warm(hashes[:len(events)])
}

// item returns the item of the object at a place.
func (s *store) item(place keyed.Place) *item {
	e := s.items.Value(place)
	if e.item == nil {
		e.item = &item{key: s.items.Key(place), object: e.object, labels: api.Meta(e.object).Labels}
	}
	return e.item
}

// put stores o and returns what it replaces, nil if it is new.
func (s *store) put(k key, o api.Object) (old api.Object) {
	hash := k.hash()
	place, ok := s.items.Find(hash, k)
	if ok {
		e := s.items.Value(place)
		if old, e.object = e.object, o; e.item != nil {
			e.item.set(o)
		}
	} else if place = s.items.Insert(hash, k, stored{object: o}); s.keepsOrder() {
		s.ordered.insert(s.item(place))
	}
	for i, x := range s.indices {
		if x.isKept() {
			x.file(s.item(place), i, x.values(o))
		}
	}
	for _, x := range s.labels {
		x.refile(s.item(place), old, o)
	}
	return old
}

// remove forgets an object and returns it, nil if it was not there.
func (s *store) remove(k key) api.Object {
	place, ok := s.find(k)
	if !ok {
		return nil
	}
	old, it := s.items.Value(place).object, s.items.Value(place).item // It has an item if any order or index is kept.
	s.items.Delete(place)
	if s.keepsOrder() {
		s.ordered.remove(it)
	}
	for i, x := range s.indices {
		if x.isKept() {
			x.file(it, i, nil)
		}
	}
	for _, x := range s.labels {
		x.refile(it, old, nil)
	}
	return old
}

// keepsOrder is called for each change of the order, and reports whether it is still kept.
func (s *store) keepsOrder() bool {
	if s.ordered != nil && !s.upkeep.Change() {
		s.ordered.forgetCopy()
		s.ordered = nil
	}
	return s.ordered != nil
}

// isKept is called for each change, and reports whether the index is still kept.
func (x *index) isKept() bool {
	if x.buckets != nil && !x.upkeep.Change() {
		for _, bucket := range x.buckets { //sim:unordered each by itself
			bucket.forgetCopy()
		}
		x.buckets = nil
	}
	return x.buckets != nil
}

// file moves an item to other values of the index, which is the i-th of its store.
func (x *index) file(it *item, i int, values []string) {
	var old []string
	if i < len(it.values) {
		old = it.values[i]
	}
	if slices.Equal(old, values) {
		return
	}
	x.refile(it, old, values)
	if missing := i + 1 - len(it.values); missing > 0 {
		it.values = append(it.values, make([][]string, missing)...)
	}
	it.values[i] = values
}

func (x *index) refile(it *item, old, new []string) {
	for _, v := range old {
		if slices.Contains(new, v) {
			continue
		}
		bucket := x.buckets[v]
		bucket.remove(it)
		if bucket.len() == 0 {
			delete(x.buckets, v)
		}
	}
	for _, v := range new {
		if slices.Contains(old, v) {
			continue
		}
		bucket := x.buckets[v]
		if bucket == nil {
			bucket = &sortedItems{}
			x.buckets[v] = bucket
		}
		bucket.insert(it)
	}
}

// addIndex files all present and future items under the values of fn.
func (s *store) addIndex(name string, fn func(api.Object) []string) {
	s.indices = append(s.indices, &index{name: name, values: fn})
}

// index returns the number of an index, or -1.
func (s *store) index(name string) int {
	return slices.IndexFunc(s.indices, func(x *index) bool { return x.name == name })
}

// bucket returns the items under a value of the i-th index, or nil.
func (s *store) bucket(i int, value string) *sortedItems {
	x := s.indices[i]
	if x.upkeep.Read(s.items.Len()); x.buckets == nil {
		x.buckets = map[string]*sortedItems{}
		for place := range s.items.All() {
			it := s.item(place)
			if i < len(it.values) {
				it.values[i] = nil
			}
			x.file(it, i, x.values(it.object))
		}
	}
	return x.buckets[value]
}

// all returns the order of all items.
func (s *store) all() *sortedItems {
	if s.upkeep.Read(s.items.Len()); s.ordered == nil {
		items := make([]*item, 0, s.items.Len())
		for place := range s.items.All() {
			items = append(items, s.item(place))
		}
		slices.SortFunc(items, func(a, b *item) int { return compareKeys(a.key, b.key) })
		s.ordered = &sortedItems{few: items}
		if len(items) > sliceLimit {
			s.ordered.grow()
		}
	}
	return s.ordered
}

// list returns the objects of a namespace ("" is all of them) that the selector matches (nil is all), in order.
func (s *store) list(namespace string, selector labels.Selector) []api.Object {
	var among *sortedItems
	var requirements labels.Requirements
	if selector == nil || selector.Empty() {
		among = s.all()
	} else {
		among, requirements = s.narrow(selector)
	}
	return among.selected(namespace, requirements)
}

// hasObjectsOf reports whether two stores have the same versions of the same objects.
func (s *store) hasObjectsOf(other *store) bool {
	if s.items.Len() != other.items.Len() {
		return false
	}
	for place, e := range s.items.All() {
		if o, _ := other.get(s.items.Key(place)); o != e.object {
			return false
		}
	}
	return true
}

// clear forgets all objects.
func (s *store) clear() {
	for _, x := range s.indices {
		x.buckets = nil
	}
	*s = store{indices: s.indices}
}

func (b *sortedItems) objects() []api.Object { return b.selected("", nil) }
