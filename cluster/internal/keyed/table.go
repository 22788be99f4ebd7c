// Package keyed has the containers in which etcd's members, watch caches, informers and observers keep one value for each object.
//
// In a large cluster, each change passes through a dozen such containers, and their time goes into cache misses. A [Table] needs fewer
// than Go's map: its hash table is small and has no pointers, and its entries lie in order of insertion, which is about the order in which
// objects change. [Sorted] adds the order of keys. Orders and indices are kept up to date only while somebody reads them: see [Upkeep].
package keyed

import (
	"iter"
	"slices"
)

// Table maps keys to values. The caller supplies the hash of each key. The zero Table is empty.
type Table[K comparable, V any] struct {
	// slots is a hash table with linear probing. A slot holds an entry's tag above its place, or 0.
	slots   []uint64
	entries []entry[K, V]
	free    []Place
	warmed  uint32 // only keeps the compiler from removing the reads of Warm
}

// Place is where a table keeps a key, until the key is deleted.
type Place uint32

type entry[K comparable, V any] struct {
	key   K
	value V
	tag   uint32 // 0 if the entry is free
}

// tagOf returns the part of a hash that the table keeps. It is never 0.
func tagOf(hash uint64) uint32 { return uint32(hash>>32) | 1<<31 }

// Len returns the number of keys.
func (t *Table[K, V]) Len() int { return len(t.entries) - len(t.free) }

// Key returns the key at a place.
func (t *Table[K, V]) Key(p Place) K { return t.entries[p].key }

// Value returns the value at a place. The pointer is valid until the next insertion.
func (t *Table[K, V]) Value(p Place) *V { return &t.entries[p].value }

// Find returns the place of a key.
func (t *Table[K, V]) Find(hash uint64, key K) (Place, bool) {
	if len(t.slots) == 0 {
		return 0, false
	}
	tag, mask := tagOf(hash), uint32(len(t.slots)-1)
	for i := tag & mask; t.slots[i] != 0; i = (i + 1) & mask {
		if s := t.slots[i]; uint32(s>>32) == tag && t.entries[Place(s)].key == key {
			return Place(s), true
		}
	}
	return 0, false
}

// Warm reads the memory that Find will need for some hashes, which it overwrites. The processor waits for these reads together, and for
// those of Find one after another.
func (t *Table[K, V]) Warm(hashes []uint64) {
	if len(t.entries) == 0 {
		return
	}
	mask := uint32(len(t.slots) - 1)
	for i, hash := range hashes {
		hashes[i] = t.slots[tagOf(hash)&mask]
	}
	var sum uint32
	for _, slot := range hashes {
		sum += t.entries[Place(slot)].tag
	}
	t.warmed = sum
}

// Insert adds a key that the table does not have.
func (t *Table[K, V]) Insert(hash uint64, key K, value V) Place {
	if 4*(t.Len()+1) > 3*len(t.slots) {
		t.grow()
	}
	e, p := entry[K, V]{key, value, tagOf(hash)}, Place(len(t.entries))
	if n := len(t.free); n > 0 {
		p, t.free = t.free[n-1], t.free[:n-1]
		t.entries[p] = e
	} else {
		if len(t.entries) == cap(t.entries) { // append would grow a long slice by a quarter at a time.
			t.entries = slices.Grow(t.entries, len(t.entries))
		}
		t.entries = append(t.entries, e)
	}
	t.link(uint64(e.tag)<<32 | uint64(p))
	return p
}

func (t *Table[K, V]) link(slot uint64) {
	mask := uint32(len(t.slots) - 1)
	i := uint32(slot>>32) & mask
	for t.slots[i] != 0 {
		i = (i + 1) & mask
	}
	t.slots[i] = slot
}

func (t *Table[K, V]) grow() {
	old := t.slots
	t.slots = make([]uint64, max(4, 2*len(old)))
	for _, s := range old {
		if s != 0 {
			t.link(s)
		}
	}
}

// Delete removes the key at a place.
func (t *Table[K, V]) Delete(p Place) {
	tag, mask := t.entries[p].tag, uint32(len(t.slots)-1)
	hole := tag & mask
	for t.slots[hole] != uint64(tag)<<32|uint64(p) {
		hole = (hole + 1) & mask
	}
	// Each following slot moves into the hole unless its search begins behind the hole.
	for i := (hole + 1) & mask; t.slots[i] != 0; i = (i + 1) & mask {
		if begins := uint32(t.slots[i] >> 32); (i-begins)&mask >= (i-hole)&mask {
			t.slots[hole], hole = t.slots[i], i
		}
	}
	t.slots[hole], t.entries[p] = 0, entry[K, V]{}
	t.free = append(t.free, p)
}

// All yields the places and values. Their order depends on the history of the table, not on hashes.
func (t *Table[K, V]) All() iter.Seq2[Place, V] {
	return func(yield func(Place, V) bool) {
		for i := range t.entries {
			if e := &t.entries[i]; e.tag != 0 && !yield(Place(i), e.value) {
				return
			}
		}
	}
}
