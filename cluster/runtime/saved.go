package runtime

import (
	"slices"

	"github.com/fauxkube/fauxkube/sim"
)

// Saved is what a runtime has beyond the statuses of its pods. It is immutable.
type Saved struct {
	store store
	// ids keeps a restarted container from getting the ID of its predecessor.
	ids uint64
}

// Save returns the state with which Resume continues in another simulation.
func Save(r *Runtime) *Saved { return &Saved{store: r.store.unusedCopy(0), ids: r.ids} }

// Resume gives a new runtime the images of a saved one. Adopt then adds the pods.
func (s *Saved) Resume(r *Runtime) {
	r.store = s.store.unusedCopy(r.daemon.Monotonic())
	r.ids = s.ids
}

// unusedCopy returns a store with the same images, which no container uses.
func (s *store) unusedCopy(pulledAt sim.Monotonic) store {
	c := newStore()
	c.bytes = s.bytes
	for name, image := range s.images { //sim:unordered fills maps
		c.images[name] = &stored{bytes: image.bytes, pulledAt: pulledAt}
		c.names[name] = slices.Clip(s.names[name])
	}
	for digest, l := range s.layers { //sim:unordered fills a map
		c.layers[digest] = &layer{bytes: l.bytes, users: l.users}
	}
	return c
}
