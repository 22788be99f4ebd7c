package main

import (
	"fmt"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"
)

var garbage []byte

// keepsTurn prints whether no other goroutine runs during some work.
func keepsTurn(work func()) {
	var overtaken atomic.Bool
	go overtaken.Store(true)
	work()
	fmt.Print(!overtaken.Load())
}

// allocate lets time slices end while the runtime clears large objects. It clears only memory that was used before.
func allocate() {
	debug.SetGCPercent(100)
	for range 2000 {
		garbage = make([]byte, 1<<20)
	}
}

// collect leaves enough to sweep that the caller of GC takes part in it.
func collect() {
	for range 3 {
		for range 2000 {
			garbage = make([]byte, 8<<10)
		}
		runtime.GC()
	}
}

// selectTwice prints the cases that win in selects which have one channel twice. place is the rank of its address.
func selectTwice(place int) {
	for range 32 {
		all := []chan int{make(chan int), make(chan int), make(chan int)}
		slices.SortFunc(all, func(a, b chan int) int { return int(reflect.ValueOf(a).Pointer() - reflect.ValueOf(b).Pointer()) })
		time.AfterFunc(time.Millisecond, func() { close(all[place]) })
		select {
		case <-all[place]:
			fmt.Print("a")
		case <-all[place]:
			fmt.Print("b")
		case <-all[(place+1)%3]:
		case <-all[(place+2)%3]:
		}
	}
}

// rangeAfterDeepEqual prints the order of maps whose keys are two pointers that were compared.
// first is the rank of the first pointer's address.
func rangeAfterDeepEqual(first int) {
	for range 32 {
		pair := new([2]*int)
		a, b := &pair[first], &pair[1-first]
		reflect.DeepEqual(a, b)
		names := map[**int]string{a: "a", b: "b"}
		for range 8 { // The order of a smaller map does not depend on hashes.
			names[new(*int)] = ""
		}
		for _, name := range names {
			fmt.Print(name)
		}
	}
}
