package runtime

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/host"
)

// pull is a download in progress. containerd locks each layer (core/unpack), so a later pull waits for it and does not repeat its work.
type pull struct {
	layers  []string // the digests of those that it fetches
	isOver  bool
	failed  bool
	waiting []func()
}

// claim begins a pull of the layers that the node lacks and nobody fetches. It returns their size, and the pulls that have the others.
func (r *Runtime) claim(name string, image *Image) (own *pull, bytes int64, earlier []*pull) {
	own = &pull{}
	for _, l := range layersOf(name, image) {
		if r.store.layers[l.Digest] != nil {
			continue
		}
		if i := slices.IndexFunc(r.pulls, func(p *pull) bool { return slices.Contains(p.layers, l.Digest) }); i >= 0 {
			earlier = append(earlier, r.pulls[i])
		} else {
			own.layers, bytes = append(own.layers, l.Digest), bytes+l.Bytes
		}
	}
	r.pulls = append(r.pulls, own)
	return own, bytes, earlier
}

// afterPulls calls then when all the pulls are over.
func (r *Runtime) afterPulls(pulls []*pull, then func()) {
	i := slices.IndexFunc(pulls, func(p *pull) bool { return !p.isOver })
	if i < 0 {
		then()
		return
	}
	began := r.daemon.Path()
	pulls[i].waiting = append(pulls[i].waiting, func() {
		r.daemon.Waited(began, sharedPullWait)
		r.afterPulls(pulls, then)
	})
}

func (r *Runtime) endPull(p *pull) {
	p.isOver, r.pulls = true, slices.DeleteFunc(r.pulls, func(other *pull) bool { return other == p })
	for _, resume := range p.waiting {
		resume()
	}
}

// Pull downloads an image: the manifest, then the missing layers, which are unpacked afterwards. done gets the image's
// reference and size.
func (r *Runtime) Pull(caller *host.Process, name string, done func(ref string, bytes int64, err error)) {
	c := r.begin(caller, "pull", content.Text(0, name), func(err error) { done("", 0, err) })
	if c == nil {
		return
	}
	image := r.lookup(name, Workload{}, nil, Pulling)
	r.config.Catalogue.use(name).Pulls++
	// The key has no tag, so that a new version of an image gets the same wait.
	manifest := r.daemon.DrawNext(sim.NewKey("pull").Text(r.machine.Name()).Text(Repository(name))).Duration(manifestWait)
	wait := manifest + image.PullDelay
	if image.PullError != "" {
		r.daemon.For(registryWait).After(wait, func() {
			c.end(fmt.Errorf("failed to pull and unpack image %q: %s", Canonical(name), image.PullError))
		})
		return
	}
	own, missing, earlier := r.claim(name, image)
	written := r.fitting(missing)
	wait += time.Duration(written/r.config.PullBytesPerSecond)*time.Second +
		time.Duration(written%r.config.PullBytesPerSecond)*time.Second/time.Duration(r.config.PullBytesPerSecond)
	r.pulledAt = max(r.pulledAt, r.daemon.Monotonic().Add(wait))
	finish := func() {
		still := r.store.missing(name, image) // The disk may have filled up meanwhile.
		own.failed = written < missing || r.fitting(still) < still || slices.ContainsFunc(earlier, func(p *pull) bool { return p.failed })
		if own.failed {
			c.end(noSpaceFor(name))
		} else {
			r.store.add(name, image, r.daemon.Monotonic())
			c.answer(func() { done(Reference(name), image.size(), nil) })
		}
		r.endPull(own)
	}
	asked := r.daemon.Path()
	r.daemon.After(wait, func() {
		answered := r.daemon.Extend(asked, registryWait, wait-manifest)
		r.daemon.Waited(r.daemon.Extend(answered, pullDelayWait, wait-manifest-image.PullDelay), downloadWait)
		r.daemon.ChargeFunc(r.ops.unpack, written>>20, func() { r.afterPulls(earlier, finish) })
	})
}

// LimitDisk sets the space that images and containers share. A pull fails if its layers do not fit.
func (r *Runtime) LimitDisk(bytes int64) { r.diskBytes = max(bytes, 1) }

// fitting returns how many of some bytes the disk has room for.
func (r *Runtime) fitting(bytes int64) int64 {
	if r.diskBytes == 0 || r.diskBytes-r.MostLoad().DiskBytes >= bytes {
		return bytes
	}
	return min(bytes, max(r.diskBytes-r.LoadAt(r.shims.Monotonic()).DiskBytes, 0))
}

// noSpaceFor returns containerd's error for a layer that its content store cannot write. The folder is named after a hash.
func noSpaceFor(name string) error {
	file := "/var/lib/containerd/io.containerd.content.v1.content/ingest/" + strings.TrimPrefix(Digest(name), "sha256:") + "/data"
	return fmt.Errorf("failed to pull and unpack image %q: failed to copy: write %s: no space left on device", Canonical(name), file)
}

// Preload adds an image to the node without a pull, like an image that is part of the node's disk image.
func (r *Runtime) Preload(name string) {
	image, _ := r.config.Catalogue.Lookup(name)
	r.store.add(name, image, r.daemon.Monotonic())
}
