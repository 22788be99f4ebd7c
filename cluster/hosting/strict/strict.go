package strict

import "runtime"

// changedRuntime is the method that the overlay adds to a type of package runtime. A method can be looked for, so this package needs no
// build tag, and compiles without the overlay.
type changedRuntime interface{ FauxkubeSeed(seed uint64) }

// Seed seeds the changed runtime. A controller's process calls it once, before the controller starts. Until then, the
// seed is 0. Without the overlay it does nothing.
func Seed(seed uint64) {
	if r, ok := any(new(runtime.Frames)).(changedRuntime); ok {
		r.FauxkubeSeed(seed)
	}
}
