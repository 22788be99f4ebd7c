package keyed

import (
	"iter"

	"github.com/fauxkube/fauxkube/sim/content"
)

// Sorted is a table of strings that can be read in order of keys. Reading may change it, so it is not for concurrent readers. The zero
// Sorted is empty.
type Sorted[V any] struct {
	table  Table[string, V]
	order  *Order // nil while nobody reads it
	upkeep Upkeep
}

// Hash returns the hash of a key that consists of two strings.
func Hash(a, b string) uint64 { return content.Mix(content.Text(content.Text(0, a), b), 0) }

func hashOf(key string) uint64 { return content.Mix(content.Text(0, key), 0) }

// Len returns the number of keys.
func (s *Sorted[V]) Len() int { return s.table.Len() }

// Key returns the key at a place.
func (s *Sorted[V]) Key(p Place) string { return s.table.Key(p) }

// Value returns the value at a place. The pointer is valid until the next insertion.
func (s *Sorted[V]) Value(p Place) *V { return s.table.Value(p) }

// Find returns the place of a key.
func (s *Sorted[V]) Find(key string) (Place, bool) { return s.table.Find(hashOf(key), key) }

// Get returns the value of a key.
func (s *Sorted[V]) Get(key string) (value V, ok bool) {
	p, ok := s.Find(key)
	if ok {
		value = *s.Value(p)
	}
	return value, ok
}

// Insert adds a key that the table does not have.
func (s *Sorted[V]) Insert(key string, value V) Place {
	p := s.table.Insert(hashOf(key), key, value)
	if s.keepsOrder() {
		s.order.Set(key, p)
	}
	return p
}

// Delete removes the key at a place.
func (s *Sorted[V]) Delete(p Place) {
	if s.keepsOrder() {
		s.order.Delete(s.Key(p))
	}
	s.table.Delete(p)
}

func (s *Sorted[V]) keepsOrder() bool {
	if s.order != nil && !s.upkeep.Change() {
		s.order = nil
	}
	return s.order != nil
}

// All yields the places and values, not in order of keys.
func (s *Sorted[V]) All() iter.Seq2[Place, V] { return s.table.All() }

// Ascend visits the keys from one on, in order, until visit returns false. visit must neither insert nor delete.
func (s *Sorted[V]) Ascend(from string, visit func(key string, p Place) bool) {
	if s.Len() == 0 {
		return
	}
	if s.upkeep.Read(s.Len()); s.order == nil {
		s.sort()
	}
	s.order.Ascend(from, visit)
}

func (s *Sorted[V]) sort() {
	all := make([]placedKey, 0, s.Len())
	for p := range s.All() {
		all = append(all, placedKey{s.Key(p), p})
	}
	s.order = orderOf(all)
}
