package runtime

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Pull downloads an image: the manifest, then the missing layers, which are unpacked afterwards. done gets the image's
// reference and size.
func (r *Runtime) Pull(caller *host.Process, name string, done func(ref string, bytes int64, err error)) {
	c := r.begin(caller, "pull", content.Text(0, name), func(err error) { done("", 0, err) })
	if c == nil {
		return
	}
	image := r.lookup(name, nil, Pulling)
	r.config.Catalogue.use(name).Pulls++
	wait := r.draws.Duration(purposeManifest, manifestWait) + image.PullDelay
	if image.PullError != "" {
		r.daemon.After(wait, func() {
			c.end(fmt.Errorf("failed to pull and unpack image %q: %s", Canonical(name), image.PullError))
		})
		return
	}
	missing := r.store.missing(name, image)
	wait += time.Duration(missing/r.config.PullBytesPerSecond)*time.Second +
		time.Duration(missing%r.config.PullBytesPerSecond)*time.Second/time.Duration(r.config.PullBytesPerSecond)
	r.pulledAt = max(r.pulledAt, r.daemon.Monotonic().Add(wait))
	r.daemon.After(wait, func() {
		r.daemon.ChargeFunc(r.ops.unpack, missing>>20, func() {
			r.store.add(name, image, r.daemon.Monotonic())
			c.answer(func() { done(Reference(name), image.size(), nil) })
		})
	})
}

// Preload adds an image to the node without a pull, like an image that is part of the node's disk image.
func (r *Runtime) Preload(name string) {
	image, _ := r.config.Catalogue.Lookup(name)
	r.store.add(name, image, r.daemon.Monotonic())
}
