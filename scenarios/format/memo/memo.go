// Package memo keeps results that are expensive to compute, for all copies of a scenario and all their runs.
package memo

import "sync"

// Cache is safe for concurrent use. A nil Cache keeps nothing.
type Cache struct {
	// A sync.Map would be compiled again in each package that can reach a scenario.
	mutex   sync.Mutex
	results map[any]any
}

// Get returns the result of the first compute that was given with the key. Keys of different types are different, and all results
// for one type of key must have one type.
func Get[K comparable, V any](c *Cache, key K, compute func() (V, error)) (V, error) {
	if c == nil {
		return compute()
	}
	c.mutex.Lock()
	result, known := c.results[key].(func() (V, error))
	if !known {
		if c.results == nil {
			c.results = map[any]any{}
		}
		result = sync.OnceValues(compute)
		c.results[key] = result
	}
	c.mutex.Unlock()
	return result()
}

// Equal reports true, so that comparisons of scenarios with package cmp ignore the cache. It is not part of their content.
func (*Cache) Equal(*Cache) bool { return true }
