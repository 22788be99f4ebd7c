package mvcc

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
)

// index contains the newest record of each key, including tombstones until they are compacted.
type index struct {
	newest keyed.Sorted[*Record]
	// last caches the last lookup, because a transaction usually compares a key and then writes it.
	last lookUp
}

// lookUp is the result of a lookup. It is valid until a key is added or removed.
type lookUp struct {
	key          string
	place        keyed.Place
	valid, found bool
}

func (x *index) find(key string) (keyed.Place, bool) {
	if !x.last.valid || x.last.key != key {
		place, found := x.newest.Find(key)
		x.last = lookUp{key, place, true, found}
	}
	return x.last.place, x.last.found
}

func (x *index) len() int { return x.newest.Len() }

// get returns the newest record of a key, or nil.
func (x *index) get(key string) *Record {
	if place, ok := x.find(key); ok {
		return *x.newest.Value(place)
	}
	return nil
}

// set sets the newest record of a key and returns the previous one, or nil. The key is a separate argument, because the
// record may reuse the previous record's string.
func (x *index) set(key string, r *Record) (old *Record) {
	if place, ok := x.find(key); ok {
		newest := x.newest.Value(place)
		old, *newest = *newest, r
		return old
	}
	x.last = lookUp{key, x.newest.Insert(key, r), true, true}
	return nil
}

func (x *index) remove(key string) {
	if place, ok := x.find(key); ok {
		x.newest.Delete(place)
		x.last = lookUp{}
	}
}

// ascend visits the newest records in key order, starting at a key, until visit returns false.
func (x *index) ascend(from string, visit func(*Record) bool) {
	x.newest.Ascend(from, func(_ string, place keyed.Place) bool { return visit(*x.newest.Value(place)) })
}

// frozen is an immutable copy of an index: the newest records, in any order. Most snapshots are never read.
type frozen []*Record

func (x *index) freeze() frozen {
	f := make(frozen, 0, x.len())
	for _, r := range x.newest.All() {
		f = append(f, r)
	}
	return f
}

// each visits the records in key order.
func (f frozen) each(visit func(*Record)) {
	sorted := slices.Clone(f)
	slices.SortFunc(sorted, func(a, b *Record) int { return strings.Compare(a.Key, b.Key) })
	for _, r := range sorted {
		visit(r)
	}
}

// thaw returns a mutable copy.
func (f frozen) thaw() (x index) {
	for _, r := range f {
		x.newest.Insert(r.Key, r)
	}
	return x
}
