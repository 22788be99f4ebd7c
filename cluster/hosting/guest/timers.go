//sim:allow clock the clock is that of the bubble, which the simulation moves

package guest

import (
	"iter"
	"runtime/debug"
	"slices"
	"time"
	"unsafe"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// timers finds the bubble's next timer. The simulation runs up to that time without asking the guest, because a bubble's clock cannot go
// back. Go has no function for this, so timers reads the runtime's heap of timers, after it has checked the layout. If a version of Go has
// another layout, the guest asks for a turn every blindStep.
type timers struct {
	// anchor is always in the heap, and leads to it.
	anchor *time.Timer
	heap   *[]runtimeEntry // nil if the layout is unknown
	// pausedAfter is how late a turn must be to mean that the process was paused.
	pausedAfter time.Duration
}

const (
	blindStep   = 50 * time.Millisecond
	anchorAfter = 100 * 365 * 24 * time.Hour
)

// These types have the layout of timeTimer, timer, timers and timerWhen in runtime/time.go, as far as it is needed.
type (
	runtimeTimeTimer struct {
		_     [2]uintptr
		timer runtimeTimer
	}
	runtimeTimer struct {
		_        uintptr
		_, state uint8
		_        [2]bool
		_        [2]uint32
		when, _  int64
		_        [4]uintptr
		set      *runtimeTimers
	}
	runtimeTimers struct {
		_    uintptr
		heap []runtimeEntry
	}
	runtimeEntry struct {
		timer *runtimeTimer
		when  int64
	}
)

// stopped is the bit in the state of a timer that is still in the heap but will not fire.
const stopped = 1 << 2

func findTimers() *timers {
	t := &timers{anchor: time.AfterFunc(anchorAfter, func() {}), pausedAfter: usuallyWithin}
	t.heap = heapOf(t.anchor, time.Now().Add(anchorAfter))
	return t
}

// heapOf returns the heap that a timer is in, or nil if the runtime's memory is not as expected.
//
//go:nocheckptr
func heapOf(anchor *time.Timer, due time.Time) (heap *[]runtimeEntry) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { _ = recover() }() // A fault means another layout.
	probe := time.AfterFunc(time.Until(due), func() {})
	probe.Stop()
	own, other := &(*runtimeTimeTimer)(unsafe.Pointer(anchor)).timer, &(*runtimeTimeTimer)(unsafe.Pointer(probe)).timer
	if own.when != due.UnixNano() || own.state&stopped != 0 || other.state&stopped == 0 || own.set != other.set {
		return nil
	}
	if !slices.ContainsFunc(own.set.heap, func(e runtimeEntry) bool { return e.timer == own }) {
		return nil
	}
	return &own.set.heap
}

// next returns the time from began to the next timer. All other goroutines of the bubble must be blocked.
func (t *timers) next(began time.Time) time.Duration {
	if t.heap == nil {
		return time.Since(began) + blindStep
	}
	next := turns.Never
	for due := range t.all(began) { // The heap's order is that of the times before timers were reset, so every entry counts.
		next = min(next, due)
	}
	return next
}

// all yields the times from began at which timers will fire. It yields none if the layout is unknown.
func (t *timers) all(began time.Time) iter.Seq[time.Duration] {
	return func(yield func(time.Duration) bool) { t.each(began.UnixNano(), yield) }
}

//go:norace
func (t *timers) each(origin int64, yield func(time.Duration) bool) {
	if t.heap == nil {
		return
	}
	for _, e := range *t.heap {
		after := time.Duration(e.timer.when - origin)
		if e.timer.state&stopped == 0 && e.timer.when > 0 && after < anchorAfter && !yield(after) {
			return
		}
	}
}

// These are the values of pausedAfter. Without a pause, turns are late by at most 100 ms, and after turns.Punctual only by rounding.
const usuallyWithin, punctualWithin = time.Second, time.Millisecond

// sleepUntil moves the clock to the time of a turn. A process that was paused sees one jump, and all its overdue timers fire after that.
// All other goroutines of the bubble must be blocked.
func (t *timers) sleepUntil(turn time.Time) {
	if time.Until(turn) > t.pausedAfter && t.hasDueBefore(turn.Add(-t.pausedAfter)) {
		t.postpone(turn.UnixNano())
		time.Sleep(time.Nanosecond) // This timer comes first, so the runtime looks at the heap again.
	}
	time.Sleep(time.Until(turn))
}

func (t *timers) hasDueBefore(limit time.Time) bool {
	for after := range t.all(limit) {
		if after < 0 {
			return true
		}
	}
	return false
}

// postpone lets no timer fire before a time. That keeps the order of the heap.
//
//go:norace
func (t *timers) postpone(until int64) {
	for i := range *t.heap {
		e := &(*t.heap)[i]
		e.when = max(e.when, until)
		if e.timer.when > 0 {
			e.timer.when = max(e.timer.when, until)
		}
	}
}

func (t *timers) close() { t.anchor.Stop() }
