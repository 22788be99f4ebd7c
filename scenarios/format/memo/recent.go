package memo

import (
	"strings"
	"sync"

	"k8s.io/utils/lru"
)

const (
	// MaxTextBytes is the length of the longest text that Recent keeps. Kueue's largest definition has 1.4 MB.
	MaxTextBytes = 4 << 20
	// entryBytes is added to the length of each text, which limits the number of short ones.
	entryBytes = 512
	// ManifestBytes is a limit for NewRecent. It holds the definitions of several large operators, as JSON and as YAML.
	ManifestBytes = 32 << 20
)

// Recent keeps what was computed from the latest texts, for all runs of the process. It is safe for concurrent use.
type Recent[V any] struct {
	compute func(text string) V

	mutex     sync.Mutex
	results   *lru.Cache
	freeBytes int
}

// NewRecent returns a cache for a function whose result depends on nothing but the text. limitBytes limits the total length of the texts.
func NewRecent[V any](limitBytes int, compute func(text string) V) *Recent[V] {
	r := &Recent[V]{compute: compute, freeBytes: limitBytes}
	r.results = lru.NewWithEvictionFunc(0, func(text lru.Key, _ any) { r.freeBytes += len(text.(string)) + entryBytes })
	return r
}

// Get returns the result for a text. It is shared, and must not be modified.
func (r *Recent[V]) Get(text string) V {
	if len(text) > MaxTextBytes {
		return r.compute(text)
	}
	return r.entry(text)()
}

// entry returns a function that computes the result once. Concurrent callers wait for it.
func (r *Recent[V]) entry(text string) func() V {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if known, ok := r.results.Get(text); ok {
		return known.(func() V)
	}
	text = strings.Clone(text) // It may be part of a longer one.
	result := sync.OnceValue(func() V { return r.compute(text) })
	r.results.Add(text, result)
	r.freeBytes -= len(text) + entryBytes
	for r.freeBytes < 0 {
		r.results.RemoveOldest()
	}
	return result
}
