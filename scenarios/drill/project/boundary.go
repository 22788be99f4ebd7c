package project

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

var errOutside = errors.New("this leads out of the repository, to which " + FileName + " is confined; --allow-files FOLDER opens a folder")

// Boundary restricts which files the process reads: only those below some folders, after symbolic links are resolved. Call Enforce before
// reading any target. Record also tells which files a target has read.
type Boundary struct {
	inputs.Guard
	folders []string
	// AlsoAllows, if not nil, opens further paths.
	AlsoAllows func(path string) bool

	mutex sync.Mutex
	// read is nil unless Record is running.
	read map[string]bool
	// refused is the first path that Read has refused since the last call of Explain.
	refused string
}

// NewBoundary returns a boundary around the checkout of the current folder, and around further folders.
func NewBoundary(folders ...string) *Boundary {
	b := &Boundary{Guard: inputs.CurrentGuard()}
	for _, folder := range append([]string{Root()}, folders...) {
		b.Open(folder)
	}
	return b
}

// Open allows the files below a further folder.
func (b *Boundary) Open(folder string) { b.folders = append(b.folders, outfile.Resolved(folder)) }

// Enforce makes the boundary the guard of the process until end is called.
func (b *Boundary) Enforce() (end func()) {
	inputs.SetGuard(b)
	return func() { inputs.SetGuard(b.Guard) }
}

// Allows returns an error for a path that leads out of all folders.
func (b *Boundary) Allows(path string) error { return b.allows(path, outfile.Resolved(path)) }

func (b *Boundary) allows(path, resolved string) error {
	if !outfile.IsResolvedWithin(b.folders, resolved) && (b.AlsoAllows == nil || !b.AlsoAllows(path)) {
		return errOutside
	}
	return nil
}

// Read implements inputs.Guard.
func (b *Boundary) Read(path string) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	resolved := outfile.Resolved(path)
	if err := b.allows(path, resolved); err != nil {
		b.refused = cmp.Or(b.refused, path)
		return err
	}
	if b.read != nil {
		b.read[resolved] = true
	}
	return b.Guard.Read(path)
}

// Explain adds the first refused path to an error that the refusal may have caused. This is needed because kustomize reports a file that
// it may not read as missing.
func (b *Boundary) Explain(err error) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	refused := b.refused
	b.refused = ""
	if err == nil || refused == "" || errors.Is(err, errOutside) {
		return err
	}
	return fmt.Errorf("%s: %w\n%w", refused, errOutside, err)
}

// Record returns the absolute paths of the files that are read while f runs. The boundary must be enforced. Calls may be nested.
func (b *Boundary) Record(f func()) map[string]bool {
	read := map[string]bool{}
	outer := b.recordIn(read)
	defer b.recordIn(outer)
	f()
	return read
}

// Pause keeps files out of the record until resume is called. Package gitops calls it when it searches the checkout.
func (b *Boundary) Pause() (resume func()) {
	read := b.recordIn(nil)
	return func() { b.recordIn(read) }
}

func (b *Boundary) recordIn(read map[string]bool) (before map[string]bool) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	before, b.read = b.read, read
	return before
}
