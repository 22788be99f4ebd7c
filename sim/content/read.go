package content

import (
	"reflect"
	"time"
	"unsafe"
)

// Map speeds up the hashing of a map type with string keys. Other maps are read by reflection. Call Map during package
// initialisation.
func Map[M ~map[K]V, K ~string, V any]() struct{} {
	readers[reflect.TypeFor[M]()] = func(c *compiler) reader {
		values := c.plan(reflect.TypeFor[V]())
		return func(_ uint64, at unsafe.Pointer) uint64 {
			m := *(*M)(at)
			if len(m) == 0 {
				return 0
			}
			var sum uint64
			v := new(V)
			for key, value := range m { //sim:unordered a sum
				*v = value
				sum += final(values.hash(Text(second, string(key)), unsafe.Pointer(v)))
			}
			return Mix(sum, uint64(len(m)))
		}
	}
	return struct{}{}
}

// Labels and annotations are the most frequent maps.
var _ = func() struct{} {
	readers[reflect.TypeFor[map[string]string]()] = func(*compiler) reader { return readTexts }
	return struct{}{}
}()

func readTexts(_ uint64, at unsafe.Pointer) uint64 {
	m := *(*map[string]string)(at)
	if len(m) == 0 {
		return 0
	}
	var sum uint64
	for key, value := range m { //sim:unordered a sum
		sum += final(Text(Text(second, key), value))
	}
	return Mix(sum, uint64(len(m)))
}

// wrap converts a reader that returns only the hash of a value, 0 if the value is not set.
func wrap(tag uint64, read reader) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		if v := read(0, at); v != 0 {
			return Mix(h^tag, v)
		}
		return h
	}
}

func readTime(tag uint64) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		t := (*time.Time)(at)
		if t.IsZero() {
			return h
		}
		return Mix(Mix(h^tag, uint64(t.Unix())), uint64(t.Nanosecond()))
	}
}

// readBytes reads a byte slice as a string, since both begin with an address and a length.
func readBytes(tag uint64) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		if s := *(*string)(at); s != "" {
			return Text(h^tag, s)
		}
		return h
	}
}

func readSlice(tag uint64, elements *plan, size uintptr) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		s := *(*[]byte)(at) // Its length is the number of elements, whatever their type.
		if len(s) == 0 {
			return h
		}
		h = Mix(h^tag, uint64(len(s)))
		first := unsafe.Pointer(unsafe.SliceData(s))
		for i := range len(s) {
			h = Mix(elements.hash(h, unsafe.Add(first, uintptr(i)*size)), closing)
		}
		return h
	}
}

// readMap reads any map type by reflection.
func readMap(tag uint64, t reflect.Type, keys, values *plan) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		m := reflect.NewAt(t, at).Elem()
		if m.Len() == 0 {
			return h
		}
		var sum uint64
		key, value := reflect.New(t.Key()), reflect.New(t.Elem())
		for entries := m.MapRange(); entries.Next(); {
			key.Elem().SetIterKey(entries)
			value.Elem().SetIterValue(entries)
			sum += final(values.hash(Mix(keys.hash(second, key.UnsafePointer()), closing), value.UnsafePointer()))
		}
		return Mix(Mix(h^tag, sum), uint64(m.Len()))
	}
}

// readInterface reads the value in an interface, and its type. An interface is a pair of words. The second one is the
// value. The first one points to the type descriptor, or, if the interface has methods, to a method table whose second
// word points to the descriptor.
func readInterface(tag uint64, methods bool) reader {
	return func(h uint64, at unsafe.Pointer) uint64 {
		v := *(*[2]unsafe.Pointer)(at)
		if v[0] == nil {
			return h
		}
		if methods {
			v[0] = (*(*[2]unsafe.Pointer)(v[0]))[1]
		}
		return Mix(h^tag, Hash(*(*any)(unsafe.Pointer(&v))))
	}
}

// readHasher calls the Hash method of a value, or of a pointer to it.
func readHasher(tag uint64, t reflect.Type) reader {
	direct := t.Kind() != reflect.Pointer
	if direct {
		t = reflect.PointerTo(t)
	}
	methods := methodsOf(t)
	return func(h uint64, at unsafe.Pointer) uint64 {
		if !direct {
			at = *(*unsafe.Pointer)(at)
		}
		return Mix(h^tag, ask(methods, at))
	}
}

// final mixes a hash thoroughly, so that hashes can be added without cancelling each other out.
func final(h uint64) uint64 { return Mix(Mix(h, closing), second) }
