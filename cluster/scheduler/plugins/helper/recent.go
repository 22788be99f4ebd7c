package helper

// Recent keeps values by key, and forgets the one that was used least recently when it has too many.
type Recent[T any] struct {
	byKey map[string]*recentValue[T]
	clock uint64
}

type recentValue[T any] struct {
	value T
	key   string
	used  uint64
}

// recentLimit bounds the memory. A value of a plugin has some 10 to 40 bytes per node.
const recentLimit = 64

// Find returns the value of a key, and whether it was there. A new value may still have the contents of a forgotten one, so that its
// memory can be reused.
func (r *Recent[T]) Find(key []byte) (value *T, found bool) {
	r.clock++
	v := r.byKey[string(key)]
	if found = v != nil; !found {
		v = r.vacate()
		v.key = string(key)
		r.byKey[v.key] = v
	}
	v.used = r.clock
	return &v.value, found
}

func (r *Recent[T]) vacate() *recentValue[T] {
	if r.byKey == nil {
		r.byKey = map[string]*recentValue[T]{}
	}
	if len(r.byKey) < recentLimit {
		return &recentValue[T]{}
	}
	var oldest *recentValue[T]
	for _, v := range r.byKey { //sim:unordered no two values were used at the same time
		if oldest == nil || v.used < oldest.used {
			oldest = v
		}
	}
	delete(r.byKey, oldest.key)
	return oldest
}

// Zeroed returns n zeros, in the memory of old if that is large enough.
func Zeroed[T any](old []T, n int) []T {
	if cap(old) < n {
		return make([]T, n)
	}
	old = old[:n]
	clear(old)
	return old
}
