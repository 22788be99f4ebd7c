// Package memo keeps results that are expensive to compute, for all copies of a scenario and all their runs.
package memo

import "sync"

// Cache is safe for concurrent use. A nil Cache keeps nothing.
type Cache struct {
	results sync.Map //sim:allow syncmap concurrent runs share it before they begin, and get the same result in any order
}

// Get returns the result of the first compute that was given with the key. Keys of different types are different, and all results
// for one type of key must have one type.
func Get[K comparable, V any](c *Cache, key K, compute func() (V, error)) (V, error) {
	if c == nil {
		return compute()
	}
	result, _ := c.results.LoadOrStore(key, sync.OnceValues(compute))
	return result.(func() (V, error))()
}

// Equal reports true, so that comparisons of scenarios with package cmp ignore the cache. It is not part of their content.
func (*Cache) Equal(*Cache) bool { return true }
