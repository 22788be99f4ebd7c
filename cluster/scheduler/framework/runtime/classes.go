package runtime

// classes caches results that depend only on a pod's class and a node object, by class and slot. A result is valid
// until the node's ObjectVersion changes.
type classes[T any] struct {
	byKey map[string]*class[T]
}

// class contains the results for one class of pods. It is created when a second pod of the class arrives, because most
// classes with a single pod never get another.
type class[T any] struct {
	answers  []T
	versions []int64 // 0 means that there is no result yet
}

// classLimit limits the memory: 256 classes with 5000 nodes need 20 to 30 MB. When it is reached, the cache is cleared.
const classLimit = 256

// find returns the class with a key. For a new key, it returns nil and creates the class on the next call.
func (c *classes[T]) find(key []byte, slots int) *class[T] {
	found := c.byKey[string(key)]
	if found == nil {
		if c.byKey == nil || len(c.byKey) >= classLimit {
			c.byKey = map[string]*class[T]{}
		}
		c.byKey[string(key)] = &class[T]{}
		return nil
	}
	if more := slots - len(found.answers); more > 0 {
		found.answers = append(found.answers, make([]T, more)...)
		found.versions = append(found.versions, make([]int64, more)...)
	}
	return found
}
