package folders

import "sync"

// WithFixedLayout returns a Read that asks only once for the entries of each folder and the target of each link.
func WithFixedLayout(read Read) Read {
	type answer struct {
		data []byte
		err  error
	}
	var mutex sync.Mutex
	answers := map[string]answer{}
	return func(path string) ([]byte, error) {
		_, isListing := Listed(path)
		_, isLink := Linked(path)
		if !isListing && !isLink {
			return read(path)
		}
		mutex.Lock()
		defer mutex.Unlock()
		a, known := answers[path]
		if !known {
			a.data, a.err = read(path)
			answers[path] = a
		}
		return a.data, a.err
	}
}
