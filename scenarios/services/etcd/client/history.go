package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

var (
	errTooFew    = errors.New("too few operations succeeded")
	errDecreased = errors.New("the revision has decreased")
	errStale     = errors.New("a read is stale")
)

type kind int

const (
	get kind = iota
	put
	swap   // a put, if the key has the expected value
	remove // a deletion, if the key has the expected value
)

func (k kind) isConditional() bool { return k == swap || k == remove }
func (k kind) hasValue() bool      { return k == put || k == swap }

// An operation reads or writes a key. No two puts or swaps have the same value. An absent key has the empty value.
type operation struct {
	kind                 kind
	member               int
	key, value, expected string
	counter              string // see worker
	count                int64

	failed       bool      // The outcome is unknown.
	changed      bool      // The key got the value.
	found        string    // the key's value, if it was not changed
	revision     int64     // of the answer, or 0 if that promises nothing
	began, ended int64     // by the history's clock
	time         time.Time // of the answer
}

// result returns the key's value after an operation that did not fail.
func (o operation) result() string {
	if o.changed {
		return o.value
	}
	return o.found
}

func (o operation) String() string {
	return fmt.Sprintf("%s=%q with revision %d from member %d at %s", o.key, o.result(), o.revision, o.member, o.time.Format(timeOfDay))
}

type history struct {
	// clock counts calls and returns. Unlike the time of day, it also orders those of one instant.
	clock        atomic.Int64
	lastRevision atomic.Int64

	mutex         sync.Mutex
	operations    []operation
	reads, writes int // that succeeded
}

func (h *history) add(o operation) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.operations = append(h.operations, o)
	if o.changed {
		h.writes++
		h.lastRevision.Store(o.revision)
	} else if !o.failed {
		h.reads++
	}
}

func (h *history) lastValue(key string) string {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	for _, o := range slices.Backward(h.operations) {
		if o.key == key && !o.failed {
			return o.result()
		}
	}
	return ""
}

// checkProgress refuses a history that proves little. One in which every operation fails is linearizable too.
func (h *history) checkProgress(least int) error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if min(h.reads, h.writes) < least {
		return fmt.Errorf("%w: want %d reads and %d writes", errTooFew, least, least)
	}
	return nil
}

// checkRevisions compares each answer with the highest revision that was known when its request was sent.
func (h *history) checkRevisions() error {
	byBegin := slices.DeleteFunc(slices.Clone(h.operations), func(o operation) bool { return o.revision == 0 })
	byEnd := slices.Clone(byBegin)
	slices.SortFunc(byBegin, func(a, b operation) int { return cmp.Compare(a.began, b.began) })
	slices.SortFunc(byEnd, func(a, b operation) int { return cmp.Compare(a.ended, b.ended) })
	var highest operation
	var stale error
	for _, o := range byBegin {
		for ; byEnd[0].ended < o.began; byEnd = byEnd[1:] {
			if byEnd[0].revision > highest.revision {
				highest = byEnd[0]
			}
		}
		before := o.revision
		if o.changed || o.kind.hasValue() {
			before--
		}
		switch {
		case before >= highest.revision:
		case o.kind != get:
			return fmt.Errorf("%w: %v, after %v", errDecreased, o, highest)
		case stale == nil:
			stale = fmt.Errorf("%w: %v, after %v", errStale, o, highest)
		}
	}
	return stale
}
